#!/usr/bin/env bash
# Measures Holdfast's driver beside jetcd: the same requests to one store, in alternating windows, each
# client in a JVM of its own, with what its process takes of the processor. Prints Markdown tables.
#
#   integration-tests/benchmarks/compare-with-jetcd.sh [--windows N] [--seconds S] [--warm-up S] [--only REGEX] [--store COMMAND]
#
#   --warm-up S      seconds for each client and kind of request, before the first window
#   --only REGEX     only the rows whose title matches, for example "get|put, 64"
#   --store COMMAND  another store than this Holdfast, for example etcd
#
# The driver runs with its relocated jar alone, jetcd with what Maven brings for it. Everything runs on
# loopback; the store's data lies in a temporary folder on the disk of $TMPDIR, and is removed at the end.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
windows=5 seconds=5 warm_up=20 only=. store=holdfast
while [ $# -gt 0 ]; do
  case $1 in
    --windows) windows=$2 ;;
    --seconds) seconds=$2 ;;
    --warm-up) warm_up=$2 ;;
    --only) only=$2 ;;
    --store) store=$2 ;;
    *) usage ;;
  esac
  shift 2
done
cd "$root"
./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am
./mvnw -B -ntp -q -f integration-tests/benchmarks/jetcd/pom.xml dependency:copy-dependencies
classes=integration-tests/benchmarks/target/classes
jetcd=integration-tests/benchmarks/target/jetcd
driver=$(ls driver/core/target/holdfast-driver-*-all.jar)

[ "$store" != holdfast ] || ./holdfast prepare
client=27921
start_member "$store" 1 "$client" 0
await_health "$client" "$log"

"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$classes:$driver" io.holdfast.benchmarks.ClientComparison \
  "127.0.0.1:$client" "$classes:$driver" "$classes:$jetcd/*" "$windows" "$seconds" "$warm_up" "$only"
megabytes() { cat "$@" | wc -c | awk '{ printf "%.1f", $1 / 1e6 }'; }
echo "| MB of jars: 1 / $(ls "$jetcd" | wc -l) | $(megabytes "$driver") | $(megabytes "$jetcd"/*.jar) |"
