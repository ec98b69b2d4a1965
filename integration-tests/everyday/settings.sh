# Settings, certificates and data directories as people have them, given to a member that starts.

# start_as_written COMMAND...: starts a member that is told everything by what the row has written, among it
# $H, and waits until it serves
start_as_written() {
  log=$PWD/member.log
  "$@" >>"$log" 2>&1 &
  pid=$!
  echo "$pid" >>"$work/pids"
  await 60 serves_or_ended && serves || { tail -n 20 "$log"; return 1; }
}

ended() { ! kill -0 "$pid"; }

# choose_urls: sets H and P, where a member is to serve its clients and the other members
choose_urls() { H=http://127.0.0.1:$(free_port) P=http://127.0.0.1:$(free_port); }

# refused PATTERN ARGUMENT...: fails unless ./holdfast ends by itself, and says what is expected
refused() {
  local pattern=$1 said
  shift
  ! said=$(timeout 60 "$root/holdfast" "$@" 2>&1) || { echo "not refused: $*"; return 1; }
  expect "$pattern" "$said"
}

env_file_of_a_template() {
  choose_urls
  cat >member.env <<END
ETCD_NAME="harbour"
ETCD_DATA_DIR=$PWD/data
ETCD_LISTEN_CLIENT_URLS=$H,
ETCD_ADVERTISE_CLIENT_URLS=http://0.0.0.0:${H##*:}
ETCD_LISTEN_PEER_URLS=$P
ETCD_INITIAL_ADVERTISE_PEER_URLS=$P
ETCD_INITIAL_CLUSTER=harbour=$P,
ETCD_LOG_LEVEL=INFO
ETCD_PRE_VOTE=True
ETCD_AUTO_COMPACTION_RETENTION=
END
  # As Docker reads the file: a line is a variable, quotes and all.
  local variables
  mapfile -t variables <member.env
  start_as_written env "${variables[@]}" "$root/holdfast" server
  expect 'ETCD_ADVERTISE_CLIENT_URLS=.*a wildcard address is not reachable from other hosts' "$(cat "$log")"
  expect ' harbour, ' "$(ctl member list)"
}
row 'an env file with commas too many, capital letters and 0.0.0.0 starts a member, with a warning' env_file_of_a_template

service_names() {
  local one two cluster
  one=$(free_port) two=$(free_port)
  printf '127.0.0.1 localhost store_1 2.store.svc.1a\n' >hosts
  export JAVA_OPTS="$JAVA_OPTS -Djdk.net.hosts.file=$PWD/hosts"
  cluster=store_1=http://store_1:$one,store_2=http://2.store.svc.1a:$two
  launch store_1 --initial-cluster "$cluster" \
    --listen-peer-urls "http://127.0.0.1:$one" --initial-advertise-peer-urls "http://store_1:$one"
  start_member store_2 --initial-cluster "$cluster" \
    --listen-peer-urls "http://127.0.0.1:$two" --initial-advertise-peer-urls "http://2.store.svc.1a:$two"
  ctl put greeting hello
}
row 'members find each other by host names with an underscore, or with a digit where a domain ends' service_names

windows_file() {
  choose_urls
  cat >member.txt <<END
# saved by an editor of Windows
name: 007
data-dir: $PWD/données
listen-client-urls: $H
advertise-client-urls: $H
listen-peer-urls: $P
initial-advertise-peer-urls: $P
initial-cluster: 007=$P
END
  (printf '\377\376' && sed 's/$/\r/' member.txt | iconv -f UTF-8 -t UTF-16LE) >member.yaml
  start_as_written "$root/holdfast" server --config-file member.yaml
  expect ' 007, ' "$(ctl member list)"
  test -d données
}
row 'a configuration in UTF-16 with the ends of lines of Windows is read, and the name 007 stays' windows_file

unusable_files() {
  printf 'data-dir: data\nname: caf\351\n' >latin.yaml
  refused 'latin.yaml: line 2, column 10: not valid UTF-8; save it as UTF-8' server --config-file latin.yaml
  printf 'peer-transport-security:\n  peer-cert-file: no.pem\n  peer-key-file: no-key.pem\n' >peers.yaml
  refused 'peers.yaml: peer-transport-security.peer-cert-file' server --config-file peers.yaml
}
row 'a file in another encoding, or with a wrong path, is refused with the line or the key as written' unusable_files

certificate_that_expires() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 10 -subj /CN=member -addext subjectAltName=IP:127.0.0.1 \
    -keyout key.pem -out cert.pem 2>/dev/null
  local url
  url=https://127.0.0.1:$(free_port)
  launch m --listen-client-urls "$url" --advertise-client-urls "$url" --cert-file cert.pem --key-file key.pem
  await 60 grep 'ready to serve client requests' "$log" || { tail "$log"; return 1; }
  expect 'cert.pem expires on .*, in (9|10) days' "$(cat "$log")"
  expect '^holdfast_certificate_expiry_timestamp_seconds.port="clients".* [1-9]' \
    "$(curl -sf --cacert cert.pem "$url/metrics")"
}
row 'a certificate that expires in ten days is warned of, and a metric has the date' certificate_that_expires
unit_row 'a certificate that has expired is warned of' server/app TlsMaterialTest#certificatesAreWarnedOfThirtyDaysBeforeTheyExpire
unit_row 'both authorities of a bundle count, with byte order marks and in UTF-16' server/app PemFileTest#everyCertificateOfABundleCountsHoweverItWasSaved

member_that_was_not_added() {
  local first cluster
  start_member first
  first=$H cluster=first=$(ctl member list | cut -d, -f4 | tr -d ' ')
  choose_urls
  local flags=(--listen-peer-urls "$P" --initial-advertise-peer-urls "$P" --initial-cluster "$cluster,second=$P")
  launch second "${flags[@]}" --heartbeat-interval 40 --election-timeout 200
  await 60 grep -E "no leader after 2 s.* first at .*move $PWD/second.data away, add it with etcdctl member add second" "$log"
  kill "$pid"
  await 30 ended
  H=$first
  ctl member add second --peer-urls="$P"
  launch second "${flags[@]}" --initial-cluster-state=existing
  await 30 ended || { cat "$log"; return 1; }
  expect 'second.data belongs to cluster .* to join that one, delete .*/second.data' "$(cat "$log")"
  rm -r second.data
  start_member second "${flags[@]}" --initial-cluster-state=existing
  expect ' second, ' "$(ctl member list)"
}
row 'a member that was started before it was added is told what to do, and joins then' member_that_was_not_added
unit_row 'a directory of a cluster that never came about is called that' server/app ClusterTest#aMemberOfAClusterThatNeverCameAboutIsToldSo

data_of_etcd() {
  choose_urls
  etcd --data-dir old --listen-client-urls "$H" --advertise-client-urls "$H" --listen-peer-urls "$P" \
    --initial-advertise-peer-urls "$P" --initial-cluster "default=$P" >etcd.log 2>&1 &
  pid=$! log=etcd.log
  echo "$pid" >>"$work/pids"
  await 30 serves
  ctl put greeting ahoy
  ctl snapshot save old.db
  kill "$pid"
  wait "$pid" || true
  refused "old is an etcd data directory.*docs/migrate/etcd.md" server --data-dir old
  expect 'Restored 1 key.* at revision 2 into new' "$("$root/holdfast" snapshot restore old.db --data-dir new --bump-revision 0)"
}
row 'the data directory of an etcd is called that, and its snapshot is taken over' data_of_etcd
