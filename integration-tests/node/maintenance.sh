# shellcheck shell=bash disable=SC2154
# The steps of the node drill for ordinary Helm use, and for the backups.

uids() { store get "$1" -l app.kubernetes.io/instance=holdfast -o 'jsonpath={.items[*].metadata.uid}{"\n"}'; }

step_helm_use() {
  local before
  before=$(uids pods; secrets_hash)
  refused 'would remove --encryption-key-file, --archive' helm -n holdfast upgrade holdfast "$CHART" --set image.tag=next
  refused 'would replace the cluster' upgrade --set fullnameOverride=other
  refused 'would change the peer URLs' upgrade --set clusterDomain=other.local
  upgrade --set 'clusterDomain=other.local,confirmChanges={initial-advertise-peer-urls}' --dry-run=server >/dev/null
  refused 'lacks an encryption key' upgrade --set encryption.existingSecret=holdfast-auth
  refused 'no entry for auth.key' upgrade --set auth.key=other
  refused 'keep backups.className=shared' upgrade --set backups.className=other
  refused 'Expanding the volumes' upgrade --set backups.size=1Ti
  upgrade --dry-run >/dev/null
  upgrade --set storage.size=8192Mi
  helm -n holdfast rollback holdfast
  upgrade --force-replace --server-side=false
  await_members
  diff <(echo "$before") <(uids pods; secrets_hash)
}

step_expansion() {
  local before
  before=$(uids pods; member_ids)
  set_value storage '{size: 16Gi}'
  refused 'Expanding the volumes' upgrade
  observed run_block 'Expanding the volumes'
  diff <(echo "$before") <(uids pods; member_ids)
}

has_keys() { diff -q <(secret holdfast-encryption keys) <(store exec "holdfast-$1" -- cat /etc/holdfast/encryption/keys); }

step_key_rotation() {
  local number before
  before=$(member 0 encryption status)
  run_block 'Rotating the encryption key'
  for number in 0 1 2; do await has_keys "$number"; done
  member 0 encryption change-key
  [ "$(member 0 encryption status)" != "$before" ] || fail "the key has not changed: $before"
  applications_get_a_put
}

restore_with_a_wrong_key() {
  local before keys
  before=$(uids pods,pvc)
  keys=$(secret holdfast-encryption keys | base64 -w 0)
  store patch secret holdfast-encryption -p "stringData: {keys: $(openssl rand -base64 32)}"
  refused 'pre-upgrade hooks failed' run_block 'Restoring from the backups'
  store patch secret holdfast-encryption -p "data: {keys: $keys}"
  expect 'values are encrypted with' "$(store logs job/holdfast-verify)"
  diff <(echo "$before") <(uids pods,pvc)
}

# Only the container restarts, because the kubelet would repair the permissions for a new pod.
restart_without_backups() {
  local volume
  volume=$(volume_of holdfast-backups)
  chmod 0 "$volume"
  kill_leader
  await_members
  expect 'cannot use --bootstrap-marker-file' "$(store logs -l app.kubernetes.io/name=holdfast --tail -1)"
  refused 'WRONG backups' member 0 doctor
  chmod 2775 "$volume"
  await logs_say 0 'archiving to .* has recovered'
}

step_unwritable_backups() { observed restart_without_backups; }

move_to_s3() {
  run_block 'Backing up to S3'
  sed -i '/^backups:/d' values.yaml
  block 'Backing up to S3' yaml | sed "s/s3.example/$node_address:9000/" >>values.yaml
  run_block 'Upgrading and changing values'
  await_members
  await logs_say 0 'archiving to s3:.* from revision'
  expect 'backups: the newest in the archive s3:' "$(run_block 'Checking backups and certificates')"
  lose_all_volumes
}

step_s3() { observed move_to_s3; }

# Only the bucket and the saved files are left.
step_new_namespace() {
  local cluster
  cluster=$(cluster_id)
  run_block 'Saving the Secrets'
  await is_archived 0
  kubectl delete namespace holdfast shop
  kubectl create namespace holdfast
  kubectl create -f secrets.yaml
  run_block 'Backing up to S3'
  helm -n holdfast install holdfast "$CHART" -f values.yaml --set replicas=0
  OPTIONS=--chain=$cluster run_block 'Restoring from the backups'
  await_members
  members_have_all_writes
}

# The chart is that of the release, and the image is this build's.
step_released_chart() {
  local before
  start_over holdfast
  mkdir -p released
  git -C "$root" archive 88b57932 k8s/chart monitoring | tar -x -C released
  write_values
  helm -n holdfast install holdfast released/k8s/chart -f released/k8s/chart/values.yaml -f values.yaml --set "image.tag=$version" --wait --timeout 10m
  before=$(member_ids; secrets_hash; volume_of holdfast-backups)
  find_store
  touch acknowledged
  start_writing
  refused 'would remove' helm -n holdfast upgrade holdfast "$CHART" --set image.tag=next
  helm -n holdfast upgrade holdfast "$CHART" --reuse-values --wait --timeout 15m
  upgrade --set backups.existingClaim=holdfast-backups --force-replace --server-side=false
  await_members
  stop_writing
  members_have_all_writes
  diff <(echo "$before") <(member_ids; secrets_hash; volume_of holdfast-backups)
}

apply_rendered() { helm -n holdfast template holdfast "$CHART" -f values.yaml --set "preset=production,backups.className=shared,$1" | store apply -f -; }
has_job_pod() { expect "$2" "$(store get pods -l "$1=holdfast" -o 'jsonpath={.items[*].status.phase}')"; }

restore_from_rendered_manifests() {
  run_block 'Argo CD and rendered manifests'
  apply_rendered replicas=0,restore.verify=true
  await has_job_pod verify Succeeded
  store delete pvc -l app.kubernetes.io/name=holdfast
  apply_rendered replicas=0,restore.enabled=true,restore.options=--to-revision=999999
  await has_job_pod restore Failed
  apply_rendered replicas=0,restore.enabled=true
  await has_job_pod restore Succeeded
  apply_rendered replicas=3
  await_members
  expect '^hello$' "$(member 1 get greeting --print-value-only)"
}
