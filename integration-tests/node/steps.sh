# shellcheck shell=bash disable=SC2154,SC2034
# The steps of the node drill. Those from "doctor" to "s3" need "guide" and "spring" first, and "new_namespace" needs "s3".
# "released_plain" needs "released_image", and all need "base_images" and "server_image".

steps=(base_images server_image application_images guide spring doctor console helm_use rolling_update killed_leader lost_volume
  expansion key_rotation rollouts restarts restore doctor secrets unwritable_backups s3 new_namespace released_chart own_secrets
  no_values released_image released_plain kustomize kustomize_development)

# The variables of the guide.
export REGISTRY=localhost CHART=$root/target/packages/holdfast-$version.tgz

block() { # block HEADING LANGUAGE: the first such code block under a heading of the guide
  awk -v heading="$1" -v fence="\`\`\`$2" '
    copying && /^```/ { exit }
    copying { print }
    !copying && sub(/^#+ /, "") { inside = $0 == heading }
    inside && $0 == fence { copying = 1 }
    END { exit !copying }' "$root/docs/operate/kubernetes.md"
}

run_block() {
  block "$1" sh >block.sh
  bash -euxo pipefail block.sh
}

upgrade() { helm -n holdfast upgrade holdfast "$CHART" -f values.yaml "$@"; }
write_values() { block 'Production in five commands' yaml | sed "s/registry.example/$REGISTRY/" >values.yaml; }
set_value() { sed -i "/^$1:/d" values.yaml; echo "$1: $2" >>values.yaml; }

refused() { # refused PATTERN COMMAND...
  local output
  if output=$("${@:2}" 2>&1); then fail "this should have failed: ${*:2}"; fi
  expect "$1" "$output"
}

start_over() { # start_over NAMESPACE
  "$root/src/main/packaging/build" chart
  kubectl delete namespace holdfast shop --ignore-not-found
  rm -f acknowledged
  kubectl create namespace "$1"
}

restrict_pods() { kubectl label --warnings-as-errors namespace holdfast pod-security.kubernetes.io/enforce=restricted; }

# The ID belongs to the drill's own PID namespace.
process_of() {
  local container
  container=$(store get pod "holdfast-$1" -o 'jsonpath={.status.containerStatuses[0].containerID}')
  ctr --namespace k8s.io tasks list | awk -v id="${container#*//}" '$1 == id { print $2 }'
}

volume_of() { echo "$work/volumes/$(store get pvc "$1" -o 'jsonpath={.spec.volumeName}')"; }
member_ids() { member 1 member list | cut -d , -f 1,3 | sort; }
secrets_hash() { store get secrets -l app.kubernetes.io/instance=holdfast -o 'jsonpath={.items[*].data}' | sha256sum; }
logs_say() { expect "$2" "$(store logs "holdfast-$1")"; }

expose() {
  kubectl -n shop expose deployment "$1" --port 8080
  kubectl -n shop rollout status "deployment/$1" --timeout 10m
}

# From the moment that the Service exists until the installation ends.
keep_reading_anonymously() {
  await store get service holdfast
  find_store
  while [ -f asking ]; do
    call kv/range '{"key": "YQ=="}' --output /dev/null --write-out '%{http_code}\n' --max-time 1 2>/dev/null || true
    sleep 0.3
  done >statuses
}

step_guide() {
  start_over shop
  expect '^[1-5]$' "$(block 'Production in five commands' sh | grep -c '^[a-z]')"
  cp "$root/k8s/example/shop.yaml" .
  write_values
  touch asking
  keep_reading_anonymously &
  run_block 'Production in five commands'
  rm asking
  wait $!
  expect '^40[013]$' "$(cat statuses)"
  expect '^0$' "$(grep -c 200 statuses)"
  restrict_pods
  expose shop
  await pods_return shop greeting ahoy
}

step_spring() {
  member 0 application create orders --framework spring --profiles default --service-account default=shop/orders
  sed 's/shop/orders/g' shop.yaml | kubectl -n shop apply -f -
  expose orders
  applications_get_a_put
  kubectl -n shop create token orders --audience holdfast >token
  find_store
  call kv/range "{\"key\": \"$(printf config/orders/greeting | base64)\"}" -H "Authorization: Bearer $(cat token)"
  refused 403 call kv/range "{\"key\": \"$(printf config/shop/greeting | base64)\"}" -H "Authorization: Bearer $(cat token)"
}

step_doctor() {
  local number
  for number in 0 1 2; do
    member "$number" doctor 2>&1 | tee findings
    expect 'member: running and ready' "$(cat findings)"
    expect 'backups: the newest in the archive .* is [0-9]+ (s|min) old' "$(cat findings)"
    expect 'for peers expires on .*, in 819 days' "$(cat findings)"
    expect '^0$' "$(grep -cE '^(note|WRONG)' findings)"
    expect "^$((1 << 30))\$" "$(store exec "holdfast-$number" -- sh -c 'cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes')"
  done
  expect '^0$' "$(member 1 debug --output "/tmp/debug-$EPOCHSECONDS.zip" 2>&1 | grep -c 'without metrics')"
  grep -q config/shop/greeting volumes/*/audit.log
  expect '^$' "$(grep -rlF "$(cat greeting)" volumes)"
}

# Sets the variables for the command line outside the cluster.
forward_port() {
  block 'The console and the command line' sh >block.sh
  # shellcheck source=/dev/null
  . ./block.sh
  await fetch --cacert ca.crt https://localhost:2379/health
}

step_console() {
  forward_port
  expect '<title>Holdfast' "$(fetch --location --cacert ca.crt https://localhost:2379/console)"
  expect "$(cat greeting)" "$("$root/holdfast" get config/shop/greeting)"
  fetch --cacert ca.crt --user "root:$HOLDFAST_PASSWORD" https://localhost:2379/api/v1/members |
    jq -e '[.members[] | select(.backup.newestAt and [.certificates[].use] == ["clients", "peers", "peers CA"])] | length == 3'
}

step_rolling_update() {
  local before
  before=$(member_ids; secrets_hash)
  set_value podAnnotations "{update: at-$EPOCHSECONDS}"
  observed run_block 'Upgrading and changing values'
  diff <(echo "$before") <(member_ids; secrets_hash)
}

kill_leader() {
  local number restarts field='jsonpath={.status.containerStatuses[0].restartCount}'
  for number in 0 1 2; do
    if grep -q '^etcd_server_is_leader 1' <<<"$(metrics "$number")"; then
      restarts=$(store get pod "holdfast-$number" -o "$field")
      kill -KILL "$(process_of "$number")"
      store wait "--for=$field=$((restarts + 1))" "pod/holdfast-$number" --timeout 5m
      return
    fi
  done
  fail "no member is the leader"
}

step_killed_leader() { observed kill_leader; }

step_lost_volume() {
  local before
  before=$(member_ids)
  observed run_block 'Replacing a lost volume'
  expect '^ holdfast-0$' "$(comm -13 <(echo "$before") <(member_ids) | cut -d , -f 2 | paste -s)"
}

roll_out() { # roll_out APPLICATION PROPERTY=VALUE
  local draft=$1-$EPOCHSECONDS
  "$root/holdfast" draft create "$draft" --application "$1" --set "$2" &&
    timeout 15m "$root/holdfast" rollout start "$draft" --stages 1,100% --bake 5s --restart --restart-with 'kubectl -n shop delete pod'
}

good_and_bad_value() { # good_and_bad_value APPLICATION PROPERTY GOOD-VALUE BAD-SETTING
  roll_out "$1" "$2=$3"
  kubectl -n shop rollout status "deployment/$1" --timeout 10m
  refused 'rolled back.*failed to start' roll_out "$1" "$4"
  kubectl -n shop rollout status "deployment/$1" --timeout 10m
  expect "^$3\$" "$("$root/holdfast" get "config/$1/$2" --print-value-only)"
}

roll_out_to_both() {
  local number=$((EPOCHSECONDS % 10000 + 2))
  good_and_bad_value orders workers "$number" workers=0
  await pods_return orders workers "$number"
  # The schema would refuse a value of the wrong type before any restart.
  good_and_bad_value shop quarkus.http.limits.max-body-size "${number}K" quarkus.http.ssl.certificate.key-store-file=/missing.p12
}

step_rollouts() {
  forward_port
  observed roll_out_to_both
}

restart_counts() { kubectl -n shop get pods -l "app=$1" -o json | jq -r '[.items[].status.containerStatuses[0].restartCount] | sort | join(" ")'; }
has_restart_counts() { expect "^$2\$" "$(restart_counts "$1")"; }

# The command that starts the rollout returns at once, and the one that waits only reads.
roll_out_by_exits() { # roll_out_by_exits APPLICATION PROPERTY=VALUE
  local draft=$1-$EPOCHSECONDS
  "$root/holdfast" draft create "$draft" --application "$1" --set "$2" &&
    "$root/holdfast" rollout start "$draft" --stages 1,100% --bake 5s --restart &&
    timeout 15m "$root/holdfast" rollout status "$draft" --wait
}

restart_both() {
  local application number=$((EPOCHSECONDS % 10000 + 2))
  for application in shop orders; do
    roll_out_by_exits "$application" "workers=$number"
    pods_return "$application" workers "$number"
    await has_restart_counts "$application" '1 1 1'
    refused 'rolled back.*failed to start' roll_out_by_exits "$application" workers=0
    pods_return "$application" workers "$number"
    await has_restart_counts "$application" '1 1 3'
  done
}

step_restarts() {
  local application
  cat >shop.patch <<'END'
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: shop
          env:
            - {name: HOLDFAST_CONFIG_RESTART, value: exit}
            - {name: HOLDFAST_CONFIG_RESTART_DRAIN, value: 12s}
          readinessProbe: {httpGet: {path: /q/health/ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3}
END
  sed 's/shop/orders/; s:/q/health/ready:/actuator/health/readiness:' shop.patch >orders.patch
  for application in shop orders; do
    # New pods have no restarts to count.
    kubectl -n shop scale "deployment/$application" --replicas 0
    await has_restart_counts "$application" ''
    kubectl -n shop patch "deployment/$application" --patch-file "$application.patch"
    kubectl -n shop rollout status "deployment/$application" --timeout 10m
    await has_restart_counts "$application" '0 0 0'
  done
  forward_port
  observed restart_both
}

is_archived() { expect '^holdfast_archive_pending_bytes 0(\.0)?$' "$(metrics "$1")"; }

# The archive lags by up to --archive-interval, so the writer pauses for that long before the disks fail.
lose_all_volumes() {
  local number processes=()
  stop_writing
  for number in 0 1 2; do
    await is_archived "$number"
    processes+=("$(process_of "$number")")
  done
  kill -STOP "${processes[@]}"
  for number in 0 1 2; do find "$(volume_of "data-holdfast-$number")" -mindepth 1 -delete; done
  kill -KILL "${processes[@]}"
  await logs_say 0 'has run before'
  run_block 'Verifying the backups'
  run_block 'Restoring from the backups'
  start_writing
}

cluster_id() { printf %x "$(member 0 endpoint status --endpoints https://localhost:2379 -w json | sed -nE 's/.*"cluster_?[iI]d": ?"?([0-9]+).*/\1/p')"; }

step_restore() {
  local before
  before=$(cluster_id)
  restore_with_a_wrong_key
  observed lose_all_volumes
  [ "$(cluster_id)" != "$before" ] || fail "the restored cluster has the old ID, $before"
  OLD=$before run_block 'Deleting the backups of an earlier cluster'
  run_block 'Verifying the backups'
}

serves_certificate() {
  expect "$(secret holdfast-client tls.crt | openssl x509 -noout -serial)" \
    "$(openssl s_client -connect "$store_address:2379" </dev/null | openssl x509 -noout -serial)"
}

renew_and_reinstall() {
  local before
  set_value tls "{client: {extraDnsNames: [at-$EPOCHSECONDS.example]}}"
  expect 'WARNING: the certificate lacks the name' "$(upgrade --dry-run=server --hide-secret)"
  run_block 'Renewing the certificates'
  await serves_certificate
  before=$(member_ids; secrets_hash)
  store get secret holdfast-encryption -o yaml >encryption.yaml
  store delete secret holdfast-encryption
  refused 'holdfast-encryption is missing' upgrade
  helm -n holdfast uninstall holdfast --wait
  await store wait --for=delete pod/holdfast-{0,1,2}
  refused 'holdfast-encryption is missing' helm -n holdfast install holdfast "$CHART" -f values.yaml
  store create -f encryption.yaml
  helm -n holdfast install holdfast "$CHART" -f values.yaml --wait
  # The Service has a new address.
  stop_writing
  find_store
  start_writing
  diff <(echo "$before") <(member_ids; secrets_hash)
}

step_secrets() { observed renew_and_reinstall; }

pod_ids() { store get pod holdfast-{0,1,2} --no-headers -o custom-columns=:.metadata.uid; }
all_pods_are_new() { [ "$(pod_ids | grep -cvxF "$1")" = 3 ]; }

# kubectl's own wait can miss a deletion, and then never ends, because the new pod has the same name.
replace_pods() {
  local old
  old=$(pod_ids)
  store delete pod holdfast-{0,1,2} --wait=false
  await all_pods_are_new "$old"
}

survives_new_pods() { # survives_new_pods [OPTION...]
  await_members
  member 1 put greeting hello "$@"
  replace_pods
  await_members
  expect '^hello$' "$(member 1 get greeting --print-value-only "$@")"
  member 1 doctor
}

# With the development preset, and then with the production preset, from manifests that Helm has only rendered.
step_own_secrets() {
  local side
  start_over holdfast
  restrict_pods
  kubectl label node node --overwrite disk=fast topology.kubernetes.io/zone=a
  kubectl create priorityclass high --dry-run=client -o yaml | kubectl apply -f -
  for side in client peer; do
    rm -rf "$side"
    "$root/holdfast" cert --directory "$side" --member member --host=holdfast-{0,1,2}.holdfast-peers.holdfast.svc.cluster.local
    store create secret generic "$side" --from-file "tls.crt=$side/member.pem,tls.key=$side/member.key,ca.crt=$side/ca.pem"
  done
  store create secret generic root --from-literal password=for-this-trial
  store create secret generic keys --from-literal "keys=$("$root/holdfast" encryption new-key)"
  cp "$here/values.yaml" .
  helm -n holdfast install holdfast "$CHART" -f values.yaml --timeout 10m
  refused 'may not write greeting' member 1 put greeting forged
  survives_new_pods --user root:for-this-trial
  refused 'add or remove the production preset' upgrade --set preset=production,backups.className=shared
  refused 'replicas alone does not' upgrade --set replicas=1,membership.automatic=false

  helm -n holdfast uninstall holdfast
  store delete pvc --all
  apply_rendered replicas=3
  survives_new_pods
  restore_from_rendered_manifests
}
