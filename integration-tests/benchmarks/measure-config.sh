#!/usr/bin/env bash
# Measures what the ConfigSource costs an application: a lookup beside one in a map and a call of a live mapping (JMH),
# the way of a change into a field and to a thousand clients, and the start of the demo application with and without it.
#
#   integration-tests/benchmarks/measure-config.sh [lookup] [mapping] [field] [clients] [start]
#
# With BESIDE=DIR, the folder of another packaged build, "lookup" and "field" also measure that build's ConfigSource.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
parts=("$@")
[ "${#parts[@]}" -gt 0 ] || parts=(lookup mapping field clients start)
cd "$root"
./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks,integration-tests/demo -am
path="integration-tests/benchmarks/target/classes:integration-tests/benchmarks/target/lib/*"
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

# Waits for a text in the log of a process; shows the log if the process ends first, or after three minutes.
await_log() { # await_log PID LOG TEXT
  local end=$((SECONDS + 180))
  until grep -qs "$3" "$2"; do
    if ! kill -0 "$1" 2>/dev/null || [ "$SECONDS" -ge "$end" ]; then
      kill "$1" 2>/dev/null || true
      cat "$2" >&2
      echo "measure-config: never \"$3\"" >&2
      exit 1
    fi
    sleep 0.05
  done
}

# Prints the seconds that the demo application says it took to start. Adds its CPU seconds until its exit to a file.
start_of_demo() { # start_of_demo FILE OPTION
  local TIMEFORMAT='%U %S'
  rm -f "$work/start"
  "$java" -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port=0 "$2" \
    -jar integration-tests/demo/target/quarkus-app/quarkus-run.jar >"$work/start" 2>&1 &
  local application=$!
  await_log "$application" "$work/start" 'started in'
  { time { kill "$application"; wait "$application" || true; }; } 2>"$work/time"
  tail -n 1 "$work/time" | awk '{ print $1 + $2 }' >>"$1"
  sed -n 's/.*started in \([0-9.]*\)s.*/\1/p' "$work/start"
}

for part in "${parts[@]}"; do
  case $part in
    lookup)
      "$java" -cp "$path" org.openjdk.jmh.Main -foe true LookupBenchmark | tail -4
      if [ -n "${BESIDE:-}" ]; then
        other=$(printf '%s:' "$BESIDE"/config-source/microprofile/target/holdfast-config-source-*.jar)
        echo "with the ConfigSource of $BESIDE:"
        "$java" -cp "$other$path" org.openjdk.jmh.Main -foe true LookupBenchmark | tail -4
      fi
      ;;
    mapping)
      "$java" -cp "$path" org.openjdk.jmh.Main -foe true -prof gc MappingBenchmark | grep -E '^MappingBenchmark[.a-zA-Z]*(:gc.alloc.rate.norm)? '
      ;;
    field | clients)
      "$java" -XX:+UseParallelGC -cp "$path" io.holdfast.benchmarks.ChangeMeasurement "$part" 2>/dev/null
      if [ "$part" = field ] && [ -n "${BESIDE:-}" ]; then
        other=$(printf '%s:' "$BESIDE"/config-source/microprofile/target/holdfast-config-source-*.jar)
        echo "with the ConfigSource of $BESIDE:"
        # The container must find the library's beans in one jar only.
        rest=$(find integration-tests/benchmarks/target/lib -name '*.jar' ! -name 'holdfast-config-source-*' | paste -sd: -)
        "$java" -XX:+UseParallelGC -cp "${other}integration-tests/benchmarks/target/classes:$rest" io.holdfast.benchmarks.ChangeMeasurement field 2>/dev/null
      fi
      ;;
    start)
      port=$(free_port)
      peer=http://127.0.0.1:$(free_port)
      work=$(mktemp -d)
      ./holdfast prepare
      ./holdfast server --data-dir "$work/store" --listen-client-urls "http://127.0.0.1:$port" \
        --advertise-client-urls "http://127.0.0.1:$port" --listen-peer-urls "$peer" \
        --initial-advertise-peer-urls "$peer" --name one --initial-cluster "one=$peer" >"$work/log" 2>&1 &
      store=$!
      trap 'kill "$store" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
      await_log "$store" "$work/log" 'ready to serve'
      # By turns, on a store that has served a while, as those of applications have.
      for round in 0 0 0 1 2 3 4 5 6 7 8; do
        [ "$round" = 1 ] && rm "$work"/with*
        start_of_demo "$work/without.cpu" -Dholdfast.config.enabled=false >>"$work/without"
        start_of_demo "$work/with.cpu" "-Dholdfast.config.url=etcd://127.0.0.1:$port" >>"$work/with"
      done
      echo "seconds to start without the ConfigSource: $(sort -n "$work/without" | paste -sd' ')"
      echo "seconds to start with it: $(sort -n "$work/with" | paste -sd' ')"
      echo "CPU seconds without the ConfigSource: $(sort -n "$work/without.cpu" | paste -sd' ')"
      echo "CPU seconds with it: $(sort -n "$work/with.cpu" | paste -sd' ')"
      ;;
    *) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done
