# The client commands of ./holdfast, as people and scripts use them.

# at_terminal ANSWER COMMAND...: what a person sees who answers the first question
at_terminal() {
  python3 - "$@" <<'PYTHON'
import os, pty, sys
answer, command = sys.argv[1], sys.argv[2:]
child, terminal = pty.fork()
if child == 0:
    os.execvp(command[0], command)
seen = b""
while True:
    try:
        read = os.read(terminal, 4096)
    except OSError:
        break
    if not read:
        break
    if b": " not in seen and b": " in seen + read:
        os.write(terminal, answer.encode() + b"\n")
    seen += read
sys.stdout.write(seen.decode())
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
PYTHON
}

password_is_asked_for() {
  local seen
  seen=$(at_terminal geheim "$root/holdfast" put config/a 1 --user ann)
  expect 'Password of ann:' "$seen"
  expect '^OK' "$seen"
  grep geheim <<<"$seen" && return 1
  # With the output elsewhere, as in a script that keeps the answer.
  at_terminal geheim sh -c '"$1" get config/a --user ann >answer' - "$root/holdfast"
  expect '^1$' "$(cat answer)"
}

users_sign_in() {
  start_member_with_users --audit-log "$PWD/audit.log"
  hold put config/a 1 --user ann:geheim
  ETCDCTL_USER=ann:geheim hold get config/a
  printf 'geheim\r\n' >password
  expect '^2$' "$(printf 2 | HOLDFAST_USER=ann HOLDFAST_PASSWORD_FILE=password hold put config/a &&
    hold get config/a --user ann --password geheim)"
  printf 'geheim\n3' | hold put config/a --user ann --password-file -
  expect '^revision [0-9]+, [^,]+, by ann$' "$(hold history config/a --user ann:geheim)"
  expect '^ann 3 2 1$' "$(hold history config/a -w json --user ann:geheim | python3 -c '
import json, sys
versions = json.load(sys.stdin)["versions"]
print(versions[0]["by"], *[version["value"] for version in versions])')"
  ends 5 hold history other --user ann:geheim
  expect '^3$' "$(hold del config/a --prev-kv --user ann --password-file password)"
  export HOLDFAST_USER=root HOLDFAST_PASSWORD=rootpw
  hold snapshot save backup.db
  hold bench put --total 10 --clients 1 --conns 1
  unset HOLDFAST_USER HOLDFAST_PASSWORD
  password_is_asked_for
}
row 'commands sign in by flag, variable, file or standard input, or ask for the password' users_sign_in

refusals_say_what_is_missing() {
  start_member_with_users
  ends 5 hold get config/a
  expect 'authentication is enabled, but no user was given' "$said"
  expect 'Add --user NAME' "$said"
  ends 5 hold get config/a --user ann:falsch
  expect 'authentication failed for user ann' "$said"
  grep falsch <<<"$said" && return 1
  ends 5 hold get --prefix other/ --user ann:geheim
  expect 'user ann may not read keys with prefix other/' "$said"
  expect 'role grant-permission ROLE --prefix read other/' "$said"
  ends 5 hold snapshot save backup.db --user ann:geheim
  expect 'the root role is required' "$said"
  ends 5 hold bench put --user ann:geheim
  expect 'user ann may not write keys with prefix bench/' "$said"
  ends 2 hold get config/a --user ann
  expect 'no terminal to prompt on' "$said"
}
row 'who has no user, a wrong password or no right is told what helps' refusals_say_what_is_missing

# A member that speaks TLS with those who show a certificate: client.pem, signed as its own by ca.pem.
start_member_with_tls() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=authority -keyout ca.key -out ca.pem 2>/dev/null
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=stranger -keyout other.key -out other.pem 2>/dev/null
  echo 'subjectAltName=IP:127.0.0.1' >extensions
  local name
  for name in server client; do
    openssl req -newkey rsa:2048 -nodes -subj "/CN=$name" -keyout $name.key -out $name.csr 2>/dev/null
    openssl x509 -req -days 2 -in $name.csr -CA ca.pem -CAkey ca.key -CAcreateserial -out $name.pem \
      -extfile extensions 2>/dev/null
  done
  port=$(free_port)
  launch tls --listen-client-urls "https://127.0.0.1:$port" --advertise-client-urls "https://127.0.0.1:$port" \
    --cert-file server.pem --key-file server.key --trusted-ca-file ca.pem --client-cert-auth
  await 60 grep 'ready to serve client requests' "$log"
  H=https://127.0.0.1:$port
  use_store
}

tls_store() {
  start_member_with_tls
  export ETCDCTL_CACERT=ca.pem HOLDFAST_CERT=client.pem HOLDFAST_KEY=client.key
  hold put greeting hello
  expect '^hello$' "$(hold get greeting --endpoints "127.0.0.1:$port")"
  expect '^\+ hello$' "$(hold history greeting)"
  iconv -t UTF-16LE ca.pem >ca-utf16.pem
  hold snapshot save backup.db --cacert ca-utf16.pem
  hold bench get --total 10 --clients 1 --conns 1
  export HOLDFAST_COMMAND_TIMEOUT=500ms
  ends 4 hold get greeting --cacert other.pem
  expect 'signed by an untrusted CA' "$said"
  expect "other.pem does not contain the CA .* Pass that CA's certificate to --cacert" "$said"
  ends 4 hold watch greeting --endpoints "http://127.0.0.1:$port"
  expect 'the member requires TLS, but the client used plain text' "$said"
  ends 4 hold get greeting --endpoints "https://localhost:$port"
  expect 'its certificate does not match the host name' "$said"
  ends 5 hold get greeting --cert other.pem --key other.key
  expect 'rejected the client certificate in --cert' "$said"
  ends 2 hold get greeting --cert other.pem
  expect 'the private key in client.key does not match the certificate in other.pem' "$said"
  unset HOLDFAST_CERT HOLDFAST_KEY
  ends 5 hold bench put
  expect 'requires a client certificate' "$said"
}
row 'a store with TLS is reached, or the message says what is missing' tls_store

# hold_port HOW: has a port at which others are refused (bound) or wait for ever (silent); sets port
hold_port() {
  python3 -u -c '
import socket, sys, time
held = socket.socket()
held.bind(("127.0.0.1", 0))
if sys.argv[1] == "silent":
    held.listen()
print(held.getsockname()[1])
time.sleep(600)' "$1" >"port-$1" &
  echo $! >>"$work/pids"
  await 10 test -s "port-$1"
  port=$(cat "port-$1")
}

nobody_there() {
  export HOLDFAST_COMMAND_TIMEOUT=500ms
  hold_port bound
  ends 4 hold put greeting hello --endpoints "127.0.0.1:$port"
  expect "127.0.0.1:$port: connection refused" "$said"
  expect 'Check that a member is running there' "$said"
  : >hosts
  # Names are looked up in this file alone.
  HOLDFAST_OPTS="-Djdk.net.hosts.file=$PWD/hosts" ends 4 hold get greeting --endpoints nowhere.invalid:2379
  expect 'nowhere.invalid:2379: unknown host' "$said"
  hold_port silent
  ends 4 hold get greeting --endpoints "127.0.0.1:$port"
  expect "127.0.0.1:$port: timed out" "$said"
}
row 'a member that cannot be reached is named, with the reason' nobody_there

# With -w the library reads the command line, and without it the quicker way does.
plain_questions() {
  start_member h
  use_store
  expect '^[0-9a-f]+, started, h, ' "$(hold member list)"
  diff <(hold member list) <(hold member list -w simple)
  diff <(hold endpoint status | cut -d, -f1-3,5,6) <(hold endpoint status -w simple | cut -d, -f1-3,5,6)
  hold_port bound
  ends 1 hold endpoint status --endpoints "$H,http://127.0.0.1:$port" --command-timeout 5s
  expect ', true, false, ' "$said"
  expect "^holdfast: .*$port" "$said"
}
row 'members are listed alike by the quick way and by the library' plain_questions

values_are_bytes() {
  start_member h
  use_store
  head -c 1000000 /dev/urandom >value
  hold put picture <value
  hold --endpoints "$H" get picture --print-value-only >seen
  head -c 1000000 seen | cmp - value
  local codes
  codes=$(hold get picture 2>errors | { head -n 1 >first; }; echo "${PIPESTATUS[*]}")
  expect '^141 0$' "$codes"
  expect '^picture$' "$(cat first)"
  [ ! -s errors ]
}
row 'a value is read and written byte for byte, and a pipe may close early' values_are_bytes

# The same commands as etcdctl's, which takes part on the other side.
turns_are_taken() {
  start_member h
  use_store
  "$root/holdfast" lock --ttl 600 job sleep 600 &
  local holder=$!
  echo "$holder" >>"$work/pids"
  await 60 eval '[ -n "$(ctl get --prefix job/)" ]'
  ends 1 hold lock --wait 0s job true
  expect 'another client holds the lock job' "$said"
  # Told to end, it ends its program first, and the next one need not wait for the lease.
  kill -TERM "$holder"
  expect '^ETCD_LOCK_KEY=job/[0-9a-f]+$' "$(ctl --command-timeout 8s lock job env)"
  ends 7 hold lock job sh -c 'exit 7'
  ends 127 hold lock job no-such-program --at-all
  ends 2 hold lock job --ttl 5 true
  expect '--ttl follows NAME' "$said"
  "$root/holdfast" elect place here >leader &
  echo $! >>"$work/pids"
  await 60 grep -q '^here$' leader
  expect '^here$' "$(timeout 10 etcdctl --endpoints "${H#http://}" elect place --listen)"
}
row 'locks and elections are shared with etcdctl, and given back at once' turns_are_taken

transactions_and_leases() {
  start_member h
  use_store
  hold put a 1
  local script='val("a") = "1"

put a "two words"
get a --print-value-only

get a'
  expect '^SUCCESS  OK  two words $' "$(hold txn <<<"$script" | tr '\n' ' ')"
  expect '^FAILURE  a two words $' "$(hold txn <<<"$script" | tr '\n' ' ')"
  # Behind the header, which is etcd's to fill.
  expect "$(ctl txn -w json <<<"$script" | sed 's/.*},"resp/"resp/; s/[][{}]/\\&/g; s/"header[^}]*}/"header[^}]*}/g')" \
    "$(hold txn -w json <<<"$script")"
  local lease
  lease=$(hold lease grant 100 | cut -d' ' -f2)
  expect "^lease $lease keepalived with TTL\(100\)$" "$(hold lease keep-alive "$lease" --once)"
  ends 1 hold lease keep-alive 1f --once
  expect 'lease 1f expired or revoked' "$said"
  expect '^compacted revision 2$' "$(hold compact 2 --physical)"
  ends 1 hold get a --rev 1
}
row 'transactions, leases and compactions in the words of etcdctl' transactions_and_leases

shells_complete() {
  hold completion bash >completion
  expect '^lock$' "$(bash -c '. ./completion; COMP_WORDS=(holdfast lo) COMP_CWORD=1; _complete_holdfast
    printf "%s\n" "${COMPREPLY[@]}"')"
  expect "__fish_seen_subcommand_from lease.* -a 'timetolive'" "$(hold completion fish)"
}
row 'shells complete commands' shells_complete

fish_completes() {
  hold completion fish >completion.fish
  expect '^timetolive' "$(HOME=$PWD fish --no-config -c 'function holdfast; end; source completion.fish; complete -C "holdfast lease ti"')"
}
row_with fish 'fish completes commands' fish_completes

# Only a terminal makes zsh complete.
zsh_completes() {
  hold completion zsh >completion.zsh
  zsh -n completion.zsh
  HOME=$PWD timeout 60 zsh -f -c '
    zmodload zsh/zpty
    zpty person zsh -f -i
    zpty -w person "holdfast() { echo asked \$* end }; source ./completion.zsh"
    zpty -w person $'"'holdfast lease ti\\t'"'
    zpty -r person seen "*asked lease* end*"
    print -r -- $seen' >seen
  expect 'asked lease timetolive end' "$(cat seen)"
}
row_with zsh 'zsh completes commands' zsh_completes

# A Java that only says what it was given shows which command the launcher has found. The real one tells it the command.
launcher_finds_the_command() {
  local name
  mkdir -p java/bin package/prepared
  echo 'JAVA_VERSION="17.0.1"' >java/release
  printf '#!/bin/sh\ncase $3 in *CommandLineRunner) exec java "$@" ;; esac\necho "$@"\n' >java/bin/java
  chmod +x java/bin/java
  cp -r "$root/holdfast" "$root/server/app/src/main/launcher" package
  ln -s "$root/server/app/target/quarkus-app" package/app
  started() { JAVA_HOME=$PWD/java HOLDFAST_ARCHIVE=never HOLDFAST_OPTS='' JAVA_OPTS='' package/holdfast "$@" 2>&1 || true; }
  touch -r package/app/quarkus-run.jar package/prepared/client.jar
  for name in get help snapshot bench; do
    expect "client.jar [a-z.]*Main $name add demo$" "$(started "$name" add demo)"
  done
  expect 'client.jar [a-z.]*Main --endpoints h get k$' "$(started --endpoints h get k)"
  expect 'client.jar [a-z.]*Main -w json get server$' "$(started -w json get server)"
  [[ $(started --endpoints h snapshot save file) != *TieredStopAtLevel* ]]
  for name in server doctor debug rehearse; do
    expect "lib/main/[^:]* [a-z.]*Main $name$" "$(started "$name")"
  done
  expect 'lib/main/[^:]* [a-z.]*Main --name bench doctor backup$' "$(started --name bench doctor backup)"
  # The jar of another build, later or earlier, has other code.
  for name in tomorrow 2001-01-01; do
    touch -d "$name" package/prepared/client.jar
    expect 'lib/main/[^:]* [a-z.]*Main get k$' "$(started get k)"
  done
  expect 'TieredStopAtLevel=4 .*GHASH' "$(started get k --endpoints https://h)"
  expect 'TieredStopAtLevel=1 .*Main --user demo get k$' "$(started --user demo get k)"
  expect 'TieredStopAtLevel=1 .*Main role add server$' "$(started role add server)"
  expect 'ExitOnOutOfMemoryError' "$(started --name n1 server)"
  # The heap's layout follows the user's options.
  sized() { JAVA_HOME=$PWD/java HOLDFAST_ARCHIVE=never HOLDFAST_OPTS=$1 JAVA_OPTS='' package/holdfast server; }
  expect 'MaxNewSize=42m .*Xmx128m' "$(sized -Xmx128m)"
  expect 'Xms40m .*Xmn32m' "$(sized -Xmn32m)"
  expect 'holdfast.home=[^ ]*package .*Main demo$' "$(started demo)"
  expect 'holdfast.home=[^ ]*package .*Main -w json demo$' "$(started -w json demo)"
  # A trial run that had the member's variables would open its files, and join its cluster.
  printf '#!/bin/sh\necho "trial ${ETCD_WAL_DIR:-}${NOTIFY_SOCKET:-}."\n' >java/bin/java
  for name in prepare server; do
    ETCD_WAL_DIR=wal NOTIFY_SOCKET=notify JAVA_HOME=$PWD/java HOLDFAST_ARCHIVE='' package/holdfast "$name" >member
  done
  expect '^trial \.$' "$(cat package/prepared/holdfast-trial.log)"
  expect '^trial walnotify\.$' "$(cat member)"
}
row 'the launcher takes no name or value for the command, and keeps settings from its trial' launcher_finds_the_command

certificates_are_examined() {
  local url=https://127.0.0.1:0
  local flags=(--data-dir data --listen-client-urls "$url" --advertise-client-urls https://127.0.0.1:1
    --listen-peer-urls http://127.0.0.1:0 --cert-file member.pem --key-file member.key)
  openssl req -newkey rsa:2048 -nodes -subj /CN=member -keyout member.key -out member.csr
  # Unlike x509, ca takes any dates.
  : >index
  printf '%s\n' '[ca]' default_ca=own '[own]' database=index serial=serial new_certs_dir=. policy=any '[any]' commonName=supplied >ca.conf
  openssl ca -batch -notext -config ca.conf -create_serial -md sha256 -selfsign -keyfile member.key -in member.csr \
    -startdate 20200101000000Z -enddate 20200102000000Z -out member.pem
  ends 1 hold doctor "${flags[@]}"
  expect 'WRONG certificates: .*member.pem.* expired.*2020-01-02' "$said"
  echo 'no certificate' >member.pem
  ends 1 hold doctor "${flags[@]}"
  expect 'WRONG certificates: .*member.pem' "$said"
}
row 'doctor finds a certificate that has expired or cannot be loaded' certificates_are_examined

permissions_are_examined() {
  local restricted=() doctor
  # Without this capability, modes apply to root too.
  [ "$(id -u)" != 0 ] || restricted=(setpriv --bounding-set=-dac_override --inh-caps=-dac_override)
  start_member h --data-dir data
  kill "$pid"
  wait "$pid" || true
  doctor=("${restricted[@]}" "$root/holdfast" doctor --data-dir data --listen-client-urls "$H" --advertise-client-urls "$H"
    --listen-peer-urls "http://127.0.0.1:$(free_port)")
  chmod 500 data/member/wal
  ends 1 "${doctor[@]}"
  chmod 700 data/member/wal
  expect 'no write permission for .*member/wal: ' "$said"
  chmod 400 data/member/vote
  ends 1 "${doctor[@]}"
  expect 'startup: .*vote.*AccessDeniedException' "$said"
}
row_with setpriv 'doctor finds a directory and a file that the member cannot write' permissions_are_examined

a_member_is_examined() {
  start_member h
  local flags=(--name h --data-dir "$PWD/h.data" --listen-client-urls "$H" --advertise-client-urls "$H"
    --listen-peer-urls http://127.0.0.1:0 --initial-advertise-peer-urls http://127.0.0.1:1
    --initial-cluster h=http://127.0.0.1:1)
  expect "member: running and ready at $H" "$(hold doctor "${flags[@]}")"
  kill -TERM "$pid"
  await 60 has_ended
  expect 'ports: free' "$(hold doctor "${flags[@]}")"
  hold_port silent
  ends 1 hold doctor "${flags[@]}" --listen-client-urls "http://127.0.0.1:$port"
  expect 'WRONG ports: cannot listen on' "$said"
  expect 'the WAL checksums are valid' "$said"
  local segments=(h.data/member/wal/*.wal)
  head -c 6000 /dev/zero | tr '\0' x | dd of="${segments[0]}" bs=1 seek=520 conv=notrunc
  ends 1 hold doctor "${flags[@]}"
  expect 'WRONG data: the WAL is corrupt at byte' "$said"
  rm "${segments[@]}"
  ends 1 hold doctor "${flags[@]}"
  expect 'WRONG startup: the WAL .* is new, but this member has taken part' "$said"
}
row 'a member is examined while it runs and while it is down' a_member_is_examined

a_mirror_follows() {
  start_member other
  local other=$H other_pid=$pid other_port=${H##*:}
  start_member h
  use_store
  hold put config/a 1
  "$root/holdfast" make-mirror "${other#http://}" --prefix config/ --dest-prefix copy/ >mirror.log 2>&1 &
  echo $! >>"$work/pids"
  copied() { [ "$(hold --endpoints "$other" export copy | tr '\n' ' ')" = "$1" ]; }
  await 60 copied "a: '1' "
  printf '\nput config/b "two words"\nput elsewhere x\ndel config/a\n\n\n' | hold txn
  await 60 copied 'b: two words '
  kill -9 "$other_pid"
  hold put config/c 3
  same_port=$other_port start_member other
  await 60 copied "b: two words c: '3' "
}
row 'a mirror follows, and waits for a store that is away' a_mirror_follows

etcd_gets_large_revisions_in_parts() {
  local P
  H=http://127.0.0.1:$(free_port) P=http://127.0.0.1:$(free_port)
  etcd --data-dir other --listen-client-urls "$H" --advertise-client-urls "$H" --listen-peer-urls "$P" \
    --initial-advertise-peer-urls "$P" --initial-cluster "default=$P" >etcd.log 2>&1 &
  pid=$! log=etcd.log
  echo "$pid" >>"$work/pids"
  await 30 serves
  local other=$H
  start_member h
  use_store
  { seq -f 'k%03g=v' 201; echo password=canary; } >many.properties
  hold import config/shop many.properties
  "$root/holdfast" make-mirror "$other" --rev 2 >mirror.log 2>&1 &
  echo $! >>"$work/pids"
  H=$other
  await 60 eval '[ "$(ctl get --prefix config/ --keys-only | grep -c .)" = 202 ]'
  expect 'revision 2 is written in several parts' "$(cat mirror.log)"
  ends 0 hold copy config/shop config/bank --dry-run --endpoints "$other"
  expect 'config/bank/password holds a secret and is left out' "$said"
  ends 0 hold copy config/shop config/bank --with-secrets --endpoints "$other"
  expect '202 keys change in 4 transactions' "$said"
  expect '^\+ \*\*\*$' "$said"
}
row 'a mirror and a copy write a large revision to etcd in parts' etcd_gets_large_revisions_in_parts

a_mirror_signs_in() {
  start_member_with_users
  local guarded=$H
  start_member open
  use_store
  ctl put config/a 1
  ends 5 timeout 60 "$root/holdfast" make-mirror "$guarded" --prefix config/ --dest-user ann:falsch
  echo geheim >password
  "$root/holdfast" make-mirror "$guarded" --prefix config/ --dest-user ann --dest-password-file password >mirror.log 2>&1 &
  echo $! >>"$work/pids"
  H=$guarded
  await 60 eval '[ "$(ctl --user ann:geheim get config/a --print-value-only)" = 1 ]'
}
row 'a mirror signs in at its destination' a_mirror_signs_in

flags_of_etcdctl() {
  start_member h --watch-progress-notify-interval 200ms
  use_store
  local lease line
  lease=$(ctl lease grant 3600 | cut -d' ' -f2)
  ctl put k/b $'say "ä"\n'
  ctl put k/a 2
  ctl put k/c 3
  hold put k/a --ignore-value --lease "$lease"
  expect '^2$' "$(hold put k/a 4 --ignore-lease --prev-kv)"
  expect 'k/a' "$(ctl lease timetolive "$lease" --keys)"
  ends 2 hold put k/a 5 --ignore-value
  for line in '--sort-by modify --order descend --limit 2' '--sort-by=CREATE --hex --consistency=s'; do
    # shellcheck disable=SC2086
    diff <(ctl get --prefix k/ $line) <(hold get --prefix k/ $line)
  done
  [ "$(hold get --prefix k/ --keys-only --min-create-rev 3 --max-mod-rev 4)" = k/c ]
  expect '^\| k/a \| +4 \| +3 \| +6 \|$' "$(ETCDCTL_WRITE_OUT=table hold get k/a)"
  local program=(sh -c 'env | grep -E "^ETCD_WATCH_(EVENT|KEY|VALUE)" | sort >"$0"; exit 3')
  ends 1 ctl watch k/b --rev 1 -- "${program[@]}" theirs
  ends 1 timeout 60 "$root/holdfast" watch k/b --rev 1 -- "${program[@]}" ours
  diff theirs ours
  ends 1 timeout 60 "$root/holdfast" watch k/b --rev 1 -- /bin/false
  "$root/holdfast" watch k/b --rev 1 -- true >range 2>&1 &
  echo $! >>"$work/pids"
  await 60 grep -q '^k/c$' range
  "$root/holdfast" watch --progress-notify -w simple -- -quiet >progress 2>&1 &
  echo $! >>"$work/pids"
  await 60 grep -q '^progress notify: 6$' progress
  echo piped | hold user add root --interactive=false
  ctl user grant-role root root
  ctl auth enable
  export HOLDFAST_USER=root:piped
  expect '^Downgrade enable success' "$(hold downgrade enable 3.5)"
  expect '"etcdcluster":"3.5' "$(curl -s "$H/version")"
  hold downgrade cancel
  ends 1 hold downgrade validate 3.1
  hold --endpoints "$H" backup save saved.db
  [ -s saved.db ]
}
row 'flags and commands that people know from etcdctl' flags_of_etcdctl

etcd_format_after_encryption() {
  hold encryption new-key >keys
  start_member h --encryption-key-file keys
  export HOLDFAST_ENDPOINTS=$H
  hold snapshot save before.db --format etcd
  hold encryption add secrets/
  hold put secrets/a canary
  hold encryption remove secrets/
  hold encryption rewrite secrets/
  ctl compact --physical 3
  ends 1 hold snapshot save after.db --format etcd
  expect 'encryption at rest' "$said"
  expect 'make-mirror' "$said"
  ends 1 compgen -G 'after.db*'
  hold snapshot save after.db
}
row 'a snapshot in the etcd format is refused after encryption was used, with that cause' etcd_format_after_encryption

debug_has_no_secrets() {
  local key token
  key=$(hold encryption new-key)
  echo "$key" >keys
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=h -keyout tls.key -out tls.pem
  # A careless command: it writes its secrets into the member's log.
  export ETCD_ENCRYPTION_KEY_COMMAND='VAULT_TOKEN=canary-vault; cat keys tls.key >&2; cat keys'
  export ETCD_INITIAL_CLUSTER_TOKEN=canary-cluster ETCD_LOG_LEVEL=debug OTHER_SECRET=canary-variable
  export JAVA_TOOL_OPTIONS=-Dpassword=canary-option
  start_member h
  use_store
  ctl put a canary-value
  ctl user add root:canary-password
  ctl user grant-role root root
  ctl auth enable
  token=$(curl -sf "$H/v3/auth/authenticate" -d '{"name":"root","password":"canary-password"}' | sed 's/.*"token":"\([^"]*\).*/\1/')
  curl -sf -H "Authorization: $token" "$H/v3/kv/range" -d '{"key":"YQ=="}'
  echo "a wrapper says: $ETCD_ENCRYPTION_KEY_COMMAND https://ann:canary-url@vault.invalid" >>"$log"
  local flags=(--name h --data-dir "$PWD/h.data" --listen-client-urls "$H" --advertise-client-urls "$H"
    --listen-peer-urls http://127.0.0.1:0)
  hold debug "${flags[@]}" -o up.zip
  python3 -m zipfile -e up.zip up
  expect '^600$' "$(stat -c %a up.zip)"
  grep 'ready to serve client requests' up/log.txt
  grep '^etcd_server_has_leader 1' up/metrics.txt
  grep -m 1 'at io.holdfast.server.node' up/stacks.txt
  grep -x -- '--log-level=debug' up/settings.txt
  ends 1 hold debug "${flags[@]}" -o up.zip
  kill -9 "$pid"
  await 60 has_ended
  hold debug "${flags[@]}" -o down.zip --log "$log"
  python3 -m zipfile -e down.zip down
  grep 'metrics and stacks: no member' down/missing.txt
  grep 'a wrapper says' down/log.txt
  ends 1 grep -rF -e canary -e "${key: -40}" -e "$token" -e "$(sed -n 3p tls.key)" up down
}
row 'debug packs what is known of a member, without its secrets' debug_has_no_secrets

debug_of_refused_settings() {
  echo 'a wrapper says: canary-cluster' >member.log
  printf '%s\n' 'data-dir: data' 'initial-cluster-token: canary-cluster' 'log-outputs: [member.log]' >common.yaml
  local wrong
  # A value that is none, and two that do not go together.
  for wrong in 'election-timeout: soon' 'archive-interval: 1m'; do
    { cat common.yaml; echo "$wrong"; } >settings.yaml
    hold debug --config-file settings.yaml -o debug.zip
    python3 -m zipfile -e debug.zip parts
    grep "WRONG settings: .*${wrong%:*}" parts/doctor.txt
    grep -x -- "--${wrong/: /=}" parts/settings.txt
    grep 'a wrapper says' parts/log.txt
    ends 1 grep -r canary parts
    rm -r debug.zip parts
  done
  echo '{ no yaml' >settings.yaml
  ends 0 hold debug --config-file settings.yaml -o debug.zip
  expect 'without the settings in the configuration file: .*invalid YAML' "$said"
}
row 'debug packs what it can of a member that refuses its settings' debug_of_refused_settings
