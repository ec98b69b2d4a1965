#!/usr/bin/env bash
# Measures what it costs to guard a store: puts on three members with mutual TLS between all, users and roles, and on
# three that serve anybody, in alternating windows of one warm client. Then what a tenant in a tight loop costs its neighbour.
#
#   integration-tests/benchmarks/measure-security.sh [WINDOWS [SECONDS OF WARM-UP]]
#
# Fails if the guarded store keeps less than 80 % of the rate, or the neighbour's p99 grows by more than half.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
windows=${1:-5} warm_up=${2:-180}
export HOLDFAST_DIAL_TIMEOUT=30s HOLDFAST_COMMAND_TIMEOUT=30s
# The JVM's own thresholds in place of the launcher's: with those the members of both stores would still be compiling while
# they are measured, which takes several times as much of the processors as TLS does.
export HOLDFAST_OPTS="-XX:Tier4InvocationThreshold=5000 -XX:Tier4MinInvocationThreshold=600 -XX:Tier4CompileThreshold=15000 -XX:Tier4BackEdgeThreshold=40000"
missed=0
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-security.XXXXXX")
members=()
cleanup() {
  for pid in "${members[@]}"; do { kill "$pid" && kill -CONT "$pid"; } 2>/dev/null || true; done
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
"$root/holdfast" prepare

# start_cluster STORE SCHEME FIRST_PORT FLAGS...
start_cluster() {
  local store=$1 scheme=$2 port=$3 peers="" i
  shift 3
  for i in 0 1 2; do peers+="${peers:+,}m$i=$scheme://127.0.0.1:$((port + 100 + i))"; done
  for i in 0 1 2; do
    local client="$scheme://127.0.0.1:$((port + i))" peer="$scheme://127.0.0.1:$((port + 100 + i))"
    "$root/holdfast" server --name "m$i" --data-dir "$work/$store-$i" \
      --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$peers" --quota-backend-bytes $((32 << 30)) "$@" \
      >"$work/$store-$i.log" 2>&1 &
    members+=($!)
  done
}

# await_health OPTIONS...
await_health() {
  local tries
  for ((tries = 0; tries < 60; tries++)); do
    if "$root/holdfast" endpoint health "$@" >/dev/null 2>&1; then return; fi
    sleep 0.5
  done
  echo "three members are not healthy after a minute; the log of the first:" >&2
  tail -20 "$work"/*-0.log >&2
  exit 1
}

# neighbour: the p99 of its puts, in milliseconds
neighbour() {
  "$root/holdfast" bench put --endpoints "$open" --prefix neighbour/ --clients 4 --conns 3 --json --windows 1 --seconds 5 --warm-up 4 |
    sed -E 's/.*"p99Millis":([0-9.]+).*/\1/'
}

median() {
  printf '%s\n' "$@" | sort -n | sed -n "$((($# + 1) / 2))p"
}

certificates=$work/certificates
"$root/holdfast" cert --directory "$certificates" --member member --client root --client writer >/dev/null
start_cluster open http 25500
start_cluster guarded https 25700 \
  --cert-file "$certificates/member.pem" --key-file "$certificates/member.key" \
  --trusted-ca-file "$certificates/ca.pem" --client-cert-auth \
  --peer-cert-file "$certificates/member.pem" --peer-key-file "$certificates/member.key" \
  --peer-trusted-ca-file "$certificates/ca.pem" --peer-client-cert-auth

open=http://127.0.0.1:25500,http://127.0.0.1:25501,http://127.0.0.1:25502
guarded=(--endpoints https://127.0.0.1:25700,https://127.0.0.1:25701,https://127.0.0.1:25702 --cacert "$certificates/ca.pem")
as_root=("${guarded[@]}" --cert "$certificates/root.pem" --key "$certificates/root.key")
as_writer=("${guarded[@]}" --cert "$certificates/writer.pem" --key "$certificates/writer.key")
await_health --endpoints "$open"
await_health "${as_root[@]}"

administer() {
  "$root/holdfast" "$@" "${as_root[@]}" >/dev/null
}
administer user add root --no-password
administer user grant-role root root
administer role add writer
administer role grant-permission writer readwrite bench/ --prefix
administer user add writer --no-password
administer user grant-role writer writer
administer auth enable

"$root/holdfast" bench put --clients 64 --conns 9 --windows "$windows" --seconds 4 --warm-up "$warm_up" \
  --name guarded "${as_writer[@]}" --pids "${members[3]},${members[4]},${members[5]}" \
  --against-name open --against "$open" --against-pids "${members[0]},${members[1]},${members[2]}" | tee "$work/rates"
awk '$1 == "ratio" && $2 >= 0.8 { kept = 1 } END { exit !kept }' "$work/rates" || missed=1
kill "${members[@]:3}"
wait "${members[@]:3}" || true
members=("${members[@]:0:3}")

# Its own compiler would take the processors from the members.
export HOLDFAST_OPTS=-XX:TieredStopAtLevel=1
"$root/holdfast" tenant set noisy --prefix noisy/ --owner noisy --requests-per-second 100 --endpoints "$open" >/dev/null
"$root/holdfast" bench put --endpoints "$open" --prefix noisy/ --clients 64 --conns 9 --windows 1 --seconds 3600 >"$work/noisy.log" 2>&1 &
noisy=$!
members+=("$noisy")
# Tenants and few clients take the members along other ways, which are compiled first.
neighbour >/dev/null
neighbour >/dev/null
alone=() beside=()
for ((window = 0; window < windows; window++)); do
  kill -STOP "$noisy"
  alone+=("$(neighbour)")
  kill -CONT "$noisy"
  beside+=("$(neighbour)")
done
echo "p99 in ms of a neighbour's puts, 4 clients, by turns:"
echo "  alone:                                  ${alone[*]}"
echo "  beside 64 clients beyond their quota:   ${beside[*]}"
awk -v beside="$(median "${beside[@]}")" -v alone="$(median "${alone[@]}")" \
  'BEGIN { printf "  ratio of the medians:                   %.2f\n", beside / alone; exit beside > 1.5 * alone }' || missed=1
curl -s 127.0.0.1:25500/metrics | grep '^holdfast_tenant_re'
exit "$missed"
