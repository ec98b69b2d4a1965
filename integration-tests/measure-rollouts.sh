#!/usr/bin/env bash
# Measures rollouts with many reporting instances, each with its own connection and lease, all in one JVM:
# the CPU time of the idle store, and the time from the request to start a rollout until the instances of its stage have the value.
#
#   integration-tests/measure-rollouts.sh [INSTANCES [MEMBERS [SECONDS OF WARM-UP [CONFIG SOURCES]]]]
#
# CONFIG SOURCES of the instances (default: 50) are real ones. The others make the same calls, and need less CPU time of their own.
# Fails if the idle members together use a tenth of a core or more, or if a stage takes a second or more at the 99th percentile.
# HOLDFAST_BUILD=never uses what is built.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
instances=${1:-1000} size=${2:-3} warm_up=${3:-60} real=${4:-50}
cd "$root"
[ "${HOLDFAST_BUILD:-}" = never ] || ./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-rollouts.XXXXXX")
members=()
cleanup() {
  for pid in "${members[@]}"; do kill "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT

port=25940 peers="" endpoints=""
for ((i = 0; i < size; i++)); do peers+="${peers:+,}m$i=http://127.0.0.1:$((port + 10 + i))"; done
for ((i = 0; i < size; i++)); do
  client="http://127.0.0.1:$((port + i))" peer="http://127.0.0.1:$((port + 10 + i))"
  ./holdfast server --name "m$i" --data-dir "$work/$i" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$peers" >"$work/$i.log" 2>&1 &
  members+=($!)
  endpoints+="${endpoints:+,}127.0.0.1:$((port + i))"
done
end=$((SECONDS + 180))
until ./holdfast endpoint health --endpoints "$endpoints" >/dev/null 2>&1; do
  [ "$SECONDS" -lt "$end" ] || { tail -20 "$work/0.log" >&2; exit 1; }
  sleep 0.5
done

# With the CDI classes, an instance would wait for its container before it takes part.
path=integration-tests/benchmarks/target/classes
for jar in integration-tests/benchmarks/target/lib/*.jar; do
  case $jar in */jakarta.enterprise.* | */weld-*) ;; *) path+=":$jar" ;; esac
done
printf 'handlers=java.util.logging.ConsoleHandler\n.level=WARNING\n' >"$work/logging.properties"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseParallelGC "-Djava.util.logging.config.file=$work/logging.properties" -cp "$path" \
  io.holdfast.benchmarks.RolloutMeasurement "etcd://$endpoints" "$instances" "$real" "$warm_up" "${members[@]}"
