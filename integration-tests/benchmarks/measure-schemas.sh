#!/usr/bin/env bash
# Measures what schemas cost: puts on three members that have schemas and on three that have none, in alternating
# windows of one client. The keys are those of an application with 500 properties, those under a JSON Schema, and others.
#
#   integration-tests/benchmarks/measure-schemas.sh [WINDOWS [SECONDS OF WARM-UP [REGEX]]]
#
# Measures only the rows whose title matches REGEX. Fails if a rate with schemas is below 85% of that without, or below 30% for
# properties with an expression, whose check reads the store.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
windows=${1:-7} warm_up=${2:-25} only=${3:-.}
export HOLDFAST_DIAL_TIMEOUT=30s HOLDFAST_COMMAND_TIMEOUT=30s
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-schemas.XXXXXX")
members=()
cleanup() {
  for pid in "${members[@]}"; do kill "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
"$root/holdfast" prepare

# start_cluster FIRST_PORT: sets endpoints
start_cluster() {
  local port=$1 peers="" i
  endpoints=""
  for i in 0 1 2; do peers+="${peers:+,}m$i=http://127.0.0.1:$((port + 10 + i))"; done
  for i in 0 1 2; do
    local client="http://127.0.0.1:$((port + i))" peer="http://127.0.0.1:$((port + 10 + i))"
    "$root/holdfast" server --name "m$i" --data-dir "$work/$port-$i" --listen-client-urls "$client" \
      --advertise-client-urls "$client" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
      --initial-cluster "$peers" >"$work/$port-$i.log" 2>&1 &
    members+=($!)
    endpoints+="${endpoints:+,}$client"
  done
  for ((i = 0; i < 120; i++)); do
    if "$root/holdfast" endpoint health --endpoints "$endpoints" >/dev/null 2>&1; then return; fi
    sleep 0.5
  done
  tail -20 "$work/$port-0.log" >&2
  exit 1
}

start_cluster 25900
plain=$endpoints
start_cluster 25920
checked=$endpoints

properties=$(seq -f '{"name":"limit.%03g","type":"int","constraints":[{"rule":"minimum","limit":"1"}]}' -s , 0 499)
echo "{\"holdfastSchema\":1,\"application\":\"shop\",\"properties\":[$properties]}" |
  "$root/holdfast" schema set config/shop/ - --endpoints "$checked"
echo '{"type":"object","required":["host"],"properties":{"host":{"type":"string","pattern":"^[a-z.]+$"},"port":{"type":"integer"}}}' |
  "$root/holdfast" schema set routes/ - --endpoints "$checked"

# puts PREFIX VALUE OPTION...
puts() {
  "$root/holdfast" bench put --clients 64 --conns 9 --prefix "$1" --key-size $((${#1} + 3)) --key-space 500 --value "$2" \
    --name schemas --endpoints "$checked" --against-name none --against "$plain" "${@:3}"
}

# rows COMMAND: calls it with the PREFIX, VALUE, LIMIT and TITLE of each selected row
rows() {
  local prefix value limit title
  while read -r -u 3 prefix value limit title; do
    [[ ! $title =~ $only ]] || "$1" "$prefix" "$value" "$limit" "$title"
  done 3<<'ROWS'
other/ 42 0.85 keys without a schema
config/shop/limit/ 42 0.85 an application's properties
routes/ {"host":"shop.example","port":8080} 0.85 values under a JSON Schema
config/shop/limit/ ${base:42} 0.3 properties with an expression
ROWS
}

# shellcheck disable=SC2317,SC2329
warm() {
  puts "$1" "$2" --windows 1 --seconds 1 --warm-up "$warm_up" >/dev/null
}

# Prints the table, and notes a ratio below the limit.
# shellcheck disable=SC2317,SC2329
compare() {
  echo "== $4"
  puts "$1" "$2" --windows "$windows" --seconds 2 --warm-up 5 | tee "$work/rates"
  awk -v limit="$3" '$1 == "ratio" && $2 >= limit { kept = 1 } END { exit !kept }' "$work/rates" || missed=1
}

missed=0
# The members compile all paths before any is measured.
rows warm
rows compare
exit "$missed"
