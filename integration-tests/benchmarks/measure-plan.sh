#!/usr/bin/env bash
# Measures holdfast plan as a whole process, for applications of 500 properties, against one member with default settings.
#
#   integration-tests/benchmarks/measure-plan.sh [RUNS [APPLICATIONS...]]
#
# Each case is the median of RUNS (default: 3), for each number of APPLICATIONS (default: 200 2000). Fails if a case takes 5 s or
# more for up to 200 applications, or if the time grows more than 1.2 times as fast as their number.
# HOLDFAST_BUILD=never uses what is built. PORT is the member's client port (default: 25990).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
runs=${1:-3} sizes=("${@:2}")
[ ${#sizes[@]} -gt 0 ] || sizes=(200 2000)
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
start_members 1 "${PORT:-25990}" http

# Each application has 450 properties in YAML and 50 for prod. With DRIFT=1, five of them have another value.
write_folder() { # write_folder DIRECTORY APPLICATIONS DRIFT
  seq -f "$1/service%.0f" "$2" | xargs mkdir -p
  awk -v folder="$1" -v count="$2" -v drift="$3" 'BEGIN {
    for (application = 1; application <= count; application++) {
      base = folder "/service" application "/application.yaml"
      prod = folder "/service" application "/application-prod.properties"
      for (i = 0; i < 500; i++) {
        value = "value-" application "-" i (drift && i % 100 == 99 ? "-changed" : "")
        if (i >= 450) print "client" int(i / 10) ".setting" i % 10 "=" value > prod
        else print (i % 10 ? "" : "client" i / 10 ":\n") "  setting" i % 10 ": " value > base
      }
      close(base); close(prod)
    }
  }'
}

declare -A first
missed=0
time_case() { # time_case NAME FOLDER KEYS_TO_CHANGE
  local run seconds cpu status expected=8 TIMEFORMAT='%R %U %S'
  [ "$3" -gt 0 ] || expected=0
  : >"$work/times"
  for ((run = 0; run < runs; run++)); do
    status=0
    { time ./holdfast plan "$2" --prefix "$prefix" --prune --exit-code --endpoints "$endpoints" >"$work/out" 2>"$work/err"; } \
      2>>"$work/times" || status=$?
    if [ "$status" != "$expected" ] || [ "$(grep -c '^  [-+~] ' "$work/out")" -lt "$3" ]; then
      echo "$1: exit code $status, or fewer than $3 changes" >&2
      tail -3 "$work/out" "$work/err" >&2
      exit 1
    fi
  done
  read -r seconds cpu < <(sort -n "$work/times" | awk -v median=$(((runs + 1) / 2)) 'NR == median { print $1, $2 + $3 }')
  : "${first[$1]:=$seconds}"
  awk -v name="$1" -v size="$size" -v least="${sizes[0]}" -v seconds="$seconds" -v cpu="$cpu" -v first="${first[$1]}" 'BEGIN {
    missed = (size <= 200 && seconds >= 5) || seconds / first > 1.2 * size / least
    printf "%5d applications, %-15s %6.1f s, %6.1f s of client CPU, %4.1f times the first%s\n", size, name ":", seconds, cpu,
      seconds / first, missed ? "  LIMIT MISSED" : ""
    exit missed
  }' || missed=1
}

for size in "${sizes[@]}"; do
  prefix=config$size/
  write_folder "$work/same$size" "$size" 0
  write_folder "$work/drift$size" "$size" 1
  time_case "everything new" "$work/same$size" $((size * 500))
  ./holdfast apply "$work/same$size" --prefix "$prefix" --endpoints "$endpoints" >/dev/null 2>"$work/err" || {
    tail -3 "$work/err" >&2
    exit 1
  }
  time_case "no drift" "$work/same$size" 0
  time_case "1% drift" "$work/drift$size" $((size * 5))
done
exit "$missed"
