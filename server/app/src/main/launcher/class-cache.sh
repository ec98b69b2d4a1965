# shellcheck shell=sh disable=SC2154
# Creates the class caches of the server and the command line in $target: CDS archives, or AOT caches on Java 25 and later.
# They come from a training run, once per build and Java version; without them Holdfast only starts more slowly.
# Sourced after jvm-options.sh, by the launcher and by the image's build.

trial=''
archive_lock=$target/holdfast-archive.lock
# Holds the process ID of a "holdfast prepare" that waits for the lock. A background run, which may be starved, yields to it.
waiting_file=$target/holdfast-archive.waiting

if_learns() { if [ "$java_major" -ge 25 ]; then echo "$1"; else echo "$2"; fi; }
recording_to() { echo "$(if_learns -XX:AOTCacheOutput -XX:ArchiveClassesAtExit)=$1"; }

# Whether the archives were made from what is built now, by this Java. A trial that failed leaves an empty
# one, which counts for an hour: neither is it repeated on every start, nor is one bad moment forever.
archives_are_fresh() {
  archive=$target/server-$archive_ending
  [ "$archive" -nt "$app/quarkus-run.jar" ] || return 1
  [ ! -s "$archive" ] || return 0
  # The zone UTC+1 of POSIX is one hour behind UTC.
  TZ=UTC0 touch -t "$(TZ=UTC+1 date +%Y%m%d%H%M.%S)" "$target/holdfast-hour-ago"
  [ "$archive" -nt "$target/holdfast-hour-ago" ]
}

prepare_archives() {
  [ "${HOLDFAST_ARCHIVE:-}" != never ] || return 0
  echo $$ >"$waiting_file"
  with_lock "$archive_lock" refresh_archives
}

refresh_archives() {
  rm -f "$waiting_file"
  if archives_are_fresh && client_jar_is_current && jvm_accepts "$archive"; then return 0; fi
  rm -f "$archive"
  make_archives
}

# Only the JVM knows whether it accepts a server's cache, for example after the installation was moved or the JDK was patched.
jvm_accepts() {
  # shellcheck disable=SC2046
  [ -s "$1" ] && (trial_java $(if_learns "$server_options -XX:AOTMode=on" -Xshare:on) "$archive_option=$1" -version) >/dev/null 2>&1
}

without_profiles="-XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining"
# Notes which methods are called often, but no profiles: members then compile these methods early and without the slow
# profiling code. Without inlining, every such method is noted, not only its callers (ADR 58). The threshold stays at its default
# of 256 calls, which keeps most of the code that only a start needs from being noted.
counting_calls="-XX:TieredStopAtLevel=2 -XX:-Inline -XX:Tier0InvokeNotifyFreqLog=7 -XX:CompileCommand=quiet"
# The training run loads and generates thousands of classes, which a member then finds in the cache.
for loading in jdk.internal.classfile. java.lang.classfile. jdk.internal.constant. java.lang.invoke.Method \
    jdk.internal.loader. java.util.jar. java.util.zip.Zip java.net.UR; do
  counting_calls="$counting_calls -XX:CompileCommand=CompileThresholdScaling,$loading*::*,32.0"
done
# A trial is over before a thorough compilation would pay.
briefly=-XX:TieredStopAtLevel=1

# Becomes a Java that knows nothing of the real member: neither its files and cluster, nor whom to tell that it is ready.
trial_java() {
  # shellcheck disable=SC2046
  unset NOTIFY_SOCKET $(env | LC_ALL=C sed -n 's/^\([A-Z0-9_]*\)=.*/\1/p' | grep -E '^(ETCD|ETCDCTL|HOLDFAST)_')
  export HOLDFAST_DIAL_TIMEOUT=20s HOLDFAST_COMMAND_TIMEOUT=20s
  # shellcheck disable=SC2086
  exec "$java_home/bin/java" $common_options ${trial:+"-Djava.io.tmpdir=$trial"} -cp "$class_path" "$@"
}

make_client_jar() {
  (trial_java $briefly io.holdfast.server.app.ClientJar "$client_jar.next") && chmod a+r "$client_jar.next" \
    && touch -r "$trial/build" "$client_jar.next" && mv -f "$client_jar.next" "$client_jar"
}

# Creates the training run's temporary directory, $trial. The caller holds the lock.
begin_trial() {
  # What a killed run and other releases have left.
  remove_trial
  for cache in "$target"/client*.jar "$target"/*.jsa "$target"/*.aot; do
    case $cache in *"$build_suffix".???) ;; *) rm -f "$cache" ;; esac
  done
  trial=${TMPDIR:-/tmp}/holdfast-trial.$$.$(od -A n -N 6 -t x1 /dev/urandom | tr -d ' \n')
  printf '%s\n' "$trial" >"$target/holdfast-trial.path"
  if mkdir -m 700 "$trial" && touch -r "$app/quarkus-run.jar" "$trial/build"; then return 0; fi
  say "could not create the class cache: cannot write to $trial; set TMPDIR to a writable directory"
  remove_trial
  return 1
}

remove_trial() {
  [ -f "$target/holdfast-trial.path" ] && read -r leftover <"$target/holdfast-trial.path" || leftover=$trial
  case ${leftover##*/} in holdfast-trial.*) rm -rf "$leftover" || return ;; esac
  rm -f "$target"/*.archive.next "$target"/client*.jar.next "$target/holdfast-trial.path"
}

same_release() {
  [ -f "$app/quarkus-run.jar" ] && { [ -z "$build_id" ] || grep -qsF "$build_id" "$launcher/package.sh"; }
}

# Whether Holdfast has been neither rebuilt nor upgraded since the training run began.
same_build() {
  same_release && [ ! "$app/quarkus-run.jar" -nt "$trial/build" ] && [ ! "$app/quarkus-run.jar" -ot "$trial/build" ]
}

make_archives() {
  say "creating the class cache for faster startup on Java $java_version, once $(if_learns '(one to three minutes)' '(a few seconds)')"
  begin_trial || return 0
  trial_pid=
  trap 'kill "$trial_pid" 2>/dev/null && wait "$trial_pid" || true; remove_trial; exit 130' HUP INT TERM
  record_archives
  if ! install_archives; then
    report_failed_trial
  elif [ -z "$complete" ]; then
    cat "$trial"/*log > "$target/holdfast-trial.log"
    say "a step of the training run failed, so the class cache saves less time (log: $target/holdfast-trial.log)"
  fi
  remove_trial
  trap - HUP INT TERM
}

# EagerCompilation adds both, and removes the first after the start. The second keeps C2 from inlining all field arithmetic
# into each operation on elliptic curves, which takes longer than a thousand handshakes gain from it.
compiler_directives() {
  few_inlined='c2: {BackgroundCompilation: true, inline: ["-*MutableElement.*"]}'
  echo "[{match: \"*.*\", c1: {BackgroundCompilation: false}, $few_inlined}, {match: \"sun/security/ec/*.*\", $few_inlined}]"
}

# Records the caches in $trial. Clears $complete if a step fails, for example by a timeout.
record_archives() {
  complete=yes
  : > "$trial/log"
  # shellcheck disable=SC2086
  if [ "$java_major" -ge 25 ]; then
    trial_java $briefly "$main" rehearse --directory="$trial" --record="$(recording_to "$trial/server")" \
      -- $common_options $server_options $counting_calls "-Djava.io.tmpdir=$trial" >"$trial/rehearsal.log" 2>&1 &
    trial_pid=$!
    wait "$trial_pid" 2>/dev/null || complete=''
    compiler_directives >"$target/compiler-directives.json"
    chmod a+r "$target/compiler-directives.json"
    set --
  else
    set -- "$(recording_to "$trial/server")"
  fi
  certs=$trial/for-tls
  (trial_java $briefly "$main" cert --directory="$certs" --member=member --client=trial) >"$trial/cert.log" 2>&1 || true
  # The commands get a member that is at rest, and stays until they are done.
  trial_java $briefly "$@" "$main" server --data-dir="$trial/for-commands" --listen-client-urls=http://127.0.0.1:0,https://127.0.0.1:0 \
    --cert-file="$certs/member.pem" --key-file="$certs/member.key" --trusted-ca-file="$certs/ca.pem" --client-cert-auth \
    --advertise-client-urls=http://127.0.0.1:1 --listen-peer-urls=http://127.0.0.1:0 >"$trial/log" 2>&1 &
  trial_pid=$!
  make_client_jar >"$target/holdfast-client-jar.log" 2>&1 || {
    rm -f "$client_jar" "$client_jar.next"
    say "could not create $client_jar; client commands start more slowly (log: $target/holdfast-client-jar.log)"
  }
  tries=0
  while [ "$tries" -lt 60 ] && kill -0 "$trial_pid" 2>/dev/null \
      && ! grep -q 'ready to serve client requests' "$trial/log"; do
    sleep 1
    tries=$((tries + 1))
  done
  endpoint=$(sed -n 's/.*ready to serve client requests on \([0-9.:, ]*[0-9]\).*/\1/p' "$trial/log")
  if [ -n "$endpoint" ]; then
    # shellcheck disable=SC2046,SC2086
    (class_path=$client_jar; trial_java $client_options $client_jar_options $(if_learns "$without_profiles" '') \
      "$(recording_to "$trial/client")" io.holdfast.server.app.CommonCommands \
      "${endpoint%%,*}" "${endpoint##*[, ]}" "$certs") >"$trial/commands.log" 2>&1 || complete=''
  else
    complete=''
  fi
  kill "$trial_pid" 2>/dev/null || true
  wait "$trial_pid" 2>/dev/null || true
}

install_archives() {
  install_archive client && jvm_accepts "$trial/server" && install_archive server
}

# install_archive client|server: the copy is renamed, so that nobody sees half of it.
install_archive() {
  [ -e "$trial/$1" ] || : > "$trial/$1"
  cp "$trial/$1" "$target/$1.archive.next" && chmod a+r "$target/$1.archive.next" \
    && same_build && mv -f "$target/$1.archive.next" "$target/$1-$archive_ending"
}

report_failed_trial() {
  if same_build; then
    cat "$trial"/*log > "$target/holdfast-trial.log"
    # A running member may have mapped an older cache, which therefore must not be truncated.
    rm -f "$target/server-$archive_ending"
    : > "$target/server-$archive_ending"
    say "could not create the class cache, so startup is slower; \"holdfast prepare\" tries again (log: $target/holdfast-trial.log)"
  else
    say "did not create the class cache, because Holdfast was rebuilt or upgraded meanwhile; the next start creates it"
  fi
}
