# shellcheck shell=bash disable=SC2154
# What the package tests and the node drill share.

await() { # await COMMAND...
  local end=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { echo "never: $*"; "$@"; return; }
    sleep 0.5
  done
}

expect() { # expect PATTERN TEXT
  grep -qE -- "$1" <<<"$2" || { echo "expected /$1/ in: $2"; return 1; }
}

configure_podman() {
  export CONTAINERS_STORAGE_CONF=$PWD/storage.conf CONTAINERS_CONF=$PWD/containers.conf BUILDAH_ISOLATION=chroot
  cat >storage.conf <<END
[storage]
driver = "overlay"
graphroot = "$work/images"
runroot = "/run/images"
END
  cat >containers.conf <<END
[containers]
netns = "host"
log_driver = "k8s-file"
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
END
}
