#!/usr/bin/env bash
# Compares the Config Server protocol of a cluster from "holdfast init" with Spring Cloud Config Server, for an application with 100
# properties in four files. Both use TLS. Only Holdfast checks a password, and Config Server reads local files, which is faster than Git.
#
#   integration-tests/benchmarks/compare-with-config-server.sh [SECONDS [WARM_UP_SECONDS]]
#
# Prints the rate and the latency with 1 and 32 connections, each for SECONDS (default: 10) after a warm-up (default: 60). Fails unless
# Holdfast is ahead in every figure. Needs wrk. HOLDFAST_BUILD=never uses what is built. PORT is the first port (default: 25970).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
seconds=${1:-10} warm_up=${2:-60} port=${PORT:-25970} module=integration-tests/benchmarks/spring
command -v wrk >/dev/null || { echo "wrk is not installed" >&2; exit 1; }
[ "${HOLDFAST_BUILD:-}" = never ] || ./mvnw -B -ntp -q package -DskipTests -pl server/app -am
export HOLDFAST_BUILD=never
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
# Without JAVA_HOME, the members would take the newest Java, and Config Server the one on the PATH.
export JAVA_HOME=${JAVA_HOME:-$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')}
bin=$JAVA_HOME/bin/

./mvnw -B -ntp -q -f "$module" -P server dependency:build-classpath "-Dmdep.outputFile=$work/server.path"
"${bin}javac" -nowarn -proc:none -cp "$(<"$work/server.path")" -d "$work/classes" "$module"/src/main/java/io/holdfast/benchmarks/configserver/*.java
mkdir "$work/files"
for file in application application-prod shop shop-prod; do
  seq -f "$file.setting%.0f: a value" 25 >"$work/files/$file.yml"
done
./holdfast init --directory "$work/cluster" "m0=localhost:$port" "m1=localhost:$((port + 3))" "m2=localhost:$((port + 6))" >/dev/null
headers=(-H 'Accept: application/vnd.spring-cloud.config-server.v2+json')

load() { # load URL CONNECTIONS SECONDS: prints requests per second, and the median and p99 in ms
  wrk --latency --timeout 10s -t 1 -c "$2" -d "$3s" "${headers[@]}" "$1" | awk '
    function millis(text) { return text * (text ~ /us$/ ? 0.001 : text ~ /ms$/ ? 1 : 1000) }
    /Non-2xx|Socket errors/ { print > "/dev/stderr"; failed = 1 }
    $1 == "50%" { median = millis($2) }
    $1 == "99%" { slow = millis($2) }
    $1 == "Requests/sec:" { printf "%.0f %.1f %.1f\n", $2, median, slow }
    END { exit failed }'
}

run() { # run NAME URL: measures the running servers, and stops them
  local found
  found=$(curl -fs --retry 120 --retry-delay 1 --retry-connrefused --cacert "$work/cluster/admin/ca.pem" "${headers[@]}" "$2" | grep -o '"a value"' | wc -l)
  [ "$found" = 100 ] || { echo "$1 returned $found properties instead of 100" >&2; exit 1; }
  # A cold server may time out, so errors count only after the warm-up.
  wrk -t 1 -c 32 -d "${warm_up}s" "${headers[@]}" "$2" >/dev/null
  for connections in 1 32; do
    # Another number of connections makes the JIT compiler recompile some code.
    wrk -t 1 -c "$connections" -d "${seconds}s" "${headers[@]}" "$2" >/dev/null
    load "$2" "$connections" "$seconds"
  done >"$work/$1.out"
  kill "${members[@]}"
  wait "${members[@]}" || true
  members=()
}

"${bin}java" -cp "$work/classes:$(<"$work/server.path")" io.holdfast.benchmarks.configserver.ConfigServer --logging.level.root=warn \
  --server.address=127.0.0.1 "--server.port=$((port + 9))" --server.tomcat.max-keep-alive-requests=-1 \
  "--server.ssl.certificate=$work/cluster/m0/server.pem" "--server.ssl.certificate-private-key=$work/cluster/m0/server.key" \
  --spring.profiles.active=native --spring.cloud.config.enabled=false \
  "--spring.cloud.config.server.native.search-locations=file:$work/files/" >"$work/server.log" 2>&1 &
members+=($!)
run config-server "https://localhost:$((port + 9))/shop/prod"

./holdfast prepare
for member in m0 m1 m2; do
  ./holdfast server --config-file "$work/cluster/$member/holdfast.yaml" >"$work/$member.log" 2>&1 &
  members+=($!)
done
# shellcheck source=/dev/null
source "$work/cluster/admin/env.sh"
{
  ./holdfast application create shop --password-dir "$work/secrets" --timeout 3m &&
    ./holdfast apply "$work/files" --dialect spring --command-timeout 1m
} >"$work/setup.log" 2>&1 || { cat "$work/setup.log" >&2; exit 1; }
headers+=(-H "Authorization: Basic $(printf 'shop-prod:%s' "$(cat "$work"/secrets/shop-prod*)" | base64 | tr -d '\n')")
# A follower needs one more round trip than the leader.
follower=$(./holdfast endpoint status --command-timeout 1m | awk -F ', ' '$5 == "false" { print $1; exit }')
run holdfast "https://localhost:${follower##*:}/api/v1/config-server/shop/prod"

echo "load average: $(cut -d ' ' -f 1-3 /proc/loadavg)"
paste "$work/holdfast.out" "$work/config-server.out" | awk '
  BEGIN { print "| Measurement | Holdfast | Config Server |"; split("requests per second,p50 in ms,p99 in ms", titles, ",") }
  {
    for (i = 1; i <= 3; i++) printf "| %s: %s | %s | %s |\n", NR == 1 ? "1 connection" : "32 connections", titles[i], $i, $(i + 3)
    if ($1 <= $4 || $2 >= $5 || $3 >= $6) behind = 1
  }
  END { exit behind }'
