# What an application meets that uses the driver.

unit_row 'another store at the same address is read again as a whole' integration-tests/driver RealReplacedStoreTest#anotherValueAtTheSameRevisionIsNoticed
unit_row 'a store that has passed the old revision is not mixed with the old one' integration-tests/driver RealReplacedStoreTest#aStoreThatHasPassedTheOldRevisionIsNoticed
unit_row 'a lease that the new store does not know is told as lost' integration-tests/driver RealReplacedStoreTest#aLeaseOfTheOldStoreIsLostAtOnce

start_tls_member() { # start_tls_member NAME-OF-HOST FLAG...: sets url; cert.pem is its certificate and authority
  local host=$1 port
  shift
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=member -addext "subjectAltName=DNS:$host,IP:127.0.0.1" \
    -keyout key.pem -out cert.pem 2>/dev/null
  port=$(free_port) url=https://$host:$port
  launch tls --listen-client-urls "https://127.0.0.1:$port" --advertise-client-urls "https://127.0.0.1:$port" \
    --cert-file cert.pem --key-file key.pem "$@"
  await 120 grep 'ready to serve client requests' "$log" || { tail "$log"; return 1; }
}

# The first handshake of two programs that have just started takes seconds on a busy machine.
hold_by_tls() { hold "$@" --endpoints "$url" --cacert cert.pem --dial-timeout 20s --command-timeout 20s; }

tls_1_3_only() {
  start_tls_member localhost --tls-min-version TLS1.3
  hold_by_tls put greeting hello
  expect '^hello$' "$(hold_by_tls get greeting)"
}
row 'a server that speaks TLS 1.3 only is reached' tls_1_3_only

host_names() {
  local told
  start_tls_member my_store
  echo '127.0.0.1 my_store' >hosts
  export JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=$PWD/hosts
  hold_by_tls put greeting hello
  told=$(hold get --endpoints "no_store:${url##*:}" greeting 2>&1) && return 1
  expect 'no_store:[0-9]+: unknown host' "$told"
  ! grep -E 'Exception|^\s+at ' <<<"$told"
}
row 'a host name may have an underscore, and an unknown one is named' host_names

unit_row 'a learner among the addresses never fails a request' integration-tests/driver RealChangingClusterTest#aLearnerAmongTheAddressesIsPassedOver
unit_row 'writes go on while the leadership moves' integration-tests/driver RealChangingClusterTest#writesGoOnWhileTheLeadershipMoves
unit_row 'what was refused or never logged is sent again, also a write' driver/core FailureTableTest#writesThatWereNeverLoggedAreSentAgain
unit_row 'the page on failures tells what the driver does' driver/core FailureTableTest#thePageShowsTheTable
unit_row 'a put that is too large is refused with a known outcome' integration-tests/driver RealFailureTest#aWriteThatIsTooLargeIsKnownNotToBeExecuted
unit_row 'a transaction that reads more than the server compares names the limit' integration-tests/driver RealFailureTest#aTransactionThatReadsTooMuchNamesTheLimit
unit_row 'a name and password do no harm while users are switched off' integration-tests/driver RealAuthTest#signsInOnlyOnceUsersAreSwitchedOn
unit_row 'a renewed certificate, key or authority is used by new connections' integration-tests/driver RealTlsTest#newConnectionsUseRenewedFiles
unit_row 'certificates count in whatever encoding they were saved' driver/core PemFileTest#everyCertificateCounts
