# shellcheck shell=sh disable=SC2154
# Sourced by the launcher in a source tree: builds Holdfast on first use and when the sources have changed.

server_modules="driver/api config-source/formats driver/core server/common server/raft server/store server/support server/cli server/member server/configuration server/app"
stamp="$target/holdfast.stamp"
demo="$root/integration-tests/demo"
demo_jar="$demo/target/quarkus-app/quarkus-run.jar"
demo_stamp="$target/demo.stamp"

# Whether anything that goes into what is asked for is newer than its last build. Directories count
# too: their time changes when a file in them is removed.
is_stale() {
  newest_build=$stamp modules=$server_modules
  [ -f "$app/quarkus-run.jar" ] || return 0
  if [ "$command" = demo ]; then
    [ -f "$demo_jar" ] || return 0
    newest_build=$demo_stamp modules="$modules config-source/core config-source/microprofile integration-tests/demo"
  fi
  [ "${HOLDFAST_BUILD:-}" != never ] || return 1
  [ -f "$newest_build" ] || return 0
  [ ! "$root/pom.xml" -nt "$newest_build" ] || return 0
  set --
  # A module's own directory changes when its target directory is created.
  for module in $modules; do set -- "$@" "$module/."; done
  newer=$(cd "$root" && find "$@" ! -path '*/.' \
    \( \( -name target -o -path '*/src/test' \) -prune -o -newer "$newest_build" -print \) 2>/dev/null | head -n 1)
  [ -n "$newer" ]
}

build() {
  # Two first uses at once: the second waits, then finds everything built.
  is_stale || return 0
  find_java fresh
  [ -x "$java_home/bin/javac" ] || fail "needs a JDK to build, but $java_home has no javac; install a JDK $JAVA_VERSION_MIN or newer"
  log="$target/holdfast-build.log"
  say "building, which takes several minutes the first time (log: $log)"
  : > "$stamp.next"
  # Formatting, tests and the relocated jar are the business of ./mvnw verify.
  if [ "$command" = demo ]; then
    modules="$server_modules config-source/core config-source/microprofile integration-tests/harness integration-tests/demo"
    tests=-DskipTests
  else
    modules=$server_modules tests=-Dmaven.test.skip=true
  fi
  if ! (cd "$root" && JAVA_HOME=$java_home ./mvnw -B -ntp -pl "$(echo "$modules" | tr ' ' ,)" "$tests" \
      -Dholdfast.relocated.skip=true package) >"$log" 2>&1; then
    grep '^\[ERROR\]' "$log" | head -n 8 >&2 || true
    fail "the build failed; see the full log in $log"
  fi
  [ "$command" != demo ] || cp -p "$stamp.next" "$demo_stamp"
  mv "$stamp.next" "$stamp"
}

build_when_stale() {
  is_stale || return 0
  mkdir -p "$target"
  with_lock "$target/holdfast.lock" build
}
