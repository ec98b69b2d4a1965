# shellcheck shell=bash disable=SC2034,SC2154
# The secured rows of compare-with-etcd.sh, which sources this file: mutual TLS (P-256) for clients and peers, authentication
# enabled, and a user with a role, named by its certificate. Each store runs alone. The titles for --only end in the store,
# which is holdfast, etcd or before:
#
#   secured light load, STORE

certificates=$work/certificates
member_tls=(--cert-file "$certificates/member.pem" --key-file "$certificates/member.key"
  --trusted-ca-file "$certificates/ca.pem" --client-cert-auth
  --peer-cert-file "$certificates/member.pem" --peer-key-file "$certificates/member.key"
  --peer-trusted-ca-file "$certificates/ca.pem" --peer-client-cert-auth)
as_root=(--cacert "$certificates/ca.pem" --cert "$certificates/root.pem" --key "$certificates/root.key")
as_user=(--cacert "$certificates/ca.pem" --cert "$certificates/writer.pem" --key "$certificates/writer.key")
declare -A samples=()
measures=()

# select_stores TITLE: sets stores to those that --only selects for this row, and fails if there are none
select_stores() {
  local store
  stores=()
  for store in holdfast etcd ${before:+before}; do
    [[ ! "secured $1, $store" =~ $only ]] || stores+=("$store")
  done
  [ "${#stores[@]}" != 0 ]
}

# record STORE MEASURE VALUE: a measure that is recorded several times is reported as the median
record() {
  [[ $(printf '<%s>' "${measures[@]}") == *"<$2>"* ]] || measures+=("$2")
  samples[$1 $2]+=" $3"
  echo "  $1: $2: $3" >&2
}

# report: prints a row for each measure that was recorded since the last call
report() {
  local measure store
  local -a medians
  heading "| secured; lower is better | Holdfast | etcd | times etcd |${before:+ the build before | times etcd | Holdfast, times the build before |}"
  for measure in "${measures[@]}"; do
    medians=()
    for store in holdfast etcd before; do medians+=("$(median <<<"${samples[$store $measure]:-0}")"); done
    awk -v measure="$measure" -v ours="${medians[0]}" -v etcd="${medians[1]}" -v former="${medians[2]}" -v before="${before:+yes}" '
      function figure(x) { return x ? sprintf(x < 30 ? "%.2f" : "%.0f", x) : "-" }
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
  local scheme=https addresses=endpoints_$1 processes=pids_$1
  start_members "$@" "${member_tls[@]}"
  await_write "$3" "$work/$1-$2-0.log"
  first_write=$(now_millis)
  endpoints=https://${!addresses//,/,https://} pids=${!processes}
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

# 20 puts and 200 gets a second, from 20 s after the first write
secured_light_load() {
  local store client_store
  select_stores "light load" || return 0
  for store in "${stores[@]}"; do
    echo "measuring: secured light load, $store" >&2
    start_secured etcd 1 24900
    client_store=$endpoints
    start_secured "$store" 3 24500
    # The client takes another 12 s to start and warm up.
    sleep_until $((first_write + 8000))
    client_options=-XX:TieredStopAtLevel=1 bench light --json --seconds "$light_seconds" --key-space 100 --fill --conns 3 \
      --endpoints "$endpoints" --pids "$pids" "${as_user[@]}" --warm-client-on "$client_store" >"$work/rows.json"
    check_rows "$store"
    record "$store" "light load: put p50, ms" "$(field p50Millis)"
    record "$store" "light load: put p99, ms" "$(field p99Millis)"
    record "$store" "light load: get p50, ms" "$(field p50Millis 2)"
    record "$store" "light load: get p99, ms" "$(field p99Millis 2)"
    record "$store" "light load: CPU of three members, % of a core" "$(light_cpu)"
    sleep "$idle"
    record "$store" "RSS of a member $idle s after the light load, MB" "$(resident "$pids" | median)"
    stop_all KILL
    remove_data
  done
  report
}

# check_rows STORE: warns of what makes the figures in $work/rows.json doubtful
check_rows() {
  ! grep -q '"failures":[1-9]' "$work/rows.json" || echo "warning: requests to $1 failed: $(cat "$work/rows.json")" >&2
  ! grep -q '"discarded":[1-9]' "$work/rows.json" || echo "warning: other processes used a tenth of a core beside $1" >&2
}

secured_rows() {
  select_stores "light load" || return 0
  require etcdctl
  HOLDFAST_OPTS='' "$root/holdfast" cert --directory "$certificates" --member member --client root --client writer >/dev/null
  secured_light_load
}
