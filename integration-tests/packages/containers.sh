# The image in podman. "drill.sh node" runs it on Kubernetes.

build_image() {
  configure_podman
  trap 'for name in $(podman ps -aq); do podman logs --tail 4 "$name"; done; podman rm --all --force --time 0' EXIT
  if ! podman image exists holdfast; then
    tar -C "$debian" -c . | podman import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' - localhost/java
    CONTAINER_ENGINE=podman JAVA_IMAGE=localhost/java "$root/src/main/packaging/build" image
  fi
}

run_image() { podman run --detach --pull never --name member --volume data:/var/lib/holdfast holdfast; }

replace_container() {
  podman rm --force --time 0 member
  run_image
}

try_image() {
  build_image
  run_image
  main_job replace_container podman exec member holdfast
  podman exec member grep -q prepared/server- /opt/holdfast/server-options
  podman exec member grep -q prepared/client- /opt/holdfast/client-options
  podman exec member grep -q prepared/client.jar /opt/holdfast/client-options
  podman stop --time 60 member
  expect '^0$' "$(podman wait member)"
}
