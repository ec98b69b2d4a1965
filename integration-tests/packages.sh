#!/usr/bin/env bash
# Builds each package and uses it on a new Debian that has a Java runtime, systemd and no sources: a key is written,
# the member killed, and the key read again.
#
#   integration-tests/packages.sh [clone] [archive] [deb] [secured] [image]
#
# A clone is of the last commit, and is built on this machine from what Maven has fetched before.
#
# Needs root, git, mmdebstrap, systemd-nspawn, podman (with runc where cgroups are hybrid) and iproute2.
# The Debian is fetched once, into target/packages/debian. All else runs in namespaces without a way out.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
debian=$root/target/packages/debian
[ $# -gt 0 ] || set -- clone archive deb secured image

if [ "$1" != --inside ]; then
  for kind in "$@"; do
    case $kind in
      clone | archive | deb | secured | image) ;;
      *) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
    esac
  done
  # Builds the program and downloads the packaging plugins while there is a network.
  "$root/src/main/packaging/build" archive deb >/dev/null
  if [ "$*" != clone ] && [ ! -d "$debian" ]; then
    rm -rf "$debian.part"
    mkdir -p "$debian.part"
    mmdebstrap --quiet --variant=apt --include=openjdk-17-jre-headless,systemd-sysv,passwd bookworm "$debian.part"
    mv "$debian.part" "$debian"
  fi
  work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-packages.XXXXXX")
  trap 'rm -rf --one-file-system "$work"' EXIT
  for kind in "$@"; do
    mkdir "$work/$kind"
    # Processes, mounts and networks of a try end with it.
    unshare --net --pid --fork --kill-child --mount-proc "$0" --inside "$kind" "$work" >"$work/log" 2>&1 ||
      { tail -n 40 "$work/log"; echo "FAILED  $kind"; exit 1; }
    echo "ok      $kind"
  done
  exit
fi

kind=$2 work=$3
export HOLDFAST_BUILD=never
cd "$work/$kind"
ip link set lo up
mount -t tmpfs none /run
mount -t tmpfs none /dev/shm

main_job() { # main_job FUNCTION-THAT-KILLS-AND-STARTS COMMAND-LINE...
  local crash=$1
  shift
  await "$@" put greeting hello
  "$crash"
  await "$@" get greeting
  expect '^hello$' "$("$@" get greeting --print-value-only)"
}

. "$root/integration-tests/packages/support.sh"
. "$root/integration-tests/packages/clone.sh"
. "$root/integration-tests/packages/machine.sh"
. "$root/integration-tests/packages/containers.sh"
"try_$kind"
