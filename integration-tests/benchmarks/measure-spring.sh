#!/usr/bin/env bash
# Compares the Spring Boot starter with Spring Cloud Config: what each adds to the start of one web application with 100 remote
# properties, and the time from a change of the shared layer until a bean has it.
#
#   integration-tests/benchmarks/measure-spring.sh [STARTS [CHANGES]]
#
# Prints the medians of STARTS alternating starts (default: 7) and of CHANGES changes (default: 40). Fails unless a change arrives ten
# times sooner and the start is no slower. HOLDFAST_BUILD=never uses what is built. PORT is the first port (default: 25960).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
starts=${1:-7} changes=${2:-40} port=${PORT:-25960} module=integration-tests/benchmarks/spring
[ "${HOLDFAST_BUILD:-}" = never ] || ./mvnw -B -ntp -q package -DskipTests -pl config-source/spring,server/app -am
export HOLDFAST_BUILD=never
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
bin=${JAVA_HOME:+$JAVA_HOME/bin/}

for kind in plain cloud server; do
  ./mvnw -B -ntp -q -f "$module" -P "$kind" dependency:build-classpath "-Dmdep.outputFile=$work/$kind.path"
done
echo "$(<"$work/plain.path"):$(compgen -G 'config-source/spring/target/holdfast-*.jar' | grep -vE 'sources|javadoc')" >"$work/holdfast.path"
"${bin}javac" -nowarn -proc:none -cp "$(<"$work/holdfast.path"):$(<"$work/server.path")" -d "$work/classes" \
  "$module"/src/main/java/io/holdfast/benchmarks/*/*.java

mkdir "$work/files"
seq -f 'other.setting%.0f=value' 100 >"$work/files/shop.properties"
common=(--server.address=127.0.0.1 --logging.level.root=warn --spring.main.banner-mode=off)
start_members 1 "$port" http
./holdfast apply "$work/files" --endpoints "$endpoints" >/dev/null 2>&1
# From local files, which is faster than Git.
"${bin}java" -cp "$work/classes:$(<"$work/server.path")" io.holdfast.benchmarks.configserver.ConfigServer "${common[@]}" \
  "--server.port=$((port + 1))" --spring.profiles.active=native --spring.cloud.config.enabled=false \
  "--spring.cloud.config.server.native.search-locations=file:$work/files/" >"$work/server.log" 2>&1 &
members+=($!)
curl -fs --retry 120 --retry-delay 1 --retry-connrefused "http://127.0.0.1:$((port + 1))/shop/default" >/dev/null || {
  tail -20 "$work/server.log" >&2
  exit 1
}

run() { # run plain|holdfast|cloud CHANGES
  local own=()
  case $1 in
    holdfast) own=("--spring.config.import=holdfast:etcd://$endpoints") ;;
    cloud) own=("--spring.config.import=configserver:http://127.0.0.1:$((port + 1))" "--served-file=$work/files/application.properties") ;;
  esac
  "${bin}java" -cp "$work/classes:$(<"$work/$1.path")" io.holdfast.benchmarks.spring.Measured "${common[@]}" --server.port=0 \
    --spring.application.name=shop --management.endpoints.web.exposure.include=health,refresh "--changes=$2" "${own[@]}" >>"$work/$1.out" || {
    tail -40 "$work/$1.out" >&2
    exit 1
  }
}

median() { # median KIND FIGURE
  awk -v figure="$2" '$1 == figure { print $2 }' "$work/$1.out" | sort -n | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'
}

# Also records the CPU time of a process that only starts and exits.
timed_run() {
  local TIMEFORMAT='%U %S'
  { time run "$@" 2>&3; } 3>&2 2>"$work/time"
  [ "$2" != 0 ] || awk '{ printf "cpu %.0f\n", 1000 * ($1 + $2) }' "$work/time" >>"$work/$1.out"
}

for ((round = 1; round <= starts; round++)); do
  timed_run plain 0
  for kind in holdfast cloud; do timed_run "$kind" $((round == starts ? changes : 0)); done
done

plain=$(median plain start)
echo "start without a store: $plain ms"
for kind in holdfast cloud; do
  printf '%-8s adds %5d ms to the start; a change takes %6.1f ms, the first one %6.1f ms\n' "$kind" \
    $(($(median "$kind" start) - plain)) "$(median "$kind" change)" "$(median "$kind" first)"
  [ "$starts" -eq 1 ] || printf '%-8s adds %5d ms of CPU time\n' "$kind" $(($(median "$kind" cpu) - $(median plain cpu)))
done
awk "BEGIN { exit !($(median holdfast change) * 10 <= $(median cloud change) && $(median holdfast start) <= $(median cloud start)) }"
