# Whether a member's figures show what they are for.

# metric NAME [URL]: the value of a metric without labels, as a whole number.
metric() {
  curl -sf "${2:-$H}/metrics" | awk -v name="$1" '$1 == name { printf "%.0f\n", $2 }'
}

# plan_cluster: chooses where three members m1, m2, m3 talk to one another.
plan_cluster() {
  local n
  everybody=''
  for n in 1 2 3; do
    peer[n]=http://127.0.0.1:$(free_port)
    everybody=$everybody${everybody:+,}m$n=${peer[n]}
  done
}

# launch_member N [FLAG...]: one of them; urls, pids and logs keep what `launch` has set.
launch_member() {
  local n=$1
  shift
  launch "m$n" --listen-peer-urls "${peer[n]}" --initial-advertise-peer-urls "${peer[n]}" \
    --initial-cluster "$everybody" "$@"
  urls[n]=$H pids[n]=$pid logs[n]=$log
}

await_member() { # await_member N: until it serves
  H=${urls[$1]} pid=${pids[$1]} log=${logs[$1]}
  await 90 serves_or_ended && serves || { tail -n 20 "$log"; return 1; }
}

# put_many COUNT BYTES: over one connection to $H.
put_many() {
  head -c "$2" /dev/zero | base64 -w 0 >value
  printf '{"key":"YQ==","value":"%s"}' "$(cat value)" >put.json
  curl -sf -o answer -d @put.json "$H/v3/kv/put?[1-$1]"
}

# percent_of_quota: what the usual alert on a full database compares.
percent_of_quota() {
  echo $(($(metric etcd_mvcc_db_total_size_in_bytes) * 100 / $(metric etcd_server_quota_backend_bytes)))
}

quota_alert() {
  local quota=4000000 value i
  start_member h --quota-backend-bytes "$quota"
  value=$(head -c 100000 /dev/zero | tr '\0' x)
  for i in $(seq 32); do ctl put "k$i" -- "$value" >put.log; done
  expect '^8[0-2]$' "$(percent_of_quota)"
  expect '"dbSize":32[0-9]{5}[,}]' "$(ctl endpoint status -w json)"
  expect '^[1-9]' "$(metric etcd_server_health_success)"
  for i in $(seq 33 39); do ctl put "k$i" -- "$value" >put.log; done
  expect '^9[7-9]$' "$(percent_of_quota)"
  ctl put k40 -- "$value" >refused.log 2>&1 || true
  expect 'database space exceeded' "$(cat refused.log)"
  expect 'NOSPACE' "$(curl -s "$H/health")"
  expect '^1$' "$(metric etcd_server_health_failures)"
}
row 'with 80 % of the quota used, the usual alert compares 80 %, and puts are refused at 100 %' quota_alert

sign_in() {
  # At the default cost, hashing a password can take longer than etcdctl waits on a busy machine.
  export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
  start_member h --warning-unary-request-duration 20ms
  ctl user add root:secret
  ctl user grant-role root root
  ctl auth enable
  ctl --user root:secret put a b
  ctl --user root:secret user passwd root --interactive=false <<<'another'
  ctl --user root:another get a
  ! grep -E 'Auth/(Authenticate|User(Add|ChangePassword)) .* took' "$log"
}
row 'signing in with a password is no slow request' sign_in

# greatest_lag FILE: the greatest lag in any of the answers saved.
greatest_lag() {
  awk '$1 == "etcd_server_proposals_committed_total" { committed = $2 }
    $1 == "etcd_server_proposals_applied_total" && committed - $2 > most { most = committed - $2 }
    END { printf "%d\n", most }' "$1"
}

follower_lag() {
  local n follower
  plan_cluster
  for n in 1 2 3; do launch_member "$n"; done
  for n in 1 2 3; do await_member "$n"; done
  for n in 1 2 3; do [ "$(metric etcd_server_is_leader "${urls[n]}")" = 1 ] || follower=$n; done
  kill -STOP "${pids[follower]}"
  H=${urls[follower % 3 + 1]}
  put_many 300 100000
  # Asked while it stands still, it answers as soon as it goes on.
  curl -s "${urls[follower]}/metrics?[1-200]" >pages &
  sleep 0.2
  kill -CONT "${pids[follower]}"
  wait $!
  [ "$(greatest_lag pages)" -gt 10 ] || { echo "the greatest lag seen is $(greatest_lag pages)"; return 1; }
  await 30 in_step "${urls[follower]}"
}
in_step() { curl -sf "$1/metrics" >page && [ "$(greatest_lag page)" = 0 ]; }
row 'a follower that stood still shows how far it lags, until it has caught up' follower_lag

snapshot_loading() {
  plan_cluster
  everybody=m1=${peer[1]}
  launch_member 1 --snapshot-count 100 --snapshot-catchup-entries 10
  await_member 1
  put_many 300 300000
  ctl member add m2 --learner --peer-urls "${peer[2]}"
  everybody=$everybody,m2=${peer[2]}
  launch_member 2 --initial-cluster-state existing
  await 60 loads "${urls[2]}"
  await 60 has_loaded "${urls[2]}"
  await 10 has_sent "${urls[1]}"
  expect '^1$' "$(metric etcd_server_is_learner "${urls[2]}")"
}
loads() { [ "$(metric etcd_server_snapshot_apply_in_progress_total "$1")" = 1 ]; }
has_loaded() { ! loads "$1" && [ "$(metric etcd_debugging_snap_installed_total "$1")" = 1 ]; }
has_sent() { [ "$(metric etcd_network_snapshot_send_success_total "$1")" = 1 ]; }
row 'a new member shows that it is loading a snapshot' snapshot_loading

# tell_version VERSION: whether every member says that the cluster has it.
tell_version() {
  local n
  for n in 1 2 3; do
    expect "\"etcdcluster\":\"$1.0\"" "$(curl -sf "${urls[n]}/version")" || return 1
    expect "^etcd_cluster_version\{cluster_version=\"$1\"" "$(curl -sf "${urls[n]}/metrics")" || return 1
  done
}

upgrade() {
  local n
  plan_cluster
  for n in 1 2 3; do launch_member "$n"; done
  for n in 1 2 3; do await_member "$n"; done
  for n in 1 2 3; do
    tell_version 3.6
    kill "${pids[n]}"
    await 20 ended "${pids[n]}"
    launch_member "$n" --reported-etcd-version 3.7.0
    await_member "$n"
  done
  await 10 tell_version 3.7
}
ended() { ! kill -0 "$1"; }
row 'while members are upgraded one by one, all tell the version that all have' upgrade
