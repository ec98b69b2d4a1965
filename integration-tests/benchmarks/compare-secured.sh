# shellcheck shell=bash disable=SC2034,SC2154
# The secured rows of compare-with-etcd.sh, which sources this file: mutual TLS (P-256) for clients and peers, authentication
# enabled, and a user with a role, named by its certificate. Each store runs alone. The titles for --only end in the store,
# which is holdfast, etcd or before:
#
#   secured light load, STORE     secured read of 40 MB, STORE     secured saturation, STORE
#   secured change, STORE         secured start, STORE             secured light load from Python, STORE

certificates=$work/certificates
venv=$root/integration-tests/benchmarks/target/venv
member_tls=(--cert-file "$certificates/member.pem" --key-file "$certificates/member.key"
  --trusted-ca-file "$certificates/ca.pem" --client-cert-auth
  --peer-cert-file "$certificates/member.pem" --peer-key-file "$certificates/member.key"
  --peer-trusted-ca-file "$certificates/ca.pem" --peer-client-cert-auth)
as_root=(--cacert "$certificates/ca.pem" --cert "$certificates/root.pem" --key "$certificates/root.key")
# Relative to $work, where the load generator runs.
as_user=(--cacert certificates/ca.pem --cert certificates/writer.pem --key certificates/writer.key --dial-timeout 20s --command-timeout 20s)
declare -A samples=() start_millis=()
measures=()

# select_stores TITLE: sets stores to those that --only selects for this row, once for each round, and fails if there are none.
# Every second round is reversed, because the client gets warmer with each turn.
select_stores() {
  local store round
  local -a orders=("holdfast etcd ${before:+before}" "${before:+before} etcd holdfast")
  stores=()
  for ((round = 0; round < rounds; round++)); do
    for store in ${orders[round % 2]}; do
      [[ ! "secured $1, $store" =~ $only ]] || stores+=("$store")
    done
  done
  [ "${#stores[@]}" != 0 ]
}

# record STORE MEASURE VALUE: a measure that is recorded several times is reported as the median
record() {
  [[ $(printf '<%s>' "${measures[@]}") == *"<$2>"* ]] || measures+=("$2")
  samples[$1 $2]+=" $3"
  echo "  $1: $2: $3" >&2
}

# report [HEADING]: prints a row for each measure that was recorded since the last call
report() {
  local measure store
  local -a medians
  heading "| ${1:-secured; lower is better} | Holdfast | etcd | times etcd |${before:+ the build before | times etcd | Holdfast, times the build before |}"
  for measure in "${measures[@]}"; do
    medians=()
    for store in holdfast etcd before; do medians+=("${samples[$store $measure]:+$(median <<<"${samples[$store $measure]}")}"); done
    awk -v measure="$measure" -v ours="${medians[0]}" -v etcd="${medians[1]}" -v former="${medians[2]}" -v before="${before:+yes}" '
      function figure(x) { return x != "" ? sprintf(x < 30 ? "%.2f" : "%.0f", x) : "-" }
      function ratio(x, y) { return x && y ? sprintf("%.2f", x / y) : "-" }
      BEGIN {
        printf "| %s | %s | %s | **%s** |", measure, figure(ours), figure(etcd), ratio(ours, etcd)
        if (before) printf " %s | %s | %s |", figure(former), ratio(former, etcd), ratio(ours, former)
        print ""
      }'
  done
  measures=()
}

# await_write PORT LOG: until the member has committed a put. Starts no client before the port is open, because polling with
# TLS would take a core from the members.
await_write() {
  local end=$((SECONDS + 90))
  until { : <>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null &&
    etcdctl --endpoints "https://127.0.0.1:$1" "${as_root[@]}" --dial-timeout 20s --command-timeout 20s put first write >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$end" ]; then
      echo "the member on port $1 accepts no write after 90 s; its log:" >&2
      tail -20 "$2" >&2
      exit 1
    fi
    sleep 0.05
  done
}

# start_with_tls STORE SIZE FIRST_PORT: returns after the first write. Sets endpoints, pids, and first_write to its time in ms.
start_with_tls() {
  local scheme=https addresses=endpoints_$1 processes=pids_$1 began
  began=$(now_millis)
  start_members "$@" "${member_tls[@]}"
  await_write "$3" "$work/$1-$2-0.log"
  first_write=$(now_millis)
  [ "$2" != 3 ] || start_millis[$1]+=" $((first_write - began))"
  endpoints=https://${!addresses//,/,https://} pids=${!processes}
}

discard_members() {
  stop_all KILL
  remove_data
}

administer() { etcdctl --endpoints "${endpoints%%,*}" "${as_root[@]}" --command-timeout 20s "$@" >/dev/null; }

# start_secured STORE SIZE FIRST_PORT: the same, and enables authentication. The leader is the first of the endpoints, so
# that the figures of a single client do not depend on who won the election.
start_secured() {
  local i
  start_with_tls "$@"
  for ((i = 1; i < $2; i++)); do await_write $(($3 + i)) "$work/$1-$2-$i.log"; done
  endpoints=$(etcdctl --endpoints "$endpoints" "${as_root[@]}" endpoint status | sort -t, -k5,5r | cut -d, -f1 | paste -sd,)
  administer user add root --no-password
  administer role add root
  administer user grant-role root root
  administer role add writer
  administer role grant-permission writer readwrite bench/ --prefix
  administer user add writer --no-password
  administer user grant-role writer writer
  administer auth enable
}

# sleep_until MILLIS
sleep_until() {
  local left=$(($1 - $(now_millis)))
  [ "$left" -le 0 ] || sleep "$(calculate "$left / 1000")"
}

# check_rows STORE: warns of what makes the figures in $work/rows.json doubtful
check_rows() {
  ! grep -q '"failures":[1-9]' "$work/rows.json" || echo "warning: requests to $1 failed: $(cat "$work/rows.json")" >&2
  ! grep -q '"discarded":[1-9]' "$work/rows.json" || echo "warning: other processes used a tenth of a core beside $1" >&2
}

# record_latencies STORE TITLE: of the puts and gets in $work/rows.json
record_latencies() {
  record "$1" "$2: put p50, ms" "$(field p50Millis)"
  record "$1" "$2: put p99, ms" "$(field p99Millis)"
  record "$1" "$2: get p50, ms" "$(field p50Millis 2)"
  record "$1" "$2: get p99, ms" "$(field p99Millis 2)"
}

# 20 puts and 200 gets a second, from 20 s after the first write. Meanwhile the client warms up on another etcd.
secured_light_load() {
  local store client_store
  local -a load=(light --json --key-space 100 --fill --conns 3 "${as_user[@]}")
  for store in "${stores[@]}"; do
    start_secured etcd 1 24900
    client_store=$endpoints
    start_secured "$store" 3 24500
    # C2 would take a core from the members, and the messages are too small for the speed of AES to matter.
    start_client -XX:TieredStopAtLevel=1
    warm_bench "${load[@]}" --endpoints "$client_store" --rate 1000 --seconds 10 >/dev/null
    sleep_until $((first_write + 20000))
    record "$store" "idle RSS of a member before the light load, MB" "$(resident "$pids" | median)"
    warm_bench "${load[@]}" --endpoints "$endpoints" --pids "$pids" --seconds "$light_seconds" >"$work/rows.json"
    stop_client
    check_rows "$store"
    record_latencies "$store" "light load"
    record "$store" "light load: CPU of three members, % of a core" "$(light_cpu)"
    sleep "$idle"
    record "$store" "RSS of a member $idle s after the light load, MB" "$(resident "$pids" | median)"
    discard_members
  done
}

# install_python_client: the virtual environment is kept for later runs
install_python_client() {
  require python3
  [ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
  "$venv/bin/pip" install --quiet --disable-pip-version-check -r "$root/integration-tests/benchmarks/python/requirements.txt" >&2
  mkdir "$work/stubs"
  "$venv/bin/python" -m grpc_tools.protoc -I "$root/driver/api/src/main/proto" --python_out="$work/stubs" --grpc_python_out="$work/stubs" \
    etcdserverpb/kv.proto etcdserverpb/header.proto mvccpb/kv.proto
}

# The same rates, one request at a time, with the keys of an application, for which Holdfast keeps a history. The members are new,
# so that the other client has not warmed them.
secured_python_load() {
  local store
  install_python_client
  for store in "${stores[@]}"; do
    start_secured "$store" 3 24500
    administer role grant-permission writer readwrite config/shop/ --prefix
    sleep_until $((first_write + 20000))
    PYTHONPATH=$work/stubs "$venv/bin/python" "$root/integration-tests/benchmarks/python/light_load.py" --endpoints "$endpoints" --seconds "$light_seconds" \
      --cacert "$certificates/ca.pem" --cert "$certificates/writer.pem" --key "$certificates/writer.key" >"$work/rows.json"
    record_latencies "$store" "light load from Python"
    discard_members
  done
}

# The first read of one member, three times. The member is restarted before each, so that no earlier request has warmed its TLS.
secured_read() {
  local store i began bytes
  head -c 750000 /dev/urandom | base64 -w 0 >"$work/megabyte"
  for store in "${stores[@]}"; do
    start_secured "$store" 1 24100
    for ((i = 0; i < 40; i++)); do administer put "bench/$i" <"$work/megabyte"; done
    for ((i = 0; i < 3; i++)); do
      stop_all
      start_with_tls "$store" 1 24100
      began=$(now_millis)
      bytes=$(cd "$work" && etcdctl --endpoints "$endpoints" "${as_user[@]}" get bench/ --prefix --print-value-only | wc -c)
      record "$store" "read 40 MB from one new member, ms" $(($(now_millis) - began))
      [ "$bytes" = 40000040 ] || { echo "$store returned $bytes bytes instead of 40 MB" >&2; exit 1; }
    done
    discard_members
  done
}

# Title, requests, and arguments of bench. Each takes etcd about as long as the others.
saturating_loads=(
  "puts by 1 client:5000:put --clients 1 --conns 3"
  "puts by 64 clients:25000:put --clients 64 --conns 9"
  "puts by 1,000 clients:35000:put --clients 1000 --conns 18"
  "gets by 64 clients:50000:get --clients 64 --conns 9"
  "ranges of 1,000 keys by 16 clients:2000:range --clients 16 --conns 9"
)

# The same requests for each store, as soon as its members run, from one client that has run all these loads on another etcd.
secured_saturation() {
  local store load title requests arguments elapsed total
  # Gets and ranges first write every key, which is not timed: few keys keep that short.
  local -a options=(--key-space 2000 "${as_user[@]}")
  start_secured etcd 1 24900
  start_client ''
  for load in "${saturating_loads[@]}"; do warm_bench "${load##*:}" --endpoints "$endpoints" "${options[@]}" --seconds 5 >/dev/null; done
  discard_members
  for store in "${stores[@]}"; do
    start_secured "$store" 3 24500
    total=0
    for load in "${saturating_loads[@]}"; do
      IFS=: read -r title requests arguments <<<"$load"
      requests=$((requests * work_percent / 100))
      warm_bench "$arguments" --json --endpoints "$endpoints" --pids "$pids" "${options[@]}" --total "$requests" >"$work/rows.json"
      check_rows "$store"
      elapsed=$(calculate "$requests / $(field perSecond)")
      total=$(calculate "$total + $elapsed")
      record "$store" "saturation: $requests $title, s" "$elapsed"
    done
    record "$store" "saturation: all five loads, s" "$total"
    echo "  $store finished $((($(now_millis) - first_write) / 1000)) s after its first write" >&2
    discard_members
  done
  stop_client
}

# From a put to the changed field in the last of 100 instances. They run this build's library, whatever the store.
secured_change() {
  local store url built=$root/integration-tests/benchmarks/target
  printf 'handlers=java.util.logging.ConsoleHandler\n.level=WARNING\n' >"$work/logging.properties"
  for store in "${stores[@]}"; do
    start_secured "$store" 3 24500
    administer role grant-permission writer readwrite config/ --prefix
    url="etcd://${endpoints//https:\/\//}?tls=verify-full&rootcert=certificates/ca.pem&cert=certificates/writer.pem&key=certificates/writer.key"
    url+="&connectTimeout=20s&requestTimeout=30s"
    (cd "$work" && "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xmn256m \
      -Djava.util.logging.config.file=logging.properties -cp "$built/classes:$built/lib/*" \
      io.holdfast.benchmarks.FleetMeasurement "$url" 100) >"$work/rows.json"
    echo "  $store: $(field changes) changes" >&2
    record "$store" "from a put to the changed field in all of 100 instances, p50, ms" "$(field p50Millis)"
    record "$store" "from a put to the changed field in all of 100 instances, p90, ms" "$(field p90Millis)"
    discard_members
  done
}

# The starts of three members in the other rows count too.
secured_start() {
  local store round millis
  for ((round = 1; round <= starts; round++)); do
    for store in "${stores[@]}"; do
      [ "$(wc -w <<<"${start_millis[$store]:-}")" -lt "$round" ] || continue
      start_with_tls "$store" 3 24500
      discard_members
    done
  done
  for store in "${stores[@]}"; do
    for millis in ${start_millis[$store]}; do
      record "$store" "from starting three members to the first write, s" "$(calculate "$millis / 1000")"
    done
  done
}

create_certificates() {
  [ -d "$certificates" ] ||
    HOLDFAST_OPTS='' "$root/holdfast" cert --directory "$certificates" --member member --client root --client writer >/dev/null
}

# secured_row TITLE FUNCTION
secured_row() {
  local began=$SECONDS
  select_stores "$1" || return 0
  require etcdctl
  create_certificates
  echo "measuring: secured $1" >&2
  "$2"
  echo "  that took $((SECONDS - began)) s" >&2
  report
}

# build_instances: for "secured change", before anything is timed
build_instances() {
  select_stores change || return 0
  [ "${HOLDFAST_BUILD:-}" = never ] ||
    (cd "$root" && ./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am >&2)
  [ -f "$root/integration-tests/benchmarks/target/classes/io/holdfast/benchmarks/FleetMeasurement.class" ] || {
    echo "the benchmarks module is not built: unset HOLDFAST_BUILD, or build with -Pbenchmarks" >&2
    exit 1
  }
}

secured_rows() {
  secured_row "light load" secured_light_load
  secured_row "light load from Python" secured_python_load
  secured_row "read of 40 MB" secured_read
  secured_row saturation secured_saturation
  secured_row change secured_change
  secured_row start secured_start
}
