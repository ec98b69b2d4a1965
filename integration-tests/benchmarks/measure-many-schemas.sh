#!/usr/bin/env bash
# Measures what many applications with one Quarkus schema cost a member that has the heap of a 1 GiB container: stored bytes,
# live heap, the time of a checked put, and the rate of unrelated puts beside a member without schemas.
#
#   integration-tests/benchmarks/measure-many-schemas.sh SCHEMA-FILE [APPLICATIONS]
#
# The file is what "holdfast schema get" prints. Needs curl and jcmd.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
schema=$(<"$1") count=${2:-1000}
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-many-schemas.XXXXXX")
members=()
trap 'kill "${members[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT
"$root/holdfast" prepare

# start PORT: sets url
start() {
  local peer="http://127.0.0.1:$(($1 + 1))"
  url="http://127.0.0.1:$1"
  JAVA_OPTS="${JAVA_OPTS:-} -Xmx614m" "$root/holdfast" server --name m --data-dir "$work/$1" --listen-client-urls "$url" \
    --advertise-client-urls "$url" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "m=$peer" >"$work/$1.log" 2>&1 &
  members+=($!)
  curl -sf --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "$url/health"
}

# each PATH DATA: one PUT for each application, whose number replaces NUMBER; prints the median time
each() {
  for ((i = 0; i < count; i++)); do
    printf 'next\nurl = "%s"\nrequest = PUT\ndata-binary = "%s"\nheader = "Content-Type: text/plain"\n' "$url${1//NUMBER/$i}" "${2//NUMBER/$i}"
    printf 'fail\noutput = /dev/null\nwrite-out = "%%{time_total}\\n"\n'
  done | tail -n +2 | curl -sS --fail-early -K - | sort -n | awk '{ all[NR] = $1 } END { printf "%.1f ms\n", 1000 * all[int((NR + 1) / 2)] }'
}

# The bytes of all live objects
heap() { jcmd "${members[1]}" GC.class_histogram | awk '$1 == "Total" { printf "%.1f MB\n", $3 / 1e6 }'; }

start 25940
plain=$url
start 25942
for ((i = 0; i < count; i++)); do
  sed -E "s/\"application\": \"[^\"]*\"/\"application\": \"app$i\"/" <<<"$schema" >"$work/$i.json"
done
port=/api/v1/keys/config/appNUMBER/quarkus.http.port
each "$port" 8080 >/dev/null
echo "a put without schemas: $(each "$port" 8081); live heap: $(heap)"
echo "setting a schema of ${#schema} bytes: $(each '/api/v1/schemas?target=config/appNUMBER/' "@$work/NUMBER.json")"
each "$port" 8082 >/dev/null
echo "a checked put: $(each "$port" 8083); live heap: $(heap)"
"$root/holdfast" bench put --clients 64 --conns 4 --prefix other/ --key-size 9 --key-space 500 --value 42 --windows 5 --seconds 2 \
  --warm-up 10 --name schemas --endpoints "$url" --against-name none --against "$plain"
