# shellcheck shell=bash
# Shared by the compare-*.sh scripts: starts and stops members of Holdfast and etcd on loopback. Their data is in $work, a
# temporary directory on the disk of $TMPDIR (never use a tmpfs), which is removed at the end.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
etcd=${ETCD:-etcd}
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-compare.XXXXXX")
running=() scheme=http client_pid=''
trap 'stop_client; stop_all KILL; rm -rf "$work"' EXIT

# usage: prints the comment at the top of the script
usage() {
  sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2
  exit 2
}

# require PROGRAM...
require() {
  local program
  for program in "$@"; do
    command -v "$program" >/dev/null || { echo "$program is missing: install it (for etcd, or set ETCD)" >&2; exit 1; }
  done
}

# describe_machine: also builds Holdfast and its class cache, before anything is timed
describe_machine() {
  "$root/holdfast" prepare
  export HOLDFAST_BUILD=never
  [ -z "${before:-}" ] || "$before/holdfast" prepare
  echo "Machine: $(nproc) cores, $(uname -sr), $("$etcd" --version | head -1), $("$root/holdfast" --version | head -1); $(date -u +%F)"
}

# start_member STORE SIZE FIRST_PORT NUMBER [FLAG...]: STORE is holdfast, etcd, before (the build in $before) or a command.
# Sets pid and log. The quota is above what a long run writes.
start_member() {
  local store=$1 size=$2 port=$3 number=$4 i peers='' name
  local client="$scheme://127.0.0.1:$((port + number))" peer="$scheme://127.0.0.1:$((port + 100 + number))"
  local -a program
  shift 4
  name=$store
  case $store in
    holdfast) program=("$root/holdfast" server) ;;
    etcd) program=("$etcd") ;;
    before) program=("${before:?}/holdfast" server) ;;
    *) read -ra program <<<"$store"; name=other ;;
  esac
  for ((i = 0; i < size; i++)); do peers+="${peers:+,}m$i=$scheme://127.0.0.1:$((port + 100 + i))"; done
  log=$work/$name-$size-$number.log
  "${program[@]}" --name "m$number" --data-dir "$work/$name-$size-$number" \
    --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "$peers" --quota-backend-bytes $((32 << 30)) "$@" >"$log" 2>&1 &
  pid=$!
  running+=("$pid")
}

# start_members STORE SIZE FIRST_PORT [FLAG...]: sets endpoints_STORE and pids_STORE
start_members() {
  local store=$1 size=$2 port=$3 i endpoints='' pids=''
  for ((i = 0; i < size; i++)); do
    start_member "$store" "$size" "$port" "$i" "${@:4}"
    endpoints+="${endpoints:+,}127.0.0.1:$((port + i))"
    pids+="${pids:+,}$pid"
  done
  printf -v "endpoints_$store" '%s' "$endpoints"
  printf -v "pids_$store" '%s' "$pids"
}

# start_cluster STORE SIZE FIRST_PORT: the same without TLS, and waits until all are healthy
start_cluster() {
  local i
  start_members "$@"
  for ((i = 0; i < $2; i++)); do await_health "$(($3 + i))" "$work/$1-$2-$i.log"; done
}

# await_health PORT LOG
await_health() {
  local tries
  for ((tries = 0; tries < 3000; tries++)); do
    if curl -fs "http://127.0.0.1:$1/health" 2>/dev/null | grep -q '"true"'; then return; fi
    sleep 0.02
  done
  echo "the member on port $1 is not healthy after a minute; its log:" >&2
  tail -20 "$2" >&2
  exit 1
}

# stop_all [SIGNAL]: keeps the data
stop_all() {
  local one
  for one in ${running[@]+"${running[@]}"}; do kill "-${1:-TERM}" "$one" 2>/dev/null || true; done
  for one in ${running[@]+"${running[@]}"}; do wait "$one" 2>/dev/null || true; done
  running=()
}

remove_data() { rm -rf "${work:?}"/*-[13]-[0-9]; }

# resident PIDS: the RSS of each of these processes in MiB, a line each
resident() {
  local one
  for one in ${1//,/ }; do awk '/^VmRSS/ { printf "%d\n", $2 / 1024 }' "/proc/$one/status"; done
}

# median: of the numbers on standard input
median() { xargs -n 1 | sort -n | awk '{ at[NR] = $1 } END { print (at[int((NR + 1) / 2)] + at[int(NR / 2) + 1]) / 2 }'; }

# field NAME [LINE]: a number from the output of "holdfast bench --json" in $work/rows.json
field() { sed -nE "${2:-1}s/.*\"$1\":([0-9.]+).*/\1/p" "$work/rows.json"; }

# start_client JVM_OPTIONS: a load generator that stays warm from one call of warm_bench to the next. HOLDFAST_OPTS is for the
# members only. It runs in $work, because its arguments cannot contain spaces.
start_client() {
  stop_client
  coproc generator { cd "$work" && HOLDFAST_OPTS=$1 exec "$root/holdfast" bench batch; }
  client_pid=$!
}

stop_client() {
  [ -n "$client_pid" ] || return 0
  kill "$client_pid" 2>/dev/null || true
  wait "$client_pid" 2>/dev/null || true
  client_pid=''
}

# warm_bench ARGUMENT...: "holdfast bench" in that load generator. Does not work in a pipeline.
warm_bench() {
  local line
  [ -n "$client_pid" ] || start_client ''
  echo "$*" >&"${generator[1]}"
  while read -r line <&"${generator[0]}"; do
    [ -n "$line" ] || return 0
    echo "$line"
  done
  echo "the load generator failed: bench $*" >&2
  exit 1
}

now_millis() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

# calculate EXPRESSION: with fractions
calculate() { awk "BEGIN { print $1 }"; }

# light_cpu: the members' CPU time in percent of one core, from the output of "bench light" at 220 requests a second
light_cpu() { calculate "$(field cpuMicrosPerOperation) * 220 / 10000"; }

# heading ROW: begins a Markdown table, unless it is the current one
heading() {
  [ "$1" != "${current_heading:-}" ] || return 0
  current_heading=$1
  printf '\n%s\n' "$1"
  sed -E 's/[^|]+/---/g' <<<"$1"
}
