#!/usr/bin/env bash
# Follows docs/applications/setup.md: installs the library, builds the examples and the other applications of
# that page in a temporary folder, and sees each follow a key of a real store.
#
#   integration-tests/own-application.sh [--repository DIR] [--deployed URL] [--package FILE] [maven] [spring] [gradle] [plain] [plain-gradle]
#
#   --repository DIR   the local Maven repository to use, which may be empty (default: your own)
#   --deployed URL     install nothing: take the libraries and the server from the Maven repository of a release
#   --package FILE     take the server, the libraries, the examples and the page from this tarball; with --deployed, the
#                      libraries still come from that repository
#
# Needs a JDK, curl, and gradle for its parts. Everything runs on loopback.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
page=$root/docs/applications/setup.md
repository=() parts=() deployed='' package='' holdfast=$root/holdfast
while [ $# -gt 0 ]; do
  case $1 in
    --repository) repository=("-Dmaven.repo.local=$2"); shift ;;
    --deployed) deployed=$2; shift ;;
    --package) package=$2; shift ;;
    maven | spring | gradle | plain | plain-gradle) parts+=("$1") ;;
    *) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
  shift
done
[ "${#parts[@]}" -gt 0 ] || parts=(maven spring gradle plain plain-gradle)

work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-own.XXXXXX")
started=()
# For busy machines.
export HOLDFAST_DIAL_TIMEOUT=60s HOLDFAST_COMMAND_TIMEOUT=60s
trap 'kill "${started[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

# Each file of the page: the name in a line of its own, then its text in a block.
write_files() { # write_files FOLDER
  awk -v folder="$1" '
    /^`[^`]+`:$/ { name = folder "/" substr($0, 2, length($0) - 3); next }
    /^```/ && file { close(file); file = ""; name = ""; next }
    /^```/ && name { file = name; sub(/[^\/]*$/, "", name); system("mkdir -p " name); printf "" > file; next }
    file { print > file }
    /^[^`]/ && !file { name = "" }' "$page"
  write_plain_builds "$1/plain" "$(sed -n "s/.*holdfast-bom:\([^']*\)'.*/\1/p" "$page")"
}

# The page shows only the class of the plain application.
write_plain_builds() { # write_plain_builds FOLDER VERSION
  local library=$2
  cat >"$1/pom.xml" <<EOF
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>plain</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.smallrye.config</groupId>
      <artifactId>smallrye-config</artifactId>
      <version>3.15.1</version>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-config-source</artifactId>
      <version>$library</version>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
      </plugin>
    </plugins>
  </build>
</project>
EOF
  cat >"$1/build.gradle" <<EOF
plugins { id 'application' }
repositories { mavenCentral(); mavenLocal() }
dependencies {
  implementation 'io.smallrye.config:smallrye-config:3.15.1'
  implementation 'io.holdfast:holdfast-config-source:$library'
}
application { mainClass = 'com.example.Plain' }
EOF
}

copy_example() { # copy_example NAME FOLDER
  mkdir -p "$2"
  cp -R "$root/examples/$1/pom.xml" "$root/examples/$1/src" "$2"
  sed -i "s/127.0.0.1:2379/127.0.0.1:$store/" "$2/src/main/resources/application.properties"
}

expect() { # expect TEXT COMMAND...
  local wanted=$1 seen="" i
  shift
  for ((i = 0; i < 600; i++)); do
    seen=$("$@" 2>/dev/null || true)
    [ "$seen" != "$wanted" ] || { echo "ok: $wanted"; return; }
    sleep 0.1
  done
  echo "never \"$wanted\" but \"$seen\"" >&2
  return 1
}

follows() { # follows COMMAND...: it shows the greeting of the store
  expect hello "$@" || return
  "$holdfast" put --endpoints "127.0.0.1:$store" "config/$application/greeting" ahoy >/dev/null
  expect ahoy "$@" || return
  "$holdfast" del --endpoints "127.0.0.1:$store" "config/$application/greeting" >/dev/null
}

serve() { # serve JAR
  local port
  port=$(free_port)
  java -Dquarkus.http.port="$port" -Dquarkus.http.host=127.0.0.1 \
    -Dserver.port="$port" -Dserver.address=127.0.0.1 -jar "$1" >"$work/application.log" 2>&1 &
  started+=($!)
  follows curl -s "127.0.0.1:$port/greeting" || { cat "$work/application.log"; return 1; }
}

run_plain() { # run_plain COMMAND...
  HOLDFAST_CONFIG_URL="etcd://127.0.0.1:$store" HOLDFAST_CONFIG_APPLICATION=shop "$@" >"$work/$part.out" 2>"$work/$part.log" &
  started+=($!)
  follows tail -n 1 "$work/$part.out" || { cat "$work/$part.log"; return 1; }
}

use_deployed() { # use_deployed FOLDER
  sed -i "s|</project>|<repositories><repository><id>holdfast</id><url>$deployed</url></repository></repositories>&|" "$1/pom.xml"
  sed -i "s|mavenLocal()|maven { url = '$deployed' }|" "$1/build.gradle"
}

if [ -n "$package" ]; then
  mkdir "$work/package"
  tar -xzf "$package" -C "$work/package" --strip-components 1
  root=$work/package
  page=$root/docs/applications/setup.md holdfast=$root/holdfast
fi
# An empty local repository, so that nothing that is installed can stand in for the release.
[ -z "$deployed$package" ] || [ "${#repository[@]}" -gt 0 ] || repository=("-Dmaven.repo.local=$work/repository")
if [ -z "$deployed" ]; then
  "$holdfast" install-libraries "${repository[@]/#-Dmaven.repo.local/--local-repository}"
elif [ -z "$package" ]; then
  version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$root/pom.xml" | head -n 1)
  write_files "$work/download"
  use_deployed "$work/download/plain"
  "$root/mvnw" -B -ntp -q -f "$work/download/plain" "${repository[@]}" dependency:copy \
    "-Dartifact=io.holdfast:holdfast-distribution:$version:tar.gz" "-DoutputDirectory=$work"
  tar -xzf "$work"/*.tar.gz -C "$work"
  holdfast=$work/holdfast-$version/holdfast
fi
"$holdfast" server --version >/dev/null # builds it
store=$(free_port) peer=$(free_port)
"$holdfast" server --data-dir "$work/store" --listen-client-urls "http://127.0.0.1:$store" \
  --advertise-client-urls "http://127.0.0.1:$store" --listen-peer-urls "http://127.0.0.1:$peer" \
  --initial-advertise-peer-urls "http://127.0.0.1:$peer" --initial-cluster "default=http://127.0.0.1:$peer" \
  >"$work/store.log" 2>&1 &
started+=($!)
expect true sh -c "curl -s 127.0.0.1:$store/health | grep -o true"

for part in "${parts[@]}"; do
  echo "$part:"
  project=$work/$part/shop plain=$work/$part/plain
  if [ "$part" = spring ]; then example=spring application=orders; else example=quarkus application=shop; fi
  copy_example "$example" "$project"
  write_files "$project"
  mv "$project/plain" "$plain"
  if [ -n "$deployed" ]; then
    use_deployed "$project"
    use_deployed "$plain"
  fi
  case $part in
    maven)
      "$root/mvnw" -B -ntp -q -f "$project" package "${repository[@]}"
      serve "$project/target/quarkus-app/quarkus-run.jar"
      ;;
    spring)
      "$root/mvnw" -B -ntp -q -f "$project" package "${repository[@]}"
      serve "$project/target/orders.jar"
      ;;
    gradle)
      (cd "$project" && gradle --no-daemon -q "${repository[@]}" build)
      serve "$project/build/quarkus-app/quarkus-run.jar"
      ;;
    plain)
      "$root/mvnw" -B -ntp -q -f "$plain" compile dependency:copy-dependencies "${repository[@]}"
      run_plain java -cp "$plain/target/classes:$plain/target/dependency/*" com.example.Plain
      ;;
    plain-gradle)
      (cd "$plain" && gradle --no-daemon -q "${repository[@]}" installDist)
      run_plain "$plain/build/install/plain/bin/plain"
      ;;
  esac
done
