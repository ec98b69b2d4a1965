#!/usr/bin/env bash
# Compares one Holdfast member with single servers of Nacos and Central Dogma, without TLS or users: loads of 100 properties over HTTP
# and with each store's Java client, writes, and the time from a write to its listeners. The stores take turns in windows, first warm
# and then restarted with empty data. Prints Markdown tables. With both peers and the defaults, it takes about eleven minutes.
#
#   integration-tests/benchmarks/compare-with-config-stores.sh [--nacos COMMAND] [--central-dogma COMMAND]
#                                          [--windows N] [--seconds S] [--warm-up S] [--only REGEX]
#
#   --nacos, --central-dogma  a command that is given an empty directory and a port. It must exec the server, which listens on
#                   127.0.0.1 without authentication. Nacos also uses that port plus 1000 and 1001, and minus 1000
#   --windows N     for each store and row; the tables have the medians (default 3)
#   --seconds S     of a window on warm servers, a whole number (default 2). On new servers it is 1; for listeners twice as long
#   --warm-up S     for each store and row of warm servers (default 10); a third of that for the rows with 1 client
#   --only REGEX    only the rows whose title matches, such as '^warm.*HTTP' or '100 listeners'
#
# Each listener is a client with its own connection, and a change counts when the last one has it. No client keeps a cache on disk.
# The rate limit of Nacos' client and the pause of Central Dogma's watcher are off. The peers return one stored document, and Holdfast
# assembles 100 keys: /keys is that range by REST, the Java client's load is the same by gRPC, and /version is an empty route.
#
# Needs wrk. HOLDFAST_BUILD=never uses what is built. The data is in a temporary directory on the disk of $TMPDIR.
set -euo pipefail

# shellcheck source=integration-tests/benchmarks/compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
windows=3 seconds=2 warm_up=10 only=.
declare -A commands=([holdfast]=$root/holdfast)
while [ $# -gt 1 ]; do
  case $1 in
    --nacos | --central-dogma) commands[${1#--}]=$2 ;;
    --windows) windows=$2 ;;
    --seconds) seconds=$2 ;;
    --warm-up) warm_up=$2 ;;
    --only) only=$2 ;;
    *) usage ;;
  esac
  shift 2
done
[ $# = 0 ] || usage
command -v wrk >/dev/null || { echo "wrk is not installed" >&2; exit 1; }

module=$root/integration-tests/benchmarks/config-stores
sources=$module/src/main/java/io/holdfast/benchmarks/stores
[ "${HOLDFAST_BUILD:-}" = never ] || (cd "$root" && ./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am)
export HOLDFAST_BUILD=never
# Without JAVA_HOME, Holdfast would take the newest Java, and the peers the one on the PATH.
export JAVA_HOME=${JAVA_HOME:-$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')}
"$root/holdfast" prepare

# class_path STORE: of its client
class_path() {
  if [ "$1" = holdfast ]; then
    # With the CDI classes, an instance would wait for its container.
    find "$module/../target/lib" -name '*.jar' ! -name 'jakarta.enterprise.*' ! -name 'weld-*' | paste -sd :
  else
    (cd "$root" && ./mvnw -B -ntp -q -f "$module" -P "$1" dependency:build-classpath "-Dmdep.outputFile=$work/$1.path" >&2) && cat "$work/$1.path"
  fi
}

declare -A clients=([holdfast]=HoldfastClient [nacos]=NacosClient [central-dogma]=CentralDogmaClient)
stores=()
for store in holdfast nacos central-dogma; do
  [ -n "${commands[$store]:-}" ] || continue
  path=$work/classes:$(class_path "$store")
  "$JAVA_HOME/bin/javac" -proc:none -d "$work/classes" -cp "$path" -sourcepath "$module/src/main/java" \
    "$sources/${clients[$store]}.java" "$sources/StoreComparison.java"
  stores+=("$store" "${commands[$store]}" "$path" "io.holdfast.benchmarks.stores.${clients[$store]}")
done

echo "Machine: $(nproc) cores, $(uname -sr), $("$JAVA_HOME/bin/java" --version | head -1), load average $(cut -d ' ' -f 1 /proc/loadavg); $(date -u +%F)"
"$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$work/classes" io.holdfast.benchmarks.stores.StoreComparison \
  "$work" "$windows" "$seconds" "$warm_up" "$only" "${stores[@]}"
