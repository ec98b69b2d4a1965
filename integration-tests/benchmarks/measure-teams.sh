#!/usr/bin/env bash
# Measures what 1,000 other applications of 100 keys, and a team that sends heavy requests, cost one application.
# Authentication and TLS are enabled.
#
#   integration-tests/benchmarks/measure-teams.sh [RELEASE [MEMBERS]]
#
# RELEASE has the library to compare with: a commit (default: 43e436c5), which is built once, or the directory of a built checkout.
# Fails if an instance receives more than twice the bytes that it does alone, if a change takes more than 1.2 times as long as with
# that library, or if a failed canary is not rolled back within 5 s.
# HOLDFAST_BUILD=never uses what is built. SERVER=path/to/holdfast runs other members.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
release=${1:-43e436c5} size=${2:-3}
if [ -d "$release" ]; then
  release=$(cd "$release" && pwd)
else
  launcher=$("$root/integration-tests/build-commit.sh" "$release")
  release=$(dirname "$launcher")
  compgen -G "$release/config-source/target/holdfast-*.jar" >/dev/null ||
    (cd "$release" && ./mvnw -B -ntp -q package -DskipTests -pl config-source -am)
fi
library=""
for jar in "$release"/config-source/target/holdfast-*.jar; do
  [ -f "$jar" ] || { echo "$jar is missing; run ./mvnw package -DskipTests in $release" >&2; exit 2; }
  case $jar in *-sources.jar | *-javadoc.jar) ;; *) library+="$jar:" ;; esac
done

cd "$root"
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
start_members "$size" 25970 https
measure TeamMeasurement "$endpoints" "$work/certs/ca.pem" "$library"
for pid in "${members[@]}"; do
  kill -0 "$pid" || { tail -20 "$work"/*.log >&2; exit 1; }
done
