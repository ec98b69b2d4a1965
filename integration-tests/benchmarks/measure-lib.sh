# shellcheck shell=bash
# Shared by the scripts that source it in the repository's root: builds the benchmarks,
# and removes the members and the directory $work on exit.
[ "${HOLDFAST_BUILD:-}" = never ] || ./mvnw -B -ntp -q package -DskipTests -Pbenchmarks -pl integration-tests/benchmarks -am
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-measure.XXXXXX")
members=() endpoints=""
cleanup() {
  for pid in "${members[@]}"; do kill "$pid" 2>/dev/null || true; done
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT

# Starts a cluster, and sets $members and $endpoints. With https, the CA is $work/certs/ca.pem. $SERVER is another launcher.
start_members() { # start_members COUNT FIRST_PORT http|https
  local size=$1 port=$2 scheme=$3 peers="" client peer i tls=() trust=()
  "${SERVER:-./holdfast}" prepare
  if [ "$scheme" = https ]; then
    ./holdfast cert --directory "$work/certs" >/dev/null
    tls=(--cert-file "$work/certs/member.pem" --key-file "$work/certs/member.key") trust=(--cacert "$work/certs/ca.pem")
  fi
  for ((i = 0; i < size; i++)); do peers+="${peers:+,}m$i=http://127.0.0.1:$((port + 10 + i))"; done
  for ((i = 0; i < size; i++)); do
    client="$scheme://127.0.0.1:$((port + i))" peer="http://127.0.0.1:$((port + 10 + i))"
    "${SERVER:-./holdfast}" server --name "m$i" --data-dir "$work/$i" --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$peers" "${tls[@]}" >"$work/$i.log" 2>&1 &
    members+=($!)
    endpoints+="${endpoints:+,}127.0.0.1:$((port + i))"
  done
  await_members --endpoints "$endpoints" "${trust[@]}"
}

# Waits until the members are healthy. If they do not start, prints the end of $work/0.log and exits.
await_members() { # await_members CLIENT_OPTION...
  local end=$((SECONDS + 180))
  until ./holdfast endpoint health "$@" >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$end" ] || ! kill -0 "${members[0]}" 2>/dev/null; then
      tail -20 "$work/0.log" >&2
      exit 1
    fi
    sleep 0.5
  done
}

measure() { # measure CLASS ARGUMENT...
  # With the CDI classes, an instance would wait for its container before it takes part.
  local path=integration-tests/benchmarks/target/classes jar
  for jar in integration-tests/benchmarks/target/lib/*.jar; do
    case $jar in */jakarta.enterprise.* | */weld-*) ;; *) path+=":$jar" ;; esac
  done
  printf 'handlers=java.util.logging.ConsoleHandler\n.level=WARNING\n' >"$work/logging.properties"
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseParallelGC "-Djava.util.logging.config.file=$work/logging.properties" -cp "$path" \
    "io.holdfast.benchmarks.$1" "${@:2}"
}
