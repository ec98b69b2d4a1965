#!/bin/bash
# Runs the drills that take too long for the build. Further arguments go to Maven.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

case ${1:-} in
  alerts) test=AlertDrillsIT ;;
  erase) test=ErasureIT; set -- "$1" -Dholdfast.erase.megabytes=1000 "${@:2}" ;;
  upgrade) test=RollingUpgradeSoak ;;
  kubernetes) test=StatefulSetSoak ;;
  node) exec integration-tests/node/run.sh "${@:2}" ;;
  year) exec integration-tests/year/run.sh "${@:2}" ;;
  *) echo "usage: $0 alerts | erase | kubernetes | node [STEP...] | upgrade [-Dholdfast.upgrade.from=COMMIT] | year [TARBALL]" >&2; exit 2 ;;
esac
shift

# With CI set, a missing program fails a drill instead of skipping it.
CI=true exec ./mvnw -B -ntp -pl integration-tests/scenarios -am package -Dtest="$test" -DexcludedGroups=none \
  -Dsurefire.failIfNoSpecifiedTests=false -Dsurefire.timeout=0 "$@"
