#!/usr/bin/env bash
# Measures how long etcd's own tool and Holdfast take to restore one snapshot of etcd, and how much
# memory: a small snapshot, and a large one. An etcd is filled for it with the load generator. Prints
# a Markdown table with medians.
#
#   integration-tests/benchmarks/compare-restore-with-etcd.sh [--keys N] [--val-size BYTES] [--rounds N]
#
# Needs etcd and etcdctl on PATH (or in ETCD, ETCDCTL), and etcdutl (or in ETCDUTL) where etcdctl is of
# 3.6 or later. Everything runs on loopback; data lies in a temporary folder on the disk of $TMPDIR
# (never a tmpfs), and is removed at the end. The snapshot is in the page cache when it is read.
set -euo pipefail

# shellcheck source=compare-lib.sh
. "$(dirname "$0")/compare-lib.sh"
etcdctl=${ETCDCTL:-etcdctl} keys=2000000 value_bytes=1024 rounds=3
etcdutl=${ETCDUTL:-$(command -v etcdutl || echo "$etcdctl")}
while [ $# -gt 0 ]; do
  case $1 in
    --keys) keys=$2 ;;
    --val-size) value_bytes=$2 ;;
    --rounds) rounds=$2 ;;
    *) usage ;;
  esac
  shift 2
done
export ETCDCTL_API=3
require "$etcd" "$etcdctl" "$etcdutl" python3
client=127.0.0.1:27911

# snapshot KEYS FILE: of an etcd with so many keys
snapshot() {
  start_cluster etcd 1 "${client#*:}"
  "$root/holdfast" bench put --endpoints "$client" --clients 512 --conns 16 --key-space "$1" \
    --val-size "$value_bytes" --fill --total 1 --json >"$work/written.json"
  "$etcdctl" --endpoints "$client" snapshot save "$2" >/dev/null 2>&1
  stop_all
  remove_data
}

# timed COMMAND...: prints its seconds and the most memory that it had, in MiB
timed() {
  python3 - "$@" <<'END'
import os, subprocess, sys, time
began = time.monotonic()
child = subprocess.Popen(sys.argv[1:], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
said = child.stderr.read()
_, status, usage = os.wait4(child.pid, 0)
if status:
    sys.exit("%s failed: %s" % (sys.argv[1], said.decode(errors="replace")[-2000:]))
print("%.2f %d" % (time.monotonic() - began, usage.ru_maxrss // 1024))
END
}

# measure NAME FILE COMMAND...: prints a row; the command gets the new data directory behind it
measure() {
  local name=$1 file=$2 round
  shift 2
  : >"$work/measured"
  for ((round = 0; round < rounds; round++)); do
    timed "$@" "$work/restored" >>"$work/measured"
    rm -rf "$work/restored"
  done
  printf '| %s | %s | %s | %s |\n' "$(du -m "$file" | cut -f1)" "$name" \
    "$(cut -d' ' -f1 "$work/measured" | median)" "$(cut -d' ' -f2 "$work/measured" | median)"
}

describe_machine
echo "Values of $value_bytes bytes; medians of $rounds."
echo
echo "| snapshot MiB | restored by | s | most memory MiB |"
echo "|---|---|---|---|"
for count in $((keys / 100)) "$keys"; do
  snapshot "$count" "$work/etcd.db"
  measure etcd "$work/etcd.db" "$etcdutl" snapshot restore "$work/etcd.db" --data-dir
  measure Holdfast "$work/etcd.db" "$root/holdfast" snapshot restore "$work/etcd.db" --data-dir
  rm "$work/etcd.db"
done
