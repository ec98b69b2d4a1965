# From a git URL to a running member with one command.

start_clone() {
  holdfast/holdfast server >>member.log 2>&1 &
  member=$!
  # The first start builds.
  local end=$((SECONDS + 900))
  until grep -q 'ready to serve client requests' member.log; do
    [ "$SECONDS" -lt "$end" ] && kill -0 "$member" || { cat member.log; return 1; }
    sleep 0.5
  done
}

kill_clone() {
  kill -9 "$member"
  wait "$member" || true
  : >member.log
  start_clone
}

try_clone() {
  unset HOLDFAST_BUILD
  git clone --quiet "file://$root" holdfast
  MAVEN_ARGS=--offline start_clone
  expect 'holdfast: building' "$(cat member.log)"
  main_job kill_clone holdfast/holdfast
}
