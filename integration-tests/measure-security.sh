#!/usr/bin/env bash
# Measures what it costs to guard a store: puts on three members that serve anybody, and on three with mutual TLS
# between all, users and roles, by turns in one run. Prints both rates and their ratio.
#
#   integration-tests/measure-security.sh [ROUNDS]
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
rounds=${1:-3}
seconds=8 warm_up=12
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-security.XXXXXX")
members=()
cleanup() {
  for pid in "${members[@]}"; do kill "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT

# start_cluster STORE SCHEME FIRST_PORT FLAGS...
start_cluster() {
  local store=$1 scheme=$2 port=$3 peers="" i
  shift 3
  for i in 0 1 2; do peers+="${peers:+,}m$i=$scheme://127.0.0.1:$((port + 100 + i))"; done
  for i in 0 1 2; do
    local client="$scheme://127.0.0.1:$((port + i))" peer="$scheme://127.0.0.1:$((port + 100 + i))"
    "$root/holdfast" server --name "m$i" --data-dir "$work/$store-$i" \
      --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$peers" "$@" \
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

# rate OPTIONS...: puts per second
rate() {
  "$root/holdfast" bench put --clients 64 --conns 9 --json --windows 1 --seconds "$seconds" --warm-up "$warm_up" "$@" |
    sed -E 's/.*"perSecond":([0-9]+).*/\1/'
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

open=(--endpoints 127.0.0.1:25500,127.0.0.1:25501,127.0.0.1:25502)
guarded=(--endpoints https://127.0.0.1:25700,https://127.0.0.1:25701,https://127.0.0.1:25702 --cacert "$certificates/ca.pem")
as_root=("${guarded[@]}" --cert "$certificates/root.pem" --key "$certificates/root.key")
as_writer=("${guarded[@]}" --cert "$certificates/writer.pem" --key "$certificates/writer.key")
await_health "${open[@]}"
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

without=() with=()
for ((round = 0; round < rounds; round++)); do
  without+=("$(rate "${open[@]}")")
  with+=("$(rate "${as_writer[@]}")")
done
echo "puts per second of 64 clients on 3 members, $rounds times by turns, $(nproc) cores:"
echo "  for anybody:                   ${without[*]}"
echo "  mutual TLS, users and roles:   ${with[*]}"
awk -v with="$(median "${with[@]}")" -v without="$(median "${without[@]}")" \
  'BEGIN { printf "  ratio of the medians:          %.2f\n", with / without }'
