# The wrapper and the launcher on a machine like a Mac: without GNU tools and options, with a shim as java, in paths with spaces.

# executable FILE LINE...
executable() {
  mkdir -p "${1%/*}"
  printf '%s\n' '#!/bin/sh' "${@:2}" >"$1"
  chmod +x "$1"
}

# Creates the tools, and a JDK that is newer than any installed one and prints its arguments.
other_machine() {
  local tool
  mkdir 'a user' && cd 'a user'
  mkdir tools tmp
  for tool in cat chmod cksum cp cut date dirname env find grep head mkdir mv od paste ps readlink rm sed sleep sort tar touch tr uname; do
    ln -s "$root/integration-tests/everyday/posix-tool" "tools/$tool"
  done
  ln -s "$(command -v curl)" "$(command -v openssl)" tools
  executable tools/java 'echo asked >>"$HOME/asked"' 'echo "    java.home = $(cat "$HOME/selected")" >&2'
  executable jdk/bin/java 'echo "$0 $*"'
  executable jdk/bin/javac
  echo 'JAVA_VERSION="99"' >jdk/release
  echo "$PWD/jdk" >selected
  refused=$PWD/refused
  machine=(env -i "PATH=$PWD/tools" "REAL_PATH=$PATH" "HOME=$PWD" "TMPDIR=$PWD/tmp" "REFUSED=$refused")
}

# there [VARIABLE=VALUE...] COMMAND...
there() { "${machine[@]}" "$@" && ! grep -s . "$refused"; }

# A checkout whose Maven, in a local repository, records its calls and pretends to build.
checkout() {
  local archive=repository/org/apache/maven/apache-maven/1/apache-maven-1-bin.tar.gz
  mkdir -p checkout/{.mvn/wrapper,server/app/src/main,server/app/src/test/java,driver/api} "${archive%/*}"
  cp "$root"/{holdfast,mvnw,check} checkout
  cp -R "$root/server/app/src/main/launcher" checkout/server/app/src/main
  executable apache-maven-1/bin/mvn 'echo "${JAVA_HOME:-} $*" >>"$HOME/builds"' 'sleep 1' \
    'mkdir -p server/app/target/quarkus-app && touch server/app/target/quarkus-app/quarkus-run.jar'
  tar -czf "$archive" apache-maven-1
  printf '%s\n' "distributionUrl=file:///$archive" "distributionSha512Sum=$(sha512sum <"$archive" | cut -d ' ' -f 1)" \
    >checkout/.mvn/wrapper/maven-wrapper.properties
  machine+=("MVNW_REPOURL=file://${PWD// /%20}/repository")
}

# package: gives the application in package/app its launcher
package() {
  mkdir -p package/prepared
  cp -R "$root/holdfast" "$root/server/app/src/main/launcher" package
  there "$root/src/main/packaging/describe-app" package/app >package/launcher/package.sh
}

wrapper_installs_maven() {
  other_machine
  checkout
  there checkout/mvnw first &
  there checkout/mvnw second
  wait $!
  [ "$(ls .m2/wrapper/dists) $(ls .m2/wrapper/dists/*)" = 'apache-maven-1-holdfast bin' ]
  ln -s checkout/mvnw link
  ln -s "$PWD/link" tools/mvnw
  there mvnw through-links
  expect through-links "$(cat builds)"
  echo '@Tag("process") void works()' >checkout/server/app/src/test/java/SomeIT.java
  there checkout/check SomeIT#works
  expect 'verify .*-Dit.test=SomeIT#works' "$(cat builds)"
  ends 2 there checkout/check SomeIT#work

  rm -r .m2
  echo tampered | tee -a repository/org/apache/maven/apache-maven/1/*
  ends 1 there checkout/mvnw
  expect 'SHA-512 .* is not the one' "$said"
  rm tools/openssl
  ends 1 there checkout/mvnw
  expect 'install sha512sum, shasum or openssl' "$said"
  [ -z "$(ls .m2/wrapper/dists)" ]
}
row 'the wrapper verifies and installs Maven with POSIX tools' wrapper_installs_maven

launcher_builds() {
  other_machine
  checkout
  ln -s checkout/holdfast link
  there ./link get k &
  there ./link get k
  wait $!
  expect '/a user/jdk -B .* package$' "$(cat builds)"
  mkdir checkout/driver/api/target
  there ./link get k
  [ "$(wc -l <builds)" = 1 ]
  # The lock of a launcher that was killed.
  sh -c 'echo $$' >checkout/server/app/target/holdfast.lock.pid
  touch checkout/driver/api/pom.xml
  there ./link get k
  [ "$(wc -l <builds)" = 2 ]
}
row 'the launcher builds once for each change, without flock' launcher_builds

built_checkout() {
  checkout
  mkdir -p checkout/server/app/target/quarkus-app
  touch checkout/server/app/target/quarkus-app/quarkus-run.jar
  machine+=(HOLDFAST_BUILD=never HOLDFAST_ARCHIVE=never)
}

shim_is_asked() {
  other_machine
  built_checkout
  expect '/a user/jdk/bin/java ' "$(there checkout/holdfast get k)"
  there checkout/holdfast get k
  [ "$(wc -l <asked)" = 1 ]
  cp -R jdk other
  echo "$PWD/other" >selected
  expect '/other/bin/java ' "$(there checkout/holdfast server)"
  rm -r other
  echo "$PWD/jdk" >selected
  expect '/a user/jdk/bin/java ' "$(there checkout/holdfast get k)"
}
row 'a shim is asked for its JDK, but not by every client command' shim_is_asked

demo_help() {
  other_machine
  built_checkout
  expect 'Main demo --help$' "$(there "JAVA_HOME=$PWD/jdk" checkout/holdfast demo --help)"
  [ ! -e builds ]
}
row 'the help of the demo does not build it' demo_help

# The JDK now also pretends to create the client jar and the caches.
recording_jdk() {
  executable jdk/bin/java 'echo "ready to serve client requests on 127.0.0.1:1 $*"' 'for word; do case $word in' \
    '*AOTCacheOutput=*) echo "$*" >"${word##*=}" ;; *.jar.next) : >"$word" ;; esac; done'
  machine+=("JAVA_HOME=$PWD/jdk")
}

# unpack VERSION: all releases have the same time, which is before that of any cache
unpack() {
  mkdir -p package/app/{app,quarkus,lib/boot,lib/main} installed
  touch -t 202001010000 package/app/{quarkus-run,quarkus/generated-bytecode,{app,lib/boot,lib/main}/"$1"}.jar
  package
  cp -Rp package/. installed
  rm -r package
}

only_new_code() {
  local command old
  other_machine
  recording_jdk
  machine+=("PATH=$PATH")
  unpack old
  there installed/holdfast prepare
  # As releases without a build ID named them.
  echo old | tee installed/prepared/{client.jar,client-99.aot,server-99.aot}
  touch -t 202001010000 installed/prepared/client.jar
  old=(installed/prepared/{client,server}*)
  unpack new
  for command in get doctor; do
    ends 0 there installed/holdfast "$command"
    expect 'app/new.jar:.*boot/new.jar:.*main/new.jar ' "$said"
    [[ $said != */old.jar* && $said != *AOTCache=* ]]
  done
  there installed/holdfast prepare
  expect 'AOTCache=' "$(there installed/holdfast server)"
  expect 'AOTCache=.*/client[.0-9]*jar ' "$(there installed/holdfast get)"
  [ -z "$(ls "${old[@]}" 2>/dev/null)" ]
}
row 'a package that is unpacked over another runs only its own jars and caches' only_new_code

aot_cache() {
  other_machine
  built_checkout
  recording_jdk
  machine+=(HOLDFAST_ARCHIVE=)
  touch -t 202001010000 checkout/server/app/target/quarkus-app/quarkus-run.jar
  # A failed training run is retried after an hour.
  touch -d '50 minutes ago' checkout/server/app/target/server-99.aot
  ends 0 there checkout/holdfast server
  [[ $said != *AOTCache=* && $said != *training-launcher* ]]
  touch -d '70 minutes ago' checkout/server/app/target/server-99.aot
  expect training-launcher "$(there checkout/holdfast server)"
  there checkout/holdfast prepare
  expect '-XX:-AOTAdapterCaching .*AOTCache=' "$(there checkout/holdfast server)"
  expect ' -- .*-XX:-AOTAdapterCaching' "$(cat checkout/server/app/target/server-99.aot)"
  expect '-XX:-AOTAdapterCaching' "$(cat checkout/server/app/target/client-99.aot)"
  touch -d tomorrow checkout/server/app/target/quarkus-app/quarkus-run.jar
  ends 0 there checkout/holdfast doctor
  [[ $said != *AOTCache=* ]]
}
row 'an AOT cache has no machine code, and is not used after a rebuild' aot_cache

rejected_cache() {
  local home flags=(--data-dir data --listen-client-urls http://127.0.0.1:0 --advertise-client-urls http://127.0.0.1:1
    --listen-peer-urls http://127.0.0.1:0)
  home=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java[.]home = //p')
  other_machine
  machine+=("JAVA_HOME=$home" "HOLDFAST_OPTS=$HOLDFAST_OPTS")
  # Java 17 does not validate a class path with spaces.
  cd ..
  mkdir package
  cp -R "$root/server/app/target/quarkus-app" package/app
  package
  ends 0 there package/holdfast prepare
  # A background run would discard its cache after a failed step.
  [[ $said != *log:* ]] || { cat package/prepared/*.log; return 1; }
  ends 0 there package/holdfast prepare
  [ -z "$said" ]
  expect 'Usage: holdfast demo' "$(there package/holdfast demo --help)"
  said=$(there package/holdfast doctor "${flags[@]}" || true)
  [[ $said == *machine:* && $said != *'class cache'* ]]

  # Every JVM rejects a truncated cache. Java 25 accepts the client's cache for the server.
  head -c 4096 package/prepared/server-* >truncated
  cp -f truncated package/prepared/server-*
  expect '^note +machine: the class cache does not match' "$(there package/holdfast doctor "${flags[@]}")"
  "${machine[@]}" package/holdfast server "${flags[@]}" >member.log 2>&1 &
  echo $! >>"$work/pids"
  await 180 grep -q 'ready to serve client requests' member.log
  [ "$(grep -c 'the class cache does not match.*holdfast prepare' member.log)" = 1 ]
  # Without a temporary directory, the second training run ends at once.
  ends 0 there "TMPDIR=$PWD/missing" package/holdfast prepare
  expect 'creating the class cache' "$said"
}
row 'the member and the doctor report a rejected class cache, and prepare recreates it' rejected_cache

# training_machine SHELL: a package without a cache, whose launcher reads its limits from ./proc and ./sys. Its training run
# lasts until the file "finish" gives its exit code. The priority tools only record their options, so that nothing is starved.
training_machine() {
  local tool
  other_machine
  recording_jdk
  mv jdk/bin/java jdk/bin/recording
  executable jdk/bin/java 'case $* in' '*training-launcher*) exec "$REAL_JAVA" "$@" ;;' '*" rehearse "*)' \
    '  "$JAVA_HOME/bin/recording" "$@"; sleep 600 &' '  echo $$ $! >>"$HOME/runs"' \
    '  while [ -d "$HOME" ] && [ ! -s "$HOME/finish" ]; do sleep 1; done; exit "$(cat "$HOME/finish")" ;;' \
    'esac' 'exec "$JAVA_HOME/bin/recording" "$@"'
  for tool in nice chrt ionice; do
    executable "tools/$tool" '[ "$5" = : ] || echo "${0##*/} $1 $2" >>"$HOME/priority"' 'shift 2' 'exec "$@"'
  done
  ln -s "$(command -v "$1")" tools/sh
  # With bash, the machine is like a Mac.
  [ "$1" = bash ] || ln -s "$(command -v setsid)" "$(command -v flock)" tools
  # As in BusyBox, which has no "ps -p".
  rm tools/ps
  unpack old
  sed -i -E 's#/(proc/(self|meminfo)|sys/fs)#.&#g; s/^(START_DELAY_SECONDS)=.*/\1=0/' installed/launcher/background-training.sh
  mkdir -p proc/self sys/fs/cgroup
  touch runs proc/self/{autogroup,oom_score_adj}
}

# Calls the launcher as a member does. Sets $member, which holds the pipe, and $training.
pretend_member() {
  rm -f pipe && mkfifo pipe
  "${machine[@]}" sh installed/holdfast prepare --for-member <pipe >>training.log 2>>errors.log &
  training=$!
  { sleep 600 2>&- & } >pipe
  member=$!
  echo "$member" >>"$work/pids"
}

has_runs() { [ "$(wc -l <runs)" = "$1" ]; }
have_exited() { ! ps -o stat= -p "$*" | grep -qv Z; }

nothing_is_left() {
  await 120 have_exited "$training" $(cat runs)
  [ -z "$(ls tmp; ls installed/prepared | grep -E '[.](next|pid|path|waiting)$')" ]
  ! grep -s . "$refused"
}

one_training_run() {
  local first
  training_machine "$1"
  pretend_member
  first=$member
  await 120 has_runs 1
  [ "$(cat priority proc/self/oom_score_adj | xargs)" = 'nice -n 19 chrt -i 0 ionice -c 3 1000' ]
  [ "$1" = bash ] || [ "$(cat proc/self/autogroup)" = 19 ]
  # A member that stops while another one trains.
  pretend_member
  kill -9 "$member"
  await 120 have_exited "$training"
  has_runs 1
  pretend_member
  kill -9 "$first"
  await 120 has_runs 2
  kill -9 "$member"
  nothing_is_left
  [ -z "$(find installed -name '*.aot')" ]

  echo 0 >finish
  pretend_member
  await 120 grep -q 'created the class cache' training.log
  nothing_is_left
  expect AOTCache= "$(there installed/holdfast server)"
}
training_on_linux() { one_training_run sh; }
training_on_mac() { one_training_run bash; }
row 'members share one background training run, which stops with them' training_on_linux
row 'a background training run needs neither setsid nor flock' training_on_mac

interrupted_training() {
  local change runs=0
  training_machine sh
  for change in 'touch installed/app/quarkus-run.jar' 'echo "MemAvailable: 1000 kB" >proc/meminfo' \
      'sed -i s/^build_id=.*/build_id=1234567/ installed/launcher/package.sh' 'echo 1 >finish'; do
    [ -z "$(find installed -name '*.aot')" ]
    pretend_member
    await 120 has_runs $((runs += 1))
    eval "$change"
    nothing_is_left
    rm -f proc/meminfo
  done
  [ -z "$(find installed -name '*.aot' -size +0)" ]
  expect 'rebuilt.*256 MiB.*upgraded.*could not create' "$(tr -d '\n' <training.log)"
}
row 'a rebuild, an upgrade, low memory or a failed step ends a training run without a cache' interrupted_training

prepare_takes_over() {
  training_machine sh
  # As after a power failure.
  mkdir tmp/holdfast-trial.1
  echo "$PWD/tmp/holdfast-trial.1" >installed/prepared/holdfast-trial.path
  pretend_member
  await 120 has_runs 1
  mv jdk/bin/recording jdk/bin/java
  timeout 120 "${machine[@]}" installed/holdfast prepare
  nothing_is_left
  expect AOTCache= "$(there installed/holdfast server)"
}
row 'prepare does not wait for a background training run' prepare_takes_over

limited_training() {
  local limit
  training_machine sh
  printf '%s\n' 4:memory:/slice/unit 0::/slice/unit >proc/self/cgroup
  mkdir -p sys/fs/cgroup/{memory,slice/unit}
  echo "anon $((3 << 30))" >sys/fs/cgroup/slice/memory.stat
  for limit in slice/memory.max=$((4 << 30)) memory/memory.limit_in_bytes=$((1 << 30)) slice/unit/pids.max=256 'cpu.max=50000 100000'; do
    echo "${limit#*=}" >"sys/fs/cgroup/${limit%=*}"
    pretend_member
    nothing_is_left
    echo max >"sys/fs/cgroup/${limit%=*}"
  done
  [ "$(grep -c 'because the cgroup.*holdfast prepare' training.log)" = 4 ]
  pretend_member
  await 120 has_runs 1
  kill "$member"
  nothing_is_left
}
row 'a training run is skipped in a cgroup that has no room for it' limited_training

member_serves_first() {
  local signal runs=0 client=http://127.0.0.1:$(free_port)
  training_machine sh
  rm -r installed/app installed/launcher/package.sh
  ln -s "$root/server/app/target/quarkus-app" installed/app
  machine+=("REAL_JAVA=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java[.]home = //p')/bin/java"
    "HOLDFAST_OPTS=-XX:+IgnoreUnrecognizedVMOptions $HOLDFAST_OPTS")
  # Older JVMs reject this option even so.
  sed -i '/-Xlog:aot/d' installed/launcher/jvm-options.sh
  ends 2 timeout 120 "${machine[@]}" installed/holdfast server --no-such-flag
  for signal in TERM KILL; do
    setsid "${machine[@]}" installed/holdfast server --data-dir data --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls http://127.0.0.1:0 >member.log 2>&1 &
    member=$! pid=$! H=$client log=member.log
    echo "$member" >>"$work/pids"
    await 180 serves_or_ended && serves || { cat member.log; return 1; }
    await 120 has_runs $((runs += 1))
    await 120 grep -q '"msg":"creating the class cache in the background' member.log
    ctl --dial-timeout 60s --command-timeout 60s put greeting hello
    training=$(pgrep -P "$(pgrep -P "$member")")
    kill "-$signal" -- "-$member"
    wait "$member" || [ "$signal" = KILL ]
    nothing_is_left
  done
}
row 'a member serves during its training run, and a signal to its process group leaves nothing' member_serves_first
