#!/usr/bin/env bash
# Measures a fleet on three members of Holdfast and of etcd, one store after the other, with TLS and users. Each application has
# ten instances, and each instance its own connection, four layers and a report. Prints a Markdown table for each run.
#
#   integration-tests/benchmarks/compare-fleet-with-etcd.sh [--instances N] [--runs N] [--only REGEX] [--keep DIR] [--before DIR]
#
#   --instances N   1,000 to 10,000 (default 10000), or several sizes separated by commas
#   --only REGEX    of the titles "password start, STORE", "frozen member, STORE", "fleet, STORE", "restarts, holdfast" and
#                   "spread, holdfast", which takes ten minutes. Each of the last two needs the one before it.
#   --before DIR    also measures the members and the driver of that checkout, built with -Pbenchmarks, as the store "before"
#   --keep DIR      keeps the certificates and the members' initial data there for later runs, and the logs of the last run
#
# Holdfast's members get the heap of the chart's default memory limit. Needs etcdctl, an etcd on PATH (or in ETCD), and a limit of
# 16,000 open files. On two cores, a run takes about 20 minutes for 10,000 instances.
# A start is cut off after 90 s, and an overloaded store gets no further steps.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
# shellcheck source=compare-secured.sh
. "$(dirname "$0")/compare-secured.sh"
sizes=10000 runs=1 only=. keep=$work/kept before='' scheme=https port=24500 applications=1000
while [ $# -gt 0 ]; do
  case $1 in
    --instances) sizes=$2 ;;
    --runs) runs=$2 ;;
    --only) only=$2 ;;
    --keep) keep=$(realpath -m "$2") ;;
    --before) before=$(realpath "$2") ;;
    *) usage ;;
  esac
  shift 2
done
for instances in ${sizes//,/ }; do
  [[ $instances =~ ^[1-9][0-9]*0$ && $instances -ge 1000 && $instances -le 10000 ]] || usage
done
require "$etcd" etcdctl
ulimit -Sn "$(ulimit -Hn)"
[ "$(ulimit -n)" -ge 16000 ] || { echo "the limit of open files is $(ulimit -n): raise it to 16000" >&2; exit 1; }
[ "${HOLDFAST_BUILD:-}" = never ] || (cd "$root" && ./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am >&2)
describe_machine

mkdir -p "$keep"
if [ ! -d "$keep/certificates" ]; then
  mapfile -t clients < <(seq -f '--client=app%g' 0 $((applications - 1)))
  "$root/holdfast" cert --directory "$keep/certificates" --member member --client root "${clients[@]}" >/dev/null
fi
ln -s "$keep/certificates" "$certificates"
# Without a trusted CA, members ask clients for no certificate.
password_tls=("${member_tls[@]:0:4}" "${member_tls[@]:7}")
export HOLDFAST_OPTS="-XX:MaxRAM=1g ${HOLDFAST_OPTS:-}"
endpoints=127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
member_pids=()

# start_one STORE NUMBER FLAG...
start_one() {
  start_member "$1" 3 "$port" "$2" "${@:3}"
  member_pids[$2]=$pid
}

# await_member STORE NUMBER: with authentication or without
await_member() {
  local end=$((SECONDS + 120))
  until grep -qs 'ready to serve client requests' "$work/$1-3-$2.log"; do
    [ "$SECONDS" -lt "$end" ] || { echo "member $2 is not ready after 2 minutes; its log:" >&2; tail -20 "$work/$1-3-$2.log" >&2; exit 1; }
    sleep 0.2
  done
}

# start_store STORE FLAG...: from the initial data, if there is any yet. Also starts the process of the fleet.
start_store() {
  local i build=$root without_states=false
  [ "$1" != before ] || build=$before
  [ -f "$build/driver/api/src/main/proto/holdfastpb/instances.proto" ] || without_states=true
  overloaded=''
  [ ! -d "$keep/$1" ] || cp -R "$keep/$1"/* "$work"
  for i in 0 1 2; do start_one "$1" "$i" "${@:2}"; done
  for i in 0 1 2; do await_member "$1" "$i"; done
  coproc generator {
    exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xms4g -Xmn2g -XX:+UseTransparentHugePages -XX:+AlwaysPreTouch \
      -XX:+IgnoreUnrecognizedVMOptions --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
      -Dio.grpc.ManagedChannel.enableAllocationTracking=false -Dio.netty.leakDetection.level=disabled \
      -XX:-StackTraceInThrowable -Dfleet.withoutStates="$without_states" -Djava.util.logging.config.file=/dev/null \
      -cp "$root/integration-tests/benchmarks/target/classes:$build/integration-tests/benchmarks/target/lib/*" \
      io.holdfast.benchmarks.fleet.FleetComparison "$endpoints" "$certificates"
  }
  client_pid=$!
}

stop_store() {
  stop_client
  cp "$work"/*.log "$keep"
  discard_members
}

# step STORE COMMAND...: of FleetComparison. Does nothing once the store is overloaded.
step() {
  local measure value
  [ -z "$overloaded" ] || return 0
  echo "  $(date +%T) $*" >&2
  echo "${*:2}" >&"${generator[1]}"
  while IFS=$'\t' read -r measure value <&"${generator[0]}"; do
    [ -n "$measure" ] || return 0
    record "$1" "$measure" "$value"
    [[ $measure != overloaded* ]] || overloaded=yes
  done
  cp "$work"/*.log "$keep"
  echo "the fleet failed: ${*:2}" >&2
  exit 1
}

create_data() {
  [ ! -d "$keep/$1" ] || return 0
  start_store "$1" "${member_tls[@]}"
  step "$1" create "$applications"
  stop_client
  stop_all TERM
  mkdir "$keep/$1"
  mv "$work/$1"-3-[0-2] "$keep/$1"
}

# Of all three members.
resident_kib() { for pid in "${member_pids[@]}"; do cat "/proc/$pid/status"; done | awk '/^VmRSS/ { sum += $2 } END { print sum }'; }
cpu_ticks() { for pid in "${member_pids[@]}"; do cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'; }

leader() {
  etcdctl --endpoints "https://${endpoints//,/,https://}" "${as_root[@]}" --command-timeout 30s --dial-timeout 30s endpoint status -w fields |
    awk -v port="$port" '/"MemberID"/ { id = $3 } /"Leader"/ { leads = $3 "" == id "" } /"Endpoint"/ && leads { sub(/.*:/, ""); print $0 - port }'
}

# kill_one STORE NUMBER ROLE
kill_one() {
  disown "${member_pids[$2]}"
  step "$1" kill "${member_pids[$2]}" "127.0.0.1:$((port + $2))" "$3"
}

restart_one() {
  cat "$work/$1-3-$2.log" >>"$work/$1-earlier.log"
  rm "$work/$1-3-$2.log"
  start_one "$1" "$2" "${member_tls[@]}"
  await_member "$1" "$2"
}

# Each password is new to the members.
measure_password_start() {
  start_store "$1" "${password_tls[@]}"
  sleep 10
  step "$1" start 1000 password
  stop_store
}

measure_frozen_member() {
  start_store "$1" "${member_tls[@]}"
  sleep 10
  step "$1" freeze "${member_pids[($(leader) + 1) % 3]}" follower
  sleep 5
  step "$1" freeze "${member_pids[$(leader)]}" leader
  stop_store
}

measure_fleet() {
  local empty ticks
  start_store "$1" "${member_tls[@]}"
  sleep 10
  empty=$(resident_kib)
  step "$1" connect $((instances - 1000))
  step "$1" start 1000 certificate
  step "$1" settle
  [ -z "$overloaded" ] || return 0
  sleep 10
  ticks=$(cpu_ticks)
  sleep 20
  record "$1" "CPU of three members with the idle fleet, % of a core" "$(calculate "($(cpu_ticks) - $ticks) * 100 / $(getconf CLK_TCK) / 20")"
  record "$1" "added RSS for each instance, KiB" "$(calculate "($(resident_kib) - $empty) / $instances")"
  step "$1" change
  [ -z "$overloaded" ] || return 0
  killed=$((($(leader) + 1) % 3))
  kill_one "$1" "$killed" "a follower"
}

# As a StatefulSet does, the rolling restart stops a member as soon as the one before is ready.
measure_restarts() {
  local i
  restart_one "$1" "$killed"
  step "$1" settle
  step "$1" roll-out
  killed=$(leader)
  kill_one "$1" "$killed" "the leader"
  restart_one "$1" "$killed"
  step "$1" settle
  for i in 2 1 0; do
    step "$1" separate
    kill "${member_pids[$i]}"
    wait "${member_pids[$i]}" || true
    restart_one "$1" "$i"
  done
  # Longer than a lease.
  sleep 20
  step "$1" settle
  overloaded=''
  step "$1" count-losses
  [[ ! "spread, $1" =~ $only ]] || step "$1" spread
}

for ((run = 1; run <= runs; run++)); do
  for instances in ${sizes//,/ }; do
    for store in etcd ${before:+before} holdfast; do
      [[ "password start, $store" =~ $only || "frozen member, $store" =~ $only || "fleet, $store" =~ $only ]] || continue
      create_data "$store"
      [[ ! "password start, $store" =~ $only ]] || measure_password_start "$store"
      [[ ! "frozen member, $store" =~ $only ]] || measure_frozen_member "$store"
      [[ "fleet, $store" =~ $only ]] || continue
      measure_fleet "$store"
      [[ $store != holdfast || -n $overloaded || ! "restarts, $store" =~ $only ]] || measure_restarts "$store"
      stop_store
    done
    printf '\nRun %d, %d instances:\n' "$run" "$instances"
    report
    samples=() current_heading=''
  done
done
