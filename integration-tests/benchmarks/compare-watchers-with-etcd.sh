#!/usr/bin/env bash
# Measures many watchers on one member beside etcd: what a watch costs in memory, and how fast events
# reach their watchers while so many others are open. Prints two Markdown tables.
#
#   integration-tests/benchmarks/compare-watchers-with-etcd.sh [--watchers N] [--streams N] [--puts N]
#       [--windows N] [--seconds N] [--warm-up N]
#
# First, every watcher has a key of its own. The same puts go to a fresh member without watchers and
# to a fresh one with all of them; the difference of their resident memory is what the watchers cost.
# Then 1,000 watchers have one key and all others are idle; both stores are measured in alternating
# windows, after a warm-up.
#
# Needs an etcd on PATH (or in ETCD). Everything runs on loopback; data lies in a temporary folder
# on the disk of $TMPDIR (never a tmpfs), and is removed at the end.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
watchers=100000 streams=100 puts=200000
windows=3 seconds=5 warm_up=30
fan_out=1000
while [ $# -gt 0 ]; do
  case $1 in
    --watchers) watchers=$2 ;;
    --streams) streams=$2 ;;
    --puts) puts=$2 ;;
    --windows) windows=$2 ;;
    --seconds) seconds=$2 ;;
    --warm-up) warm_up=$2 ;;
    *) usage ;;
  esac
  shift 2
done
[ "$watchers" -ge "$fan_out" ] || { echo "--watchers: give $fan_out or more" >&2; exit 2; }
require "$etcd"

declare -A pids=() ports=([holdfast]=24900 [etcd]=24910)

# start STORE: a fresh member
start() {
  rm -rf "$work/$1-1-0"
  start_cluster "$1" 1 "${ports[$1]}"
  pids[$1]=$pid
}

bench() { "$root/holdfast" bench "$@" --json --clients 16 >"$work/rows.json"; }

# load STORE LOAD OPTIONS...: puts to as many keys as there may be watchers
load() {
  local store=$1
  shift
  bench "$@" --conns 4 --total "$puts" --key-space "$watchers" --key-size 24 \
    --endpoints "127.0.0.1:${ports[$store]}" --pids "${pids[$store]}"
}

describe_machine
echo
echo "$watchers watchers on $streams streams, each on a key of its own; $puts puts by 16 writers."
echo
echo "| store | bytes per watch | events/s | p50 / p99 ms, put to event | CPU us/event |"
echo "|---|---|---|---|---|"
for store in holdfast etcd; do
  echo "measuring: $store" >&2
  start "$store"
  load "$store" put
  without=$(field residentBytes)
  stop_all
  start "$store"
  load "$store" watch --own-keys --watchers "$watchers" --streams "$streams"
  awk -v store="$store" -v with="$(field residentBytes)" -v without="$without" \
    -v watchers="$watchers" -v rate="$(field perSecond)" -v p50="$(field p50Millis)" \
    -v p99="$(field p99Millis)" -v cpu="$(field cpuMicrosPerOperation)" 'BEGIN {
      printf "| %s | %d | %d | %.2f / %.2f | %.1f |\n", \
        store, (with - without) / watchers, rate, p50, p99, cpu
    }'
  stop_all
done

echo
echo "$fan_out watchers on one key, the others idle; 16 writers, $windows windows of $seconds s each per store, alternating."
echo
echo "| streams | Holdfast events/s | p50 / p99 ms | etcd events/s | p50 / p99 ms | rate ratio |"
echo "|---|---|---|---|---|---|"
start holdfast
start etcd
for shared in 10 1000; do
  echo "measuring: fan-out over $shared streams" >&2
  bench watch --watchers "$fan_out" --idle-watchers $((watchers - fan_out)) --streams "$shared" \
    --conns 16 --windows "$windows" --seconds "$seconds" --warm-up "$warm_up" \
    --endpoints "127.0.0.1:${ports[holdfast]}" --pids "${pids[holdfast]}" \
    --against "127.0.0.1:${ports[etcd]}" --against-pids "${pids[etcd]}"
  awk -v streams="$shared" -v ours="$(field perSecond 1)" -v theirs="$(field perSecond 2)" \
    -v p50="$(field p50Millis 1)" -v p99="$(field p99Millis 1)" \
    -v their50="$(field p50Millis 2)" -v their99="$(field p99Millis 2)" 'BEGIN {
      printf "| %d | %d | %.2f / %.2f | %d | %.2f / %.2f | **%.2f** |\n", \
        streams, ours, p50, p99, theirs, their50, their99, ours / theirs
    }'
done
