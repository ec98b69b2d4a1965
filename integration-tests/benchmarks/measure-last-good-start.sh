#!/usr/bin/env bash
# Compares a good start of a Spring Boot web application with 100 stored properties, without and with on-failed-start=last-good.
# With the setting, it measures both values that have started before ("known") and values that have just changed ("untried").
#
#   integration-tests/benchmarks/measure-last-good-start.sh [STARTS]
#
# Prints the medians of STARTS alternating starts (default: 7), and fails if the setting adds more than 5%.
# HOLDFAST_BUILD=never uses what is built. PORT is the member's port (default: 25980).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
starts=${1:-7} module=integration-tests/benchmarks/spring
[ "${HOLDFAST_BUILD:-}" = never ] || ./mvnw -B -ntp -q package -DskipTests -pl config-source/spring,server/app -am
export HOLDFAST_BUILD=never
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
bin=${JAVA_HOME:+$JAVA_HOME/bin/}

./mvnw -B -ntp -q -f "$module" -P plain dependency:build-classpath "-Dmdep.outputFile=$work/path"
path="$(<"$work/path"):$(compgen -G 'config-source/spring/target/holdfast-*.jar' | grep -vE 'sources|javadoc')"
"${bin}javac" -nowarn -proc:none -cp "$path" -d "$work/classes" "$module"/src/main/java/io/holdfast/benchmarks/spring/*.java

mkdir "$work/files"
seq -f 'other.setting%.0f=value' 100 >"$work/files/shop.properties"
start_members 1 "${PORT:-25980}" http
./holdfast apply "$work/files" --endpoints "$endpoints" >/dev/null 2>&1

run() { # run KIND SETTING EXPECTED_IN_LOG
  if ! "${bin}java" -cp "$work/classes:$path" io.holdfast.benchmarks.spring.Measured --server.address=127.0.0.1 --server.port=0 \
    --logging.level.root=warn --logging.level.io.holdfast=info --spring.main.banner-mode=off --spring.application.name=shop --holdfast.config.service=true \
    "--spring.config.import=holdfast:etcd://$endpoints" "--holdfast.config.on-failed-start=$2" >"$work/log" || ! grep -q "$3" "$work/log"; then
    tail -40 "$work/log" >&2
    exit 1
  fi
  awk '$1 == "start" { print $2 }' "$work/log" >>"$work/$1"
}

median() { sort -n "$work/$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }

run warmup last-good 'reported a good start'
for ((round = 1; round <= starts; round++)); do
  ./holdfast put config/shop/round "$round" --endpoints "$endpoints" >/dev/null
  run untried last-good 'reported a good start'
  run without current 'Holdfast config source'
  run known last-good 'those of the last good start'
done

awk -v without="$(median without)" -v known="$(median known)" -v untried="$(median untried)" 'BEGIN {
  printf "without the setting: %d ms\n", without
  printf "known values:        %d ms (%+.1f%%)\n", known, 100 * (known / without - 1)
  printf "untried values:      %d ms (%+.1f%%)\n", untried, 100 * (untried / without - 1)
  exit (known > 1.05 * without || untried > 1.05 * without)
}'
