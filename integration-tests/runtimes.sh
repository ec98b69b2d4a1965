#!/usr/bin/env bash
# Runs the application of integration-tests/runtimes against a real store on the runtimes that "./mvnw verify"
# leaves out: other servers, as their makers package them, and other versions of Quarkus. Open Liberty, WildFly
# and Payara also get an EAR, and deployments that fail.
#
#   integration-tests/runtimes.sh [--packaged] [liberty] [wildfly] [helidon] [payara] [next]
#                                 [quarkus-3.15] [quarkus-3.20] [quarkus-3.27]
#
#   --packaged   uses the server that the last build packaged; must come first
#   next         the one that .ci/turn chooses; quarkus-3.15 takes no turn
#
# Without a name all that take turns, some hundred megabytes each. Helidon needs a Java 21 beside the one in use:
# without it Helidon is skipped, and the last line says so.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
all=(liberty quarkus-3.20 wildfly quarkus-3.27 helidon payara)
# No runtime uses the driver's relocated jar.
skipped=(-Dholdfast.driver.relocated.skip)
if [ "${1:-}" = --packaged ]; then
  skipped+=(-Dholdfast.server.package.skip)
  shift
fi
names=()
for name in "${@:-all}"; do
  case $name in
    liberty | wildfly | helidon | payara | quarkus-3.15 | quarkus-3.20 | quarkus-3.27) names+=("$name") ;;
    all) names=("${all[@]}") ;;
    next) turn=$(cd "$root" && printf '%s\n' "${all[@]}" | .ci/turn); names+=("$turn") ;;
    *) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done

echo "runtimes: ${names[*]}"
cd "$root"
module=integration-tests/runtimes
log=$(mktemp)
trap 'rm -f "$log"' EXIT

# verify TESTS [OPTION...]
verify() {
  rm -f "$module/target/failsafe-reports/failsafe-summary.xml"
  ./mvnw -B -ntp verify -pl "$module" -am "${skipped[@]}" "${@:2}" -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false \
    -Dit.test="$1" -Dfailsafe.failIfNoSpecifiedTests=false 2>&1 | tee -a "$log"
}

# Classes that were compiled against one version of Quarkus must not be packaged with another.
on_quarkus() {
  local status=0
  rm -rf "$module/quarkus/target"
  verify '*Quarkus*IT' "-Druntimes.quarkus.version=$1" || status=$?
  rm -rf "$module/quarkus/target"
  return "$status"
}

on_server() {
  local profile=("-P$1")
  rm -rf "${module:?}/target/$1" "$module/target/dependency-maven-plugin-markers"
  if [ "$1" = helidon ]; then
    profile=()
    ./mvnw -B -ntp package -f "$module/helidon"
  fi
  verify "*On${1^}IT" -Druntimes.quarkus.skip ${profile[@]+"${profile[@]}"}
}

for name in "${names[@]}"; do
  case $name in
    quarkus-3.15) on_quarkus 3.15.3 ;;
    quarkus-3.20) on_quarkus 3.20.3 ;;
    quarkus-3.27) on_quarkus 3.27.2 ;;
    *) on_server "$name" ;;
  esac
done
# Once more at the end, where it is seen.
grep -o 'SKIPPED: .*' "$log" | sort -u >&2 || true
