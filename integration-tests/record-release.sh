#!/bin/bash
# Records a release in integration-tests/releases/records: builds that commit, and writes down what the build
# offers and its manual shows. Of the previous release, only the stored data is kept.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: $0 COMMIT" >&2; exit 2; }
type helm > /dev/null
cd "$(dirname "${BASH_SOURCE[0]}")/.."

commit=$(git rev-parse --verify --quiet "$1^{commit}") ||
  { echo "this clone has no commit $1; a shallow one needs: git fetch --unshallow" >&2; exit 1; }
name=${commit:0:8}
record=integration-tests/releases/records/$name
[ ! -e "$record" ] || { echo "$record exists; to record the release again, delete it first" >&2; exit 1; }

# Apart from the trees of build-commit.sh, which hold the server only and no shaded jars.
tree=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-releases/$commit
if [ ! -e "$tree/built" ]; then
  mkdir -p "$tree"
  git archive "$commit" | tar -x -C "$tree"
  (cd "$tree" && ./mvnw -B -ntp -DskipTests -Dspotless.check.skip=true \
    -pl driver/cdi,driver/jdbc,config-source/spring,config-source/quarkus/deployment,config-source/adapters -am package)
  HOLDFAST_BUILD=never "$tree/holdfast" prepare
  touch "$tree/built"
fi

./check 'ReleaseRecorder#record' "-Dholdfast.release=$name" "-Dholdfast.release.build=$tree"
cd integration-tests/releases
for previous in records/*; do
  [ "$previous" != "records/$name" ] || continue
  kept=stored-data/${previous#records/}
  mkdir -p "$kept/scenarios"
  mv "$previous/data.zip" "$kept"
  mv "$previous/scenarios/data.txt" "$kept/scenarios"
  rm -r "$previous"
done
echo "recorded $name; remove the lines from breaks.txt, then review and commit integration-tests/releases"
