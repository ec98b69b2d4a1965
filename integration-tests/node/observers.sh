# shellcheck shell=bash disable=SC2154
# The clients that run during a step, and the checks after it. They use the Services, and so kube-proxy.

scheme=https

store() { kubectl -n holdfast "$@"; }
member() { store exec "holdfast-$1" -c holdfast -- env HOLDFAST_COMMAND_TIMEOUT=1m holdfast "${@:2}"; }
secret() { store get secret "$1" -o json | jq -j --arg key "$2" '.data[$key] | @base64d'; }
service_address() { kubectl -n "$1" get service "$2" -o 'jsonpath={.spec.clusterIP}'; }
fetch() { curl --silent --show-error --fail --max-time 10 "$@"; }
metrics() { fetch "$(store get pod "holdfast-$1" -o 'jsonpath={.status.podIP}'):2381/metrics"; }

find_store() {
  store_address=$(service_address holdfast holdfast)
  secret holdfast-client ca.crt >store-ca.crt
  password=$(secret holdfast-auth password)
}

call() { # call METHOD JSON [CURL-OPTION...]
  fetch --cacert store-ca.crt --connect-to "::$store_address:" "$scheme://holdfast.holdfast.svc:2379/v3/$1" --data "$2" "${@:3}"
}

keep_writing() {
  local token='' key
  while [ -f writing ]; do
    key=$(printf 'load/%s' "$EPOCHREALTIME" | base64)
    if call kv/put "{\"key\": \"$key\", \"value\": \"$key\"}" -H "Authorization: $token" --max-time 2 >/dev/null; then
      echo "$key $EPOCHREALTIME" >>acknowledged
    else
      token=$(call auth/authenticate "{\"name\": \"root\", \"password\": \"$password\"}" --max-time 3 | jq -r .token) || token=''
    fi
    sleep 0.25
  done
}

# Every request must return the stored greeting; none is retried.
keep_asking() {
  local addresses address
  addresses="$(service_address shop shop) $(service_address shop orders)"
  while [ -f asking ]; do
    for address in $addresses; do printf '%s\n' "$(fetch -H 'Accept: text/plain' "$address:8080/greeting" 2>&1)" >>responses; done
    sleep 0.5
  done
}

start_writing() { touch writing; keep_writing 2>>logs/writer.log & writer=$!; await_writes; }
stop_writing() { rm writing; wait "$writer"; }
has_written() { (($(wc -l <acknowledged) >= $1)); }
await_writes() { await has_written $(($(wc -l <acknowledged) + 10)); }

await_members() {
  store rollout status statefulset/holdfast --timeout 10m
  await store wait --for=condition=Ready pod/holdfast-{0,1,2}
}

pods_return() { # pods_return APPLICATION PATH TEXT
  local address addresses
  addresses=$(kubectl -n shop get pods -l "app=$1" -o 'jsonpath={.items[*].status.podIP}')
  expect '^[0-9.]+( [0-9.]+)+$' "$addresses" || return
  for address in $addresses; do expect "^$3\$" "$(fetch -H 'Accept: text/plain' "$address:8080/$2")" || return; done
}

applications_get_a_put() {
  local application
  echo "ahoy-$EPOCHSECONDS" >greeting
  for application in shop orders; do
    member 0 put "config/$application/greeting" "$(cat greeting)"
    await pods_return "$application" greeting "$(cat greeting)"
  done
}

members_have_all_writes() {
  local number
  for number in 0 1 2; do
    member "$number" get --prefix load/ -w json --endpoints "$scheme://localhost:2379" | jq -r '.kvs[].value' | sort >stored
    expect '^0 lost$' "$(cut -d ' ' -f 1 acknowledged | sort | comm -23 - stored | wc -l) lost"
  done
  expect '^holdfast-0,holdfast-1,holdfast-2$' "$(member 0 member list -w json | jq -r '[.members[].name] | sort | join(",")')"
}

observed() { # observed COMMAND...
  local before asker
  find_store
  touch acknowledged asking
  : >responses
  before=$(wc -l <acknowledged)
  keep_asking &
  asker=$!
  start_writing
  "$@"
  await_members
  await_writes
  stop_writing
  rm asking
  wait "$asker"
  members_have_all_writes
  [ "$(sort -u responses)" = "$(cat greeting)" ] || fail "the applications returned: $(sort responses | uniq -c)"
  applications_get_a_put
  tail -n "+$((before + 1))" acknowledged | awk -v responses="$(wc -l <responses)" '
    NR > 1 && $2 - last > pause { pause = $2 - last }
    { last = $2 }
    END { printf "observed: %d writes, longest pause %.1f s, %d responses of the applications\n", NR, pause, responses }'
}
