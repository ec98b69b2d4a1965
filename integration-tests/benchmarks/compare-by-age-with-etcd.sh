#!/usr/bin/env bash
# Measures three new members of Holdfast and of etcd, and members that have had a light load for a while. Both clusters run at
# the same time, with mutual TLS and RBAC, and one warm client gives them load in alternating windows. Prints Markdown tables,
# and takes about 27 minutes.
#
#   integration-tests/benchmarks/compare-by-age-with-etcd.sh [--age MINUTES] [--load-minutes MINUTES]
#
#   --age MINUTES           the age of the older members (default 15)
#   --load-minutes MINUTES  how long new members and etcd take turns under 64 writers (default 6)
#
# Needs etcdctl, and an etcd on PATH (or in ETCD).
# shellcheck disable=SC2154 # The sourced scripts set the variables.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
# shellcheck source=compare-secured.sh
. "$(dirname "$0")/compare-secured.sh"
age=15 load_minutes=6
while [ $# -gt 0 ]; do
  case $1 in
    --age) age=$2 ;;
    --load-minutes) load_minutes=$2 ;;
    *) usage ;;
  esac
  shift 2
done
require "$etcd" etcdctl

declare -A addresses_of=() pids_of=()
light=(light --json --key-space 100 --conns 3 "${as_user[@]}")
saturating=(--json --clients 64 --conns 9 --key-space 2000 "${as_user[@]}")

# Holdfast starts last, so first_write is the time of its first write.
start_both() {
  local store port=24500
  discard_members
  for store in etcd holdfast; do
    start_secured "$store" 3 "$port"
    addresses_of[$store]=$endpoints pids_of[$store]=$pids port=$((port + 200))
  done
}

# in_windows PAIRS RECORDER TITLE ARGUMENT...: runs bench on both stores in turn, and calls RECORDER STORE TITLE after each window
in_windows() {
  local pair store
  for ((pair = 0; pair < $1; pair++)); do
    for store in holdfast etcd; do
      warm_bench "${@:4}" --endpoints "${addresses_of[$store]}" --pids "${pids_of[$store]}" >"$work/rows.json"
      check_rows "$store"
      "$2" "$store" "$3"
    done
  done
}

record_rate() { record "$1" "$2, per second" "$(field perSecond)"; }

# measure_light_load TITLE
measure_light_load() {
  local store
  in_windows 5 record_latencies "$1, light load" "${light[@]}" --fill --seconds 10
  for store in holdfast etcd; do record "$store" "$1: RSS of a member, MB" "$(resident "${pids_of[$store]}" | median)"; done
}

# measure_rate TITLE LOAD: half a minute, of which each store has half
measure_rate() { in_windows 3 record_rate "$1: $2s by 64 clients" "$2" "${saturating[@]}" --seconds 5; }

# keep_light_load UNTIL_MILLIS: on both stores at once
keep_light_load() {
  local store client seconds=$((($1 - $(now_millis)) / 1000))
  local -a clients=()
  [ "$seconds" -gt 0 ] || return 0
  for store in holdfast etcd; do
    (cd "$work" && HOLDFAST_OPTS=-XX:TieredStopAtLevel=1 exec "$root/holdfast" bench "${light[@]}" --seconds "$seconds" \
      --endpoints "${addresses_of[$store]}" >/dev/null) &
    clients+=("$!") running+=("$!")
  done
  for client in "${clients[@]}"; do wait "$client"; done
}

describe_machine
create_certificates
start_secured etcd 1 24900
start_client ''
for load in put get; do warm_bench "$load" "${saturating[@]}" --endpoints "$endpoints" --seconds 20 >/dev/null; done
warm_bench "${light[@]}" --fill --endpoints "$endpoints" --rate 1000 --seconds 10 >/dev/null

start_both
for ((half = 1; half <= 2 * load_minutes; half++)); do measure_rate "new, up to $((30 * half)) s" put; done
start_both
measure_rate new get

start_both
sleep_until $((first_write + 20000))
measure_light_load new
echo "waiting until the members are $age minutes old" >&2
keep_light_load $((first_write + 60000 * age))
measure_light_load "after $age minutes"
measure_rate "after $age minutes" put
measure_rate "after $age minutes" get
report "secured; rates are better if higher, the others if lower"
