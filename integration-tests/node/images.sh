# shellcheck shell=bash disable=SC2154
# The drill's images. No registry is used: the base is a minimal Debian with this machine's JDK.

# Needs the network, so it runs before the node starts.
build_programs() { # build_programs STEP...
  local example
  if [ ! -f "$cache/debian.tar" ]; then
    mmdebstrap --quiet --variant=essential --include=libstdc++6,passwd bookworm "$cache/part.tar"
    mv "$cache/part.tar" "$cache/debian.tar"
  fi
  [ "${HOLDFAST_BUILD:-}" = never ] ||
    (cd "$root" && ./mvnw -B -ntp -q -DskipTests -pl server/app,config-source/microprofile,config-source/spring -am package)
  [[ " $* " != *' released_image '* ]] || dirname "$("$here/../build-commit.sh" 88b57932)" >"$work/released-tree"
  [[ " $* " == *' application_images '* ]] || return 0
  # The pods get Holdfast's settings from their environment.
  for example in quarkus spring; do
    "$here/../build-example.sh" "$example" "$work/$example" /dev/null -q -DskipTests package
  done
}

load_image() { podman save "$1" | ctr --namespace k8s.io images import -; }

derive_image() { # derive_image NAME BASE DIRECTORY ENTRYPOINT
  printf 'FROM %s\nCOPY . /app\nUSER 10001\nENTRYPOINT %s\n' "$2" "$4" >Containerfile
  podman build --tag "$1" --file Containerfile "$3"
  load_image "localhost/$1"
}

step_base_images() {
  local jdk
  jdk=${IMAGE_JDK:-$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java[.]home = //p')}
  cp "$cache/debian.tar" java.tar
  tar -C "$jdk" --append --file java.tar --dereference --exclude src.zip --ignore-failed-read --transform 's:^:opt/java/:' bin conf lib release
  podman import --change 'ENV PATH=/opt/java/bin:/usr/local/bin:/usr/sbin:/usr/bin' java.tar localhost/java
  mkdir -p sandbox
  cp "$(command -v busybox)" sandbox
  derive_image sandbox scratch sandbox '["/app/busybox", "sleep", "inf"]'
}

step_server_image() {
  CONTAINER_ENGINE=podman JAVA_IMAGE=localhost/java "$root/src/main/packaging/build" image
  load_image "localhost/holdfast:$version"
}

step_released_image() {
  local tree
  tree=$(cat released-tree)
  podman build --tag holdfast:released --build-arg JAVA_IMAGE=localhost/java --file "$tree/src/main/docker/Dockerfile.jvm" "$tree/server"
  load_image localhost/holdfast:released
}

step_application_images() {
  local java='"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"'
  mkdir -p orders
  cp spring/target/orders.jar orders
  derive_image orders:1 localhost/java orders "[$java, \"-jar\", \"/app/orders.jar\"]"
  derive_image shop:1 localhost/java quarkus/target/quarkus-app "[$java, \"-jar\", \"/app/quarkus-run.jar\"]"
}
