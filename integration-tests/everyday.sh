#!/usr/bin/env bash
# Goes through ordinary situations that a store meets (a planned stop under a watch, settings as people
# save them, a full disk, ...), prints a line for each, and fails if one ends otherwise than it should.
#
#   integration-tests/everyday.sh [--list] [--processes] [--group NAME] [WORD...]
#
#   WORD           only rows whose title or group has one of the words
#   --list         says what would be gone through
#   --processes    only rows that start programs, none that run a module's tests
#   --group NAME   only those of one file in everyday/
#
# Needs a built tree (./mvnw -B verify, or ./holdfast prepare), and etcdctl, curl, openssl, python3, promtool.
# Everything runs on loopback, in a temporary folder that is removed at the end. The situations lie in everyday/, a file
# for each group; everyday/lib.sh says what they are written with.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=everyday/lib.sh
. "$root/integration-tests/everyday/lib.sh"

while [ $# -gt 0 ]; do
  case $1 in
    --list) only_list=yes ;;
    --processes) only_processes=yes ;;
    --group) only_group=${2:?} ; shift ;;
    -*) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
    *) words+=("$1") ;;
  esac
  shift
done

for file in "$root"/integration-tests/everyday/*.sh; do
  group=$(basename "$file" .sh)
  [ "$group" != lib ] && [ "${only_group:-$group}" = "$group" ] || continue
  # shellcheck source=/dev/null
  . "$file"
done
run_unit_rows
[ -z "$only_list" ] || exit 0
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
