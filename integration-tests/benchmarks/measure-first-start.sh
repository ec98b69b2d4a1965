#!/usr/bin/env bash
# The time from the first "holdfast server" of a new build to its first put, beside a start with HOLDFAST_ARCHIVE=never.
# Fails if it takes more than 1.5 times as long, so give it a quiet machine.
#
#   integration-tests/benchmarks/measure-first-start.sh [RUNS]      3 by default; JAVA_HOME chooses the Java
#
# Needs curl. Each start has a copy of the build without a class cache. PORT is the client port (default: 21940).
set -euo pipefail
# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
runs=${1:-3} port=${PORT:-21940} too_slow=0
[[ $runs =~ ^[1-9][0-9]*$ ]] || usage
require curl
"$root/holdfast" --version
cd "$work"

# first_put HOLDFAST_ARCHIVE: sets millis
first_put() {
  local began
  rm -rf copy
  mkdir -p copy/prepared
  cp -R "$root/holdfast" "$root/server/app/src/main/launcher" copy
  cp -R "$root/server/app/target/quarkus-app" copy/app
  sync
  began=$(now_millis)
  HOLDFAST_ARCHIVE=$1 start_member 'copy/holdfast server' 1 "$port" 0
  until grep -qs 'ready to serve client requests' "$log"; do
    kill -0 "$pid" || { cat "$log" >&2; exit 1; }
    sleep 0.02
  done
  curl -fsS -o /dev/null -d '{"key":"a2V5","value":"dmFsdWU="}' "http://127.0.0.1:$port/v3/kv/put"
  millis=$(($(now_millis) - began))
  stop_all TERM
  remove_data
  rm "$log"
}

heading '| Run | First start, ms | HOLDFAST_ARCHIVE=never, ms | Ratio |'
for ((run = 1; run <= runs; run++)); do
  first_put ''
  first=$millis
  first_put never
  LC_ALL=C printf '| %d | %d | %d | %.2f |\n' "$run" "$first" "$millis" "$(calculate "$first / $millis")"
  [ $((2 * first)) -le $((3 * millis)) ] || too_slow=1
done
exit "$too_slow"
