#!/usr/bin/env bash
# How long the packaged command line takes to answer, beside etcdctl: medians in milliseconds, by the clock and of the
# processors. Fails if one of Holdfast's takes 150 or more by the clock (300 before Java 25), so give it a quiet machine.
#
#   integration-tests/benchmarks/measure-command-line.sh [RUNS]      21 of each unless told; JAVA_HOME chooses the Java
#
# A second table, without a limit, is for a member from "holdfast init", which uses PORT (default: 25970) and the next two ports.
# Needs etcdctl, curl and python3. The archive is unpacked in a temporary folder, and its members listen on loopback.
set -euo pipefail

sources=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
runs=${1:-21} limit_millis=300 too_slow=0
archive=$("$sources/src/main/packaging/build" archive)
# As people run it.
export HOLDFAST_OPTS='' JAVA_OPTS='' LC_ALL=C.UTF-8
unset HOLDFAST_ARCHIVE
# shellcheck source=everyday/lib.sh
. "$sources/integration-tests/everyday/lib.sh"
cd "$work"
tar -xzf "$archive"
root=$(echo "$work"/holdfast-*)
hold prepare
start_member measured
disown
ctl put greeting hello >/dev/null
# The member compiles its code in its first seconds.
sleep 8

median() { sort -n | sed -n "$(((runs + 1) / 2))p"; }

# measure COMMAND...: sets clock and processors
measure() {
  local TIMEFORMAT='%R %U %S' run
  "$@" >/dev/null
  for ((run = 0; run < runs; run++)); do
    { time "$@" >/dev/null 2>&3; } 3>&2 2>&1
  done >times
  clock=$(awk '{ printf "%.0f\n", 1000 * $1 }' times | median)
  processors=$(awk '{ printf "%.0f\n", 1000 * ($2 + $3) }' times | median)
}

export HOLDFAST_ENDPOINTS=$H ETCDCTL_ENDPOINTS=$H
java_version=$(hold --version | grep Java)
echo "$java_version"
java_version=${java_version##* }
[ "${java_version%%[!0-9]*}" -lt 25 ] || limit_millis=150
echo '| command | holdfast | its processors | etcdctl | its processors |'
echo '|---|---|---|---|---|'
for line in 'get greeting' 'put greeting hello' 'del absent' 'get greeting -w json' 'member list' 'endpoint status' version; do
  read -ra arguments <<<"$line"
  measure "$root/holdfast" "${arguments[@]}"
  [ "$clock" -lt "$limit_millis" ] || too_slow=$((too_slow + 1))
  ours="$clock | $processors"
  measure etcdctl "${arguments[@]}"
  echo "| \`$line\` | $ours | $clock | $processors |"
done

hold init "secured=localhost:${PORT:-25970}" >/dev/null
"$root/holdfast" server --config-file cluster/secured/holdfast.yaml >secured.log 2>&1 &
echo $! >>"$work/pids"
disown
unset ETCDCTL_ENDPOINTS
# shellcheck source=/dev/null
. cluster/admin/env.sh
seq -f 'setting%.0f=value' 30 >shop.properties
await 60 hold put greeting hello
hold import config/shop shop.properties --profile= >/dev/null 2>&1
sleep 8
printf '\n| command, with TLS and a password | holdfast | its processors |\n|---|---|---|\n'
for line in 'get greeting' 'config show shop'; do
  read -ra arguments <<<"$line"
  measure "$root/holdfast" "${arguments[@]}"
  echo "| \`$line\` | $clock | $processors |"
done
[ "$too_slow" -eq 0 ] || { echo "$too_slow commands take $limit_millis ms or more" >&2; exit 1; }
