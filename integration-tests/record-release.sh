#!/bin/bash
# Adds a release to integration-tests/releases/records: builds that commit, and writes down what the
# build offers. From then on "./mvnw verify" fails if any of it is lost or changed.
set -euo pipefail
# With "chart", it only adds the Helm chart to a record that lacks it, which needs no build.
[[ $# -eq 1 || ($# -eq 2 && $2 == chart) ]] || { echo "usage: $0 COMMIT [chart]" >&2; exit 2; }
type helm > /dev/null
cd "$(dirname "${BASH_SOURCE[0]}")/.."

commit=$(git rev-parse --verify --quiet "$1^{commit}") ||
  { echo "this clone has no commit $1; a shallow one needs: git fetch --unshallow" >&2; exit 1; }
name=${commit:0:8}
record=integration-tests/releases/records/$name
if [ $# -eq 2 ]; then
  tree=$(mktemp -d)
  trap 'rm -r "$tree"' EXIT
  git archive "$commit" k8s monitoring | tar -x -C "$tree"
  ./check 'ReleaseRecorder#recordChart' "-Dholdfast.release=$name" "-Dholdfast.release.build=$tree"
  echo "recorded the chart of $name; review and commit $record/chart"
  exit
fi
[ ! -e "$record" ] || { echo "$record exists; to record the release again, delete it first" >&2; exit 1; }

# Apart from the trees of build-commit.sh, which hold the server only and no shaded jars.
tree=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-releases/$commit
if [ ! -e "$tree/built" ]; then
  mkdir -p "$tree"
  git archive "$commit" | tar -x -C "$tree"
  (cd "$tree" && ./mvnw -B -ntp -DskipTests -Dspotless.check.skip=true \
    -pl driver-cdi,jdbc,spring-boot-starter,quarkus/deployment,adapters -am package)
  HOLDFAST_BUILD=never "$tree/holdfast" prepare
  touch "$tree/built"
fi

./check 'ReleaseRecorder#record' "-Dholdfast.release=$name" "-Dholdfast.release.build=$tree"
echo "recorded $name; review and commit $record"
