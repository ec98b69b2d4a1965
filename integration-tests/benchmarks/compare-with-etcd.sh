#!/usr/bin/env bash
# Measures Holdfast beside etcd on this machine: the same load on both, in alternating windows of one
# warm client, with processor time per operation of every server process. Prints Markdown tables.
# The rows with mutual TLS and authentication come first; compare-secured.sh has their titles.
#
#   integration-tests/benchmarks/compare-with-etcd.sh [--windows N] [--seconds S] [--warm-up S] [--break-in S] [--age MINUTES]
#                                          [--light-seconds S] [--idle S] [--work PERCENT] [--rounds N] [--starts N]
#                                          [--only REGEX] [--before DIR]
#
#   --warm-up S     of load on each store before each row
#   --break-in S    of load on Holdfast alone, which compiles itself meanwhile, before the first puts and the first gets
#                   of one member; twice as long for three
#   --age MINUTES   of light load before its second measurement (default 10; 0 leaves that out)
#   --light-seconds S  of light load in each measurement (default 40)
#   --idle S        without requests after the light load, before memory is read (default 40)
#   --work PERCENT  of the requests at saturation in the secured rows (default 100, about a minute for etcd on two cores)
#   --rounds N      of the secured rows, in alternating order of the stores; the table has the medians (default 1)
#   --starts N      of three secured members, for the median time to the first write (default 5)
#   --only REGEX    only the rows whose title matches, such as '^secured' or 'secured light load, (holdfast|etcd)'
#   --before DIR    another source tree of Holdfast, built: it takes its turns too, a column has this build's rate by
#                   that one's, and each of the three stores is also started sixteen times
#
# Windows in which others took a tenth of a processor are left out, unless a store has no other; the last column counts them.
#
# HOLDFAST_OPTS applies to the members of both builds, and not to the load generator.
#
# The Python row needs python3, and installs grpcio under integration-tests/benchmarks/target.
# Needs etcdctl, and an etcd on PATH (or in ETCD). Everything runs on loopback; data lies in a temporary folder
# on the disk of $TMPDIR (never a tmpfs), and is removed at the end. The quota is above what a long
# run writes: nothing is compacted meanwhile.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
# shellcheck source=compare-secured.sh
. "$(dirname "$0")/compare-secured.sh"
windows=7 seconds=1.5 warm_up=5 break_in=30 age=10 light_seconds=40 idle=40 work_percent=100 rounds=1 starts=5 only=. before=
while [ $# -gt 0 ]; do
  case $1 in
    --windows) windows=$2 ;;
    --seconds) seconds=$2 ;;
    --warm-up) warm_up=$2 ;;
    --break-in) break_in=$2 ;;
    --age) age=$2 ;;
    --light-seconds) light_seconds=$2 ;;
    --idle) idle=$2 ;;
    --work) work_percent=$2 ;;
    --rounds) rounds=$2 ;;
    --starts) starts=$2 ;;
    --only) only=$2 ;;
    --before) before=$(cd "$2" && pwd) ;;
    *) usage ;;
  esac
  shift 2
done
require "$etcd"

broken_in='' pending_start='' with_before=${before:+yes}

# status_field PORT NAME: one number of a member's status
status_field() {
  curl -fs "http://127.0.0.1:$1/v3/maintenance/status" -d '{}' |
    sed -E "s/.*\"$2\":\"?([0-9]+).*/\1/"
}

# lead_by_first SIZE FIRST_PORT: moves the leadership to the first member, so that no row depends on
# who won an election
lead_by_first() {
  local size=$1 port=$2 first i
  first=$(status_field "$port" member_id)
  for ((i = 0; i < size; i++)); do
    if [ "$(status_field $((port + i)) member_id)" = "$(status_field "$port" leader)" ] &&
      [ "$i" != 0 ]; then
      curl -fs "http://127.0.0.1:$((port + i))/v3/maintenance/transfer-leadership" \
        -d "{\"targetID\":\"$first\"}" >/dev/null
      sleep 1
      return
    fi
  done
}

# in_turns LOAD OPTIONS...: the load on this build, etcd and the build before, a line of JSON for each
# shellcheck disable=SC2154
in_turns() {
  local -a others=(--against "$endpoints_etcd" --against-pids "$pids_etcd")
  [ -z "$before" ] || others+=(--also-against "$endpoints_before" --also-against-pids "$pids_before")
  warm_bench "$@" --json --endpoints "$endpoints_holdfast" --pids "$pids_holdfast" "${others[@]}" \
    --windows "$windows" --seconds "$seconds" --warm-up "$warm_up"
}

# break_in_for LOAD: once for puts and once for gets, for the members that run now. With many clients whatever the
# row has: a single one does not get a member compiled in that time. Two builds take turns in slices of 3 s: one that was
# idle for 30 s would begin the row with a shrunken heap and empty caches (ADR 50), beside one that is still compiling.
break_in_for() {
  local length=$break_in
  [[ $1 =~ ^(put|get)$ && $broken_in != *$1* && $break_in != 0 ]] || return 0
  broken_in+=" $1"
  [[ $pids_holdfast != *,* ]] || length=$((2 * break_in))
  warm_bench "$1" --clients 64 --conns 9 --endpoints "$endpoints_holdfast" ${before:+--against "$endpoints_before"} \
    --windows $(((length + 2) / 3)) --seconds 3 >/dev/null
}

# start_times: milliseconds from the start of one member until it is healthy; the stores take turns
start_times() {
  local round store began
  local -A times=()
  local -a builds=(holdfast before)
  for ((round = 0; round <= 16; round++)); do
    # Each build is the second as often as the other: that one gets memory which the first has just given back.
    for store in "${builds[round % 2]}" "${builds[1 - round % 2]}" etcd; do
      began=$(date +%s%N)
      start_cluster "$store" 1 24100
      # In the first round the launchers prepare their archives.
      [ "$round" = 0 ] || times[$store]+=" $((($(date +%s%N) - began) / 1000000))"
      stop_all
      remove_data
    done
  done
  echo "Milliseconds from start to healthy, median (least to most): this build $(spread "${times[holdfast]}")," \
    "the build before $(spread "${times[before]}"), etcd $(spread "${times[etcd]}")."
}

# spread NUMBERS: their median, and the least and the most of them
spread() {
  xargs -n 1 <<<"$1" | sort -n |
    awk '{ at[NR] = $1 } END { printf "%d (%d to %d)", (at[int((NR + 1) / 2)] + at[int(NR / 2) + 1]) / 2, at[1], at[NR] }'
}

# compare_at NUMBER TITLE LOAD OPTIONS...: a row whose clients know one member alone; the first one leads
compare_at() {
  local ours theirs former
  [[ $2 =~ $only ]] || return 0
  start_if_pending
  ours=$(cut -d, -f"$1" <<<"$endpoints_holdfast")
  theirs=$(cut -d, -f"$1" <<<"$endpoints_etcd")
  former=$(cut -d, -f"$1" <<<"${endpoints_before:-}")
  shift
  endpoints_holdfast=$ours endpoints_etcd=$theirs endpoints_before=$former compare "$@"
}

# compare TITLE LOAD OPTIONS...: one row of the table
compare() {
  local title=$1
  shift
  [[ $title =~ $only ]] || return 0
  echo "measuring: $title" >&2
  start_if_pending
  heading "| load | Holdfast/s | p50 / p99 / p99.9 ms | CPU us/op | RSS MB | etcd/s | p50 / p99 / p99.9 ms | CPU us/op | RSS MB |\
 rate ratio | p99 ratio | CPU ratio |${with_before:+ by the build before |} disturbed windows |"
  break_in_for "$1"
  in_turns "$@" >"$work/row.json"
  awk -v title="$title" -v with_before="$with_before" '
    function field(name,   m) {
      match($0, "\"" name "\":[0-9.]+")
      m = substr($0, RSTART, RLENGTH)
      sub(/.*:/, "", m)
      return m + 0
    }
    { rate[NR] = field("perSecond"); p50[NR] = field("p50Millis"); p99[NR] = field("p99Millis")
      p999[NR] = field("p999Millis"); cpu[NR] = field("cpuMicrosPerOperation")
      rss[NR] = field("residentBytes") / 1048576; left[NR] = field("discarded") }
    END {
      printf "| %s | %d | %.2f / %.2f / %.2f | %.1f | %d | %d | %.2f / %.2f / %.2f | %.1f | %d |", \
        title, rate[1], p50[1], p99[1], p999[1], cpu[1], rss[1], \
        rate[2], p50[2], p99[2], p999[2], cpu[2], rss[2]
      printf " **%.2f** | %.2f | %.2f |", rate[1] / rate[2], p99[2] / (p99[1] ? p99[1] : 1), \
        cpu[2] / (cpu[1] ? cpu[1] : 1)
      if (NR == 3) printf " %.2f |", rate[1] / rate[3]
      else if (with_before) printf " |"
      printf " %d |\n", left[1] + left[2] + left[3]
    }' "$work/row.json"
}

# compare_cold TITLE LOAD OPTIONS...: one row of three members in the seconds 5 to 15 of their first load, from a
# client that another store has warmed
compare_cold() {
  local title=$1 windows=1 seconds=10 warm_up=5 break_in=0
  [[ $title =~ $only ]] || return 0
  start_cluster etcd 1 24900
  # shellcheck disable=SC2154
  local client_store=$endpoints_etcd
  start_clusters_of_three
  compare "$@" --warm-client-on "$client_store"
  stop_all
  remove_data
}

# first_minutes: three new members of each store under four saturating loads, without a break-in. With the default
# windows, these take two minutes together.
first_minutes() {
  local title="3 members in their first two minutes" break_in=0 before=''
  [[ $title =~ $only ]] || return 0
  local only=.
  start_clusters_of_three
  compare "put, $title, 1 client" put --clients 1 --conns 3
  compare "put, $title, 64 clients" put --clients 64 --conns 9
  compare "put, $title, 1000 clients" put --clients 1000 --conns 18
  compare "get, $title, 64 clients" get --clients 64 --conns 9
  stop_all
  remove_data
}

# idle_memory: of three members that hold 100,000 keys and have had nothing to do for a minute
idle_memory() {
  local title="MB of each of 3 idle members with 100,000 keys" store
  [[ $title =~ $only ]] || return 0
  start_cluster holdfast 3 24500
  start_cluster etcd 3 24700
  for store in "$endpoints_holdfast" "$endpoints_etcd"; do
    warm_bench get --endpoints "$store" --key-space 100000 --fill --total 1 >/dev/null
  done
  sleep 60
  echo
  echo "$title: Holdfast $(resident "$pids_holdfast" | xargs), etcd $(resident "$pids_etcd" | xargs)."
  stop_all
}

# rolling_restart STORE FIRST_PORT: 45 s of puts, in which each member is stopped and started, the leader last
rolling_restart() {
  local title="put, 3 members in a rolling restart, 16 clients" warm_up=10 store=$1 port=$2 addresses=endpoints_$1 load number
  [[ $title =~ $only ]] || return 0
  rm -rf "$work/$store"-3-*
  start_cluster "$store" 3 "$port"
  lead_by_first 3 "$port"
  HOLDFAST_OPTS='' "$root/holdfast" bench put --name "$store" --endpoints "${!addresses}" --clients 16 --conns 9 \
    --windows 1 --seconds 45 --warm-up "$warm_up" >"$work/rolling.txt" 2>"$work/rolling.log" &
  load=$!
  running+=("$load")
  sleep "$warm_up"
  for number in 2 1 0; do
    sleep 5
    kill "${running[number]}"
    wait "${running[number]}" || true
    start_member "$store" 3 "$port" "$number"
    await_health "$((port + number))" "$work/$store-3-$number.log"
  done
  kill -0 "$load" || { echo "the restarts of $store outlasted the load" >&2; exit 1; }
  wait "$load"
  printf '\n%s:\n' "$title"
  tail -n +2 "$work/rolling.txt"
  stop_all
}

# cpu_ticks PIDS: the CPU time that these processes have used, in hundredths of a second
cpu_ticks() {
  local one
  for one in ${1//,/ }; do sed 's/.*) //' "/proc/$one/stat"; done | awk '{ sum += $12 + $13 } END { print sum }'
}

# light_row TITLE STORE OPTIONS...: 20 puts and 200 gets a second, then no requests
light_row() {
  local title=$1 store=$2 addresses=endpoints_$2 pids=pids_$2 ticks
  shift 2
  start_client -XX:TieredStopAtLevel=1
  warm_bench light --json --seconds "$light_seconds" --key-space 100 --fill --conns 3 \
    --endpoints "${!addresses}" --pids "${!pids}" --warm-client-on "$client_store" "$@" >"$work/rows.json"
  stop_client
  sleep $((idle / 2))
  ticks=$(cpu_ticks "${!pids}")
  sleep $((idle - idle / 2))
  heading "| load | store | put p50 / p99 ms | get p50 / p99 ms | CPU % | idle CPU % | idle RSS MB per member | failed | disturbed |"
  printf '| %s | %s | %.2f / %.2f | %.2f / %.2f | %.0f | %.1f | %s | %d | %d |\n' "$title" "$store" \
    "$(field p50Millis)" "$(field p99Millis)" "$(field p50Millis 2)" "$(field p99Millis 2)" \
    "$(light_cpu)" \
    "$(calculate "$idle ? ($(cpu_ticks "${!pids}") - $ticks) / $((idle - idle / 2)) : 0")" "$(resident "${!pids}" | median)" \
    $(($(field failures) + $(field failures 2))) "$(field discarded)"
}

# light_load PROTOCOL OPTIONS...: each store alone; the load begins 20 to 25 s after its members were started
light_load() {
  local title="light load, $1" store addresses client_store began
  shift
  for store in holdfast etcd ${before:+before}; do
    [[ "$title, $store" =~ $only ]] || continue
    echo "measuring: $title, $store" >&2
    start_cluster etcd 1 24900
    client_store=$endpoints_etcd began=$SECONDS addresses=endpoints_$store
    start_cluster "$store" 3 24500
    # The client takes another 11 s to start and warm up.
    while [ $((SECONDS - began)) -lt 11 ]; do sleep 0.2; done
    light_row "$title, first minute" "$store" "$@"
    if [ "$age" != 0 ]; then
      warm_bench light --seconds $((60 * age)) --key-space 100 --conns 3 --endpoints "${!addresses}" "$@" >/dev/null
      light_row "$title, after $age minutes" "$store" "$@"
    fi
    stop_all
    remove_data
  done
}

start_before() {
  [ -z "$before" ] || start_cluster before "$1" "$2"
}

# start_if_pending: members start with the first row that needs them
start_if_pending() { [ -z "$pending_start" ] || "$pending_start"; }

start_single_members() {
  broken_in='' pending_start=''
  start_cluster holdfast 1 24100
  start_cluster etcd 1 24300
  start_before 1 25100
}

start_clusters_of_three() {
  broken_in='' pending_start=''
  start_cluster holdfast 3 24500
  start_cluster etcd 3 24700
  start_before 3 25300
  lead_by_first 3 24500
  lead_by_first 3 24700
  [ -z "$before" ] || lead_by_first 3 25300
}

build_instances
describe_machine
echo "Without TLS: $windows windows of $seconds s per store, alternating, after $warm_up s of warm-up and $break_in s of break-in; 256-byte values, 10,000 keys."
secured_rows
[[ -z $before || ! "start to healthy" =~ $only ]] || start_times
light_load gRPC
light_load JSON --gateway

pending_start=start_single_members
compare "get, 1 member, 64 clients, fresh" get --clients 64
compare "put, 1 member, 1 client" put --clients 1 --conns 1
compare "put, 1 member, 64 clients" put --clients 64
compare "put, 1 member, 1000 clients" put --clients 1000 --conns 16
compare "get, 1 member, 64 clients, after puts" get --clients 64
compare "range of 1000, 1 member, 1 client" range --clients 1 --conns 1
compare "range of 1000, 1 member, 16 clients" range --clients 16
compare "txn (compare + 2 puts), 1 member, 64 clients" txn --clients 64
compare "watch, 1000 watchers on 10 streams, 16 writers" watch --clients 16 --watchers 1000 --streams 10
compare "watch, 1000 watchers on 1000 streams, 16 writers" watch --clients 16 --watchers 1000 --streams 1000 --conns 16
stop_all

pending_start=start_clusters_of_three
# The heaviest load first: it warms three members and the client for the rows that follow.
compare "put, 3 members, 1000 clients" put --clients 1000 --conns 18
compare "put, 3 members, 64 clients" put --clients 64 --conns 9
compare "put, 3 members, 1 client" put --clients 1 --conns 3
compare "get, 3 members, 1000 clients" get --clients 1000 --conns 18
compare "get, 3 members, 64 clients" get --clients 64 --conns 9
compare "serializable get, 3 members, 64 clients" get --serializable --clients 64 --conns 9
compare "serializable range of 1000, 3 members, 16 clients" range --serializable --clients 16 --conns 9
compare_at 1 "get at the leader of 3, 1000 clients" get --clients 1000 --conns 18
compare_at 1 "get at the leader of 3, 64 clients" get --clients 64 --conns 9
compare_at 1 "get at the leader of 3, 1 client" get --clients 1 --conns 1
compare_at 2 "get at a follower of 3, 1 client" get --clients 1 --conns 1
stop_all
remove_data

first_minutes
compare_cold "put, 3 members just started, 1 client" put --clients 1 --conns 3
compare_cold "put, 3 members just started, 64 clients" put --clients 64 --conns 9
compare_cold "get, 3 members just started, 64 clients" get --clients 64 --conns 9
idle_memory
rolling_restart holdfast 24500
rolling_restart etcd 24700
