# shellcheck shell=bash disable=SC2154
# A Kubernetes cluster of one node. All of it runs in the drill's namespaces, which have no route out.

node_address=10.76.0.1 pod_range=10.77.0.0/24 service_range=10.78.0.0/24

isolate() {
  local directory setting
  for directory in /run /var/log /var/lib /dev/shm; do mount -t tmpfs none "$directory"; done
  # The kubelet would set these for the whole machine. It finds its values in plain files instead.
  for directory in /proc/sys/kernel /proc/sys/vm /sys/module; do mount --bind -o ro "$directory" "$directory"; done
  for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1; do
    echo "${setting#*=}" >"/run/${setting#*/}"
    mount --bind "/run/${setting#*/}" "/proc/sys/${setting%=*}"
  done
  ip link set lo up
  ip link add node type bridge
  ip address add "$node_address/24" dev node
  ip link set node up
  ip route add "$service_range" dev node
}

daemon() { "$@" >"$work/logs/$1.log" 2>&1 & }

# As on Talos, the token issuer is the API server's address.
start_control_plane() {
  openssl genrsa -out signing.pem 2048
  openssl req -x509 -newkey rsa:2048 -nodes -keyout api.key -out api.crt -subj /CN=kubernetes \
    -addext "subjectAltName=IP:$node_address,IP:10.78.0.1,DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.cluster.local"
  echo 'drill,admin,1,system:masters' >tokens.csv
  kubectl config set-cluster drill --server "https://$node_address:6443" --certificate-authority api.crt --embed-certs
  kubectl config set-credentials admin --token drill
  kubectl config set-context drill --cluster drill --user admin
  kubectl config use-context drill
  daemon etcd --data-dir /var/lib/etcd --listen-client-urls http://127.0.0.1:4001 --advertise-client-urls http://127.0.0.1:4001
  daemon kube-apiserver --etcd-servers=http://127.0.0.1:4001 --bind-address=$node_address --advertise-address=$node_address \
    --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens.csv --authorization-mode=RBAC \
    --service-cluster-ip-range=$service_range --watch-cache=false --kubelet-preferred-address-types=InternalIP \
    --service-account-issuer="https://$node_address:6443" \
    --service-account-signing-key-file=signing.pem --service-account-key-file=signing.pem
  await kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 --root-ca-file=api.crt \
    --flex-volume-plugin-dir=/var/lib/volume-plugins
  daemon kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
}

start_runtime() {
  mkdir cni
  # Routed instead of bridged, so that kube-proxy's rules need no bridge filter in the kernel.
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "ptp", "ipam": {"type": "host-local", "subnet": "$pod_range", "routes": [{"dst": "10.76.0.0/14"}]}}]}
END
  cat >containerd.toml <<END
version = 2
root = "$work/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/sandbox:latest"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$work/cni"}
END
  daemon containerd --config containerd.toml
  await ctr version
}

start_kubelet() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$node_address]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /var/lib/volume-plugins
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
featureGates: {KubeletInUserNamespace: true}
END
  daemon kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --hostname-override node --node-ip $node_address
  await kubectl wait --for=condition=Ready node/node
}

start_services() {
  # The zeros leave the kernel's connection tracking as it is.
  daemon kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override node --proxy-mode nftables --cluster-cidr $pod_range \
    --oom-score-adj 0 --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  # Records live as long as with kubeadm's configuration.
  cat >Corefile <<END
. {
  bind $node_address
  errors
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG drill
    ttl 30
  }
}
END
  daemon coredns
  await busybox nslookup -type=a kubernetes.default.svc.cluster.local $node_address
}

# Each volume is used once, so a new claim is always empty.
create_volumes() {
  local number class mode
  for number in {1..80}; do
    if ((number % 5)); then class=local mode=ReadWriteOnce; else class=shared mode=ReadWriteMany; fi
    mkdir -p "volumes/volume-$number"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  storageClassName: $class
  accessModes: [$mode]
  capacity: {storage: 100Gi}
  local: {path: "$work/volumes/volume-$number"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
  done >volumes.yaml
  kubectl create -f volumes.yaml -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
END
}

start_s3() {
  mkdir -p s3/backups
  openssl req -x509 -newkey rsa:2048 -nodes -keyout s3.key -out s3-ca.crt -subj /CN=s3 -addext "subjectAltName=IP:$node_address"
  printf 'aws_access_key_id=drill\naws_secret_access_key=for-this-trial\n' >credentials
  daemon rclone serve s3 s3 --addr "$node_address:9000" --auth-key drill,for-this-trial --cert s3-ca.crt --key s3.key
}

start_node() {
  isolate
  start_runtime
  start_control_plane
  start_kubelet
  create_volumes
  start_services
  start_s3
}
