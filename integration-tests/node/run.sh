#!/usr/bin/env bash
# Runs the image, the chart and the commands of docs/operate/kubernetes.md on a real Kubernetes node.
#
#   integration-tests/drill.sh node            starts a node, runs all steps, and removes the node
#   integration-tests/drill.sh node up         starts a node, and keeps it until "down"
#   integration-tests/drill.sh node STEP...    runs steps on that node, or else on a new one; steps.sh lists them
#   integration-tests/drill.sh node exec ...   runs a command there, such as kubectl
#   integration-tests/drill.sh node down
#
# Needs root, 8 GB of memory, and a machine that is not a Kubernetes node itself. The logs are in target/node/work/logs.
#   Debian:       busybox-static containerd containernetworking-plugins curl etcd-server iproute2 jq mmdebstrap nftables openssl podman runc
#   conda-forge:  coredns kubernetes-client kubernetes-helm kubernetes-node kubernetes-server rclone
# IMAGE_JDK names the JDK for the images; the default is the one on the PATH. HOLDFAST_BUILD=never skips the Maven build.
set -euo pipefail
shopt -s inherit_errexit nullglob

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=${here%/*/*}
cache=$root/target/node
work=$cache/work
version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$root/pom.xml" | head -n 1)
. "$here/../packages/support.sh"
. "$here/node.sh"
. "$here/images.sh"
. "$here/observers.sh"
. "$here/steps.sh"
. "$here/maintenance.sh"
. "$here/modes.sh"

fail() { echo "$*" >&2; exit 1; }
usage() { sed -n '2,/^set/s/^# \{0,1\}//p' "$here/run.sh" >&2; exit 2; }
container_groups() { find /sys/fs/cgroup -maxdepth 2 -name k8s.io; }
is_up() { [ -f "$cache/lock" ] && ! flock --nonblock "$cache/lock" true; }

# Processes, mounts and networks end with the namespaces. Only containerd's empty cgroups outlive them.
clean_up() {
  local group
  down
  wait
  for group in $(container_groups); do await find "$group" -depth -type d -delete; done
  find "$work" -mindepth 1 -maxdepth 1 ! -name logs -exec rm -rf --one-file-system {} +
}

down() { touch "$work/down"; }

up() { # up STEP...
  type busybox containerd coredns ctr curl etcd helm jq kube{-apiserver,-controller-manager,-proxy,-scheduler,ctl,let} \
    mmdebstrap nft openssl podman rclone runc >/dev/null || usage
  ! is_up || fail "the node is already running; stop it with: drill.sh node down"
  [ -z "$(container_groups)" ] || fail "another containerd uses the cgroup k8s.io; run the drill on a machine without one"
  rm -rf --one-file-system "$work"
  mkdir -p "$work/logs"
  build_programs "$@"
  trap clean_up EXIT
  flock --no-fork "$cache/lock" unshare --net --mount --pid --fork --kill-child --mount-proc \
    "$here/run.sh" --inside keep_node >"$work/logs/node.log" 2>&1 &
  echo $! >"$work/pid"
  until [ -f "$work/ready" ]; do
    kill -0 $! 2>/dev/null || fail "the node did not start: $(tail "$work/logs/node.log")"
    sleep 1
  done
}

keep_node() {
  start_node
  touch ready
  until [ -f down ]; do sleep 1; done
}

inside() {
  local namespaces
  is_up || fail "no node is running; start one with: drill.sh node up"
  namespaces=/proc/$(cat "$work/pid")/ns
  nsenter --net="$namespaces/net" --mount="$namespaces/mnt" --pid="$namespaces/pid_for_children" "$here/run.sh" --inside "$@"
}

check_steps() {
  local step
  for step in "$@"; do declare -F "step_$step" >/dev/null || usage; done
}

run_steps() {
  local step start
  for step in "$@"; do
    start=$SECONDS
    if ! inside "step_$step" >"$work/logs/$step.log" 2>&1; then
      tail -n 30 "$work/logs/$step.log"
      inside kubectl get pods --all-namespaces
      inside cp -r /var/log/pods "$work/logs"
      fail "FAILED  $step"
    fi
    echo "ok      $step, $((SECONDS - start)) s$(sed -n 's/^observed:/:/p' "$work/logs/$step.log")"
  done
}

case ${1:-all} in
  --inside)
    cd "$work"
    unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
    export HOME=$work KUBECONFIG=$work/kubeconfig HOLDFAST_BUILD=never HOLDFAST_ARCHIVE=never
    configure_podman
    trap 'jobs -p | xargs -r kill 2>/dev/null || true' EXIT
    "${@:2}"
    ;;
  all) up "${steps[@]}"; run_steps "${steps[@]}" ;;
  up) up "${steps[@]}"; echo "the node is ready"; wait ;;
  down) down ;;
  exec) inside "${@:2}" ;;
  *) check_steps "$@"; is_up || up "$@"; run_steps "$@" ;;
esac
