# shellcheck shell=bash disable=SC2154,SC2034
# The steps of the node drill for a cluster without a preset: a new one is secured, and a released one keeps its clients.

status_of() { # status_of URL [CURL-OPTION...]
  curl --silent --max-time 10 --output /dev/null --write-out '%{http_code}' --connect-to "::$store_address:" "$@" || true
}

is_secured() {
  local url=holdfast.holdfast.svc:2379/api/v1/members
  await_members
  find_store
  await fetch --cacert store-ca.crt --connect-to "::$store_address:" --user "root:$password" "https://$url"
  expect '^401$' "$(status_of "https://$url" --cacert store-ca.crt)"
  expect '^000$' "$(status_of "http://$url")"
  expect '^3$' "$(member 0 member list | grep -c 'https://.*:2380, https://')"
  expect '^hello$' "$(member 1 get greeting --print-value-only)"
}

step_no_values() {
  local before reader
  start_over holdfast
  restrict_pods
  # The chart's default image.
  ctr --namespace k8s.io images tag --force {localhost,docker.io/library}"/holdfast:$version"
  touch asking
  keep_reading_anonymously &
  reader=$!
  helm -n holdfast install holdfast "$CHART" --wait --timeout 10m | tee notes
  sed -n '/^Connect from/,/^$/s/^  //p' notes >block.sh
  # shellcheck source=/dev/null
  . ./block.sh
  await fetch --cacert ca.crt https://localhost:2379/health
  "$root/holdfast" put greeting hello --command-timeout 1m
  is_secured
  rm asking
  wait "$reader"
  expect '^40[013]$' "$(cat statuses)"
  expect '^0$' "$(grep -c 200 statuses)"
  echo "observed: $(grep -c ^40 statuses) anonymous reads were refused, and none succeeded"

  before=$(member_ids; secrets_hash)
  refused 'would remove --cert-file' helm -n holdfast upgrade holdfast "$CHART" --set preset=development
  helm -n holdfast uninstall holdfast --wait
  await store wait --for=delete pod/holdfast-{0,1,2}
  helm -n holdfast install holdfast "$CHART" --wait --timeout 10m
  is_secured
  diff <(echo "$before") <(member_ids; secrets_hash)
}

service_names() { echo {holdfast,holdfast-peers}{,.holdfast,.holdfast.svc,.holdfast.svc.cluster.local}; }

# Only a refusal counts: a connection to a pod that is stopping can fail.
keep_asking_by_name() {
  local name
  while [ -f asking ]; do
    for name in $(service_names); do echo "$(status_of "http://$name:2379/api/v1/members") $name"; done
    sleep 2
  done >statuses
}

has_watched() { expect "^$1\$" "$(store logs watcher)"; }

serves_plain_clients() { # serves_plain_clients VALUE
  local name
  await_members
  for name in $(service_names); do expect '^200$' "$(status_of "http://$name:2379/api/v1/members")"; done
  store exec watcher -- holdfast put greeting "$1" --endpoints http://holdfast:2379 --command-timeout 1m
  await has_watched "$1"
}

# The chart and the image are those of the release. The chart is upgraded first, and then the image.
step_released_plain() {
  local before asker scheme=http password=''
  start_over holdfast
  helm -n holdfast install holdfast "$(cat released-tree)/k8s/chart" --set image.repository=localhost/holdfast,image.tag=released --wait --timeout 10m
  await_members
  before=$(member_ids)
  store_address=$(service_address holdfast holdfast)
  touch store-ca.crt
  store run watcher --image localhost/holdfast:released --restart Never --overrides '{"spec": {"enableServiceLinks": false}}' \
    --command -- holdfast watch greeting --rev 1 --endpoints http://holdfast.holdfast.svc:2379 --command-timeout 1m
  store wait --for=condition=Ready pod/watcher --timeout 5m
  serves_plain_clients released
  touch acknowledged asking
  keep_asking_by_name &
  asker=$!
  start_writing

  helm -n holdfast upgrade holdfast "$CHART" --wait --timeout 15m
  serves_plain_clients new-chart
  helm -n holdfast upgrade holdfast "$CHART" --reset-values --set image.repository=localhost/holdfast --wait --timeout 15m
  serves_plain_clients new-image
  expect '^421$' "$(status_of http://page.example:2379/api/v1/members)"

  await_writes
  stop_writing
  rm asking
  wait "$asker"
  members_have_all_writes
  expect '^0$' "$(grep -c '^4' statuses)"
  expect '^$' "$(store get secrets -l app.kubernetes.io/instance=holdfast -o name)"
  diff <(echo "$before") <(member_ids)
  echo "observed: $(wc -l <acknowledged) writes, $(grep -c ^200 statuses) of $(wc -l <statuses) requests by name succeeded"
}

apply_overlay() { # apply_overlay DIRECTORY
  rm -rf overlay
  cp -rL "$root/k8s" overlay
  echo "{resources: [$1], images: [{name: holdfast, newName: $REGISTRY/holdfast, newTag: $version}]}" >overlay/kustomization.yaml
  store apply --warnings-as-errors -k overlay
}

step_kustomize() {
  start_over holdfast
  restrict_pods
  rm -rf client peer
  block Kustomize sh | grep -v 'apply -k' >block.sh
  PATH=$root:$PATH bash -euxo pipefail block.sh
  apply_overlay base
  survives_new_pods
  is_secured
}

step_kustomize_development() {
  local name
  start_over holdfast
  restrict_pods
  apply_overlay development
  await_members
  member 0 put greeting hello
  store_address=$(service_address holdfast holdfast)
  for name in $(service_names); do expect '^200$' "$(status_of "http://$name:2379/api/v1/members")"; done
}
