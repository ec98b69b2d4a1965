# What the situations in this folder are written with. A file of them defines functions and names each with
# `row`; a function succeeds when what should happen did, and whatever it prints is shown only if it fails.
#
#   row TITLE FUNCTION             runs FUNCTION in a subshell with `set -e`, with an empty folder as its own
#   row_with PROGRAM TITLE FUNCTION    the same where the program is installed; in CI it has to be
#   unit_row TITLE MODULE TEST     the same for what only Java can show: a test method, Class#method, of a module
#                                  (not run with --processes, since the module's own tests contain them)
#
# Within a function:
#   start_member NAME [FLAG...]    starts a member and waits until it serves; sets H (its client URL), pid, log
#   launch NAME [FLAG...]          the same without waiting; FLAGs come last and win
#   restart_member NAME [FLAG...]  ends the member started last with SIGTERM, and starts it again at $H
#   await SECONDS COMMAND...       repeats a command until it succeeds
#   expect PATTERN TEXT            fails unless the extended regular expression is found in the text
#   free_port                      prints a port that nobody listens on
#   ctl ...                        etcdctl against $H; hold ... is ./holdfast

export HOLDFAST_BUILD=never ETCDCTL_API=3
# No member of a row runs long enough to earn back a thorough compilation.
export HOLDFAST_OPTS="${HOLDFAST_OPTS--XX:TieredStopAtLevel=1}"
# Short-lived members do not earn back the compilation at their start either. Java 17 does not have these options.
export JAVA_OPTS="${JAVA_OPTS--XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:-AOTCompileEagerly -XX:-AOTReplayTraining -XX:Tier0InvokeNotifyFreqLog=7}"
only_list='' only_processes='' words=() passed=0 failed=0 unit_rows=()
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-everyday.XXXXXX")
trap 'end_members; rm -rf "$work"' EXIT

# Whatever a command is not told otherwise, it takes from here: no row reaches for the usual port.
use_store() {
  export HOLDFAST_ENDPOINTS=$H
  # Busy machines take their time.
  export HOLDFAST_DIAL_TIMEOUT=20s HOLDFAST_COMMAND_TIMEOUT=20s
}

# ends CODE COMMAND...: fails unless the command ends with this code; leaves what it said in $said
ends() {
  local expected=$1 code=0
  shift
  said=$("$@" 2>&1 </dev/null) || code=$?
  [ "$code" = "$expected" ] || { echo "$*: ended with $code, not $expected: $said"; return 1; }
}

# A store with the users root and ann; ann may do everything below config/.
start_member_with_users() {
  start_member h --bcrypt-cost 4 "$@"
  use_store
  ctl user add root:rootpw
  ctl user grant-role root root
  ctl user add ann:geheim
  ctl role add config
  ctl role grant-permission config --prefix=true readwrite config/
  ctl user grant-role ann config
  ctl auth enable
}

hold() { "$root/holdfast" "$@"; }
ctl() { etcdctl --endpoints "${H#http://}" "$@"; }

wanted() {
  [ "${#words[@]}" -gt 0 ] || return 0
  local word
  for word in "${words[@]}"; do
    case "$group $1" in *"$word"*) return 0 ;; esac
  done
  return 1
}

tell() { # tell TITLE SUCCEEDED OUTPUT
  if [ "$2" = yes ]; then
    passed=$((passed + 1))
    echo "ok      $group: $1"
  else
    failed=$((failed + 1))
    echo "FAILED  $group: $1"
    sed 's/^/        | /' <<<"$3"
  fi
}

row() {
  wanted "$1" || return 0
  if [ -n "$only_list" ]; then echo "$group: $1"; return; fi
  local own output succeeded=no
  own=$(mktemp -d "$work/row.XXXXXX")
  # Not in a condition: there bash would go on after a command that failed.
  set +e
  output=$(set -e; cd "$own"; trap end_members EXIT; "$2" 2>&1)
  [ $? -ne 0 ] || succeeded=yes
  set -e
  rm -rf "$own"
  tell "$1" "$succeeded" "$(tail -n 25 <<<"$output")"
}

row_with() {
  if [ -n "${CI:-}$only_list" ] || command -v "$1" >/dev/null; then
    row "$2" "$3"
  elif wanted "$2"; then
    echo "SKIPPED $group: $2: $1 is not installed"
  fi
}

unit_row() {
  [ -z "$only_processes" ] && wanted "$1" || return 0
  if [ -n "$only_list" ]; then echo "$group: $1"; return; fi
  unit_rows+=("$group|$1|$2|$3")
}

# All tests of a module in one run of Maven; each row is then looked up in the reports.
run_unit_rows() {
  local entry module title test output report modules=() selection
  for entry in "${unit_rows[@]}"; do
    IFS='|' read -r _ _ module _ <<<"$entry"
    case " ${modules[*]} " in *" $module "*) ;; *) modules+=("$module") ;; esac
  done
  for module in "${modules[@]}"; do
    selection=$(printf '%s\n' "${unit_rows[@]}" | awk -F'|' -v m="$module" '$3 == m { print $4 }' | sort -u | paste -sd,)
    rm -f "$root/$module"/target/surefire-reports/TEST-*.xml
    output=$(cd "$root" && ./mvnw -B -ntp -q -pl "$module" -am test -Dtest="$selection" -DexcludedGroups=soak -Dtests.separate.phase=test -DtrimStackTrace=true \
      -Dsurefire.failIfNoSpecifiedTests=false -Dspotless.check.skip=true -Dholdfast.root="$root" 2>&1) || true
    for entry in "${unit_rows[@]}"; do
      IFS='|' read -r group title _ test <<<"$entry"
      [[ $entry == *"|$module|"* ]] || continue
      report=$(cat "$root/$module"/target/surefire-reports/TEST-*."${test%%#*}".xml 2>/dev/null || true)
      if method_passed "${test##*#}" <<<"$report"; then tell "$title" yes; else tell "$title" no "$output"; fi
    done
  done
}

# Whether a report, on standard input, has the method and no failure of it.
method_passed() {
  awk -v name="name=\"$1" '
    /<testcase / { inside = index($0, name) > 0; found = found || inside }
    inside && /<(failure|error|skipped)/ { bad = 1 }
    END { exit !found || bad }'
}

# The interpreter itself: a version manager's wrapper takes ten times as long to start.
python=$(python3 -c 'import sys; print(sys.executable)' 2>/dev/null) || python=python3
case $python in */*) mkdir "$work/bin"; ln -s "$python" "$work/bin/python3"; PATH=$work/bin:$PATH ;; esac

# From below those that systems lend to clients, who would take it before a member does.
# A directory reserves it against later calls, and against other runs of this script.
free_port() {
  "$python" -S -c '
import glob, os, random, socket, sys
work = sys.argv[1]
runs = glob.escape(work.rpartition(".")[0]) + ".*"
while True:
    port = random.randrange(10000, 20000)
    try:
        os.mkdir(f"{work}/port-{port}")
    except FileExistsError:
        continue
    if len(glob.glob(f"{runs}/port-{port}")) > 1:
        continue
    try:
        socket.socket().bind(("127.0.0.1", port))
    except OSError:
        continue
    print(port)
    break' "$work"
}

expect() {
  grep -qE -- "$1" <<<"$2" || { echo "expected /$1/ in:"; echo "$2"; return 1; }
}

await() {
  local end=$((SECONDS + $1)) tenths=1
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { echo "not within time: $*"; return 1; }
    # Each attempt takes CPU time from the process that it waits for.
    sleep "0.$tenths"
    [ "$tenths" -ge 4 ] || tenths=$((tenths + 1))
  done
}

launch() {
  local name=$1 client peer
  shift
  # Once, so that members start quickly and none begins a training run.
  if mkdir "$work/prepared" 2>/dev/null; then hold prepare; fi
  client=${same_port:-$(free_port)} peer=$(free_port)
  H=http://127.0.0.1:$client log=$PWD/$name.log
  # Not by a function: its shell would be what is ended, not the member.
  "$root/holdfast" server --name "$name" --data-dir "$PWD/$name.data" \
    --listen-client-urls "$H" --advertise-client-urls "$H" \
    --listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
    --initial-cluster "$name=http://127.0.0.1:$peer" "$@" >>"$log" 2>&1 &
  pid=$!
  echo "$pid" >>"$work/pids"
}

start_member() {
  launch "$@"
  await 180 serves_or_ended && serves || { tail -n 20 "$log"; return 1; }
}

restart_member() {
  local same_port=${H##*:}
  kill -TERM "$pid"
  await 60 has_ended
  mv "$log" "$log.before"
  start_member "$@"
}

has_ended() { ! kill -0 "$pid"; }

# A port that was free may have become somebody else's: nothing is sent before the own process has said
# that it listens there.
serves() {
  kill -0 "$pid" && grep -q 'ready to serve client requests' "$log" &&
    curl -sf -m 2 "$H/health" | grep -q '"true"'
}

serves_or_ended() { serves || ! kill -0 "$pid"; }

# Only what was started here, by its process id.
end_members() {
  [ -f "$work/pids" ] || return 0
  local started
  while read -r started; do
    kill -CONT "$started" 2>/dev/null || true
    # A function in the background is a shell, and the program its child.
    pkill -9 -P "$started" 2>/dev/null || true
    kill -9 "$started" 2>/dev/null || true
  done <"$work/pids"
  rm -f "$work/pids"
}
