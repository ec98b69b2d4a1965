#!/usr/bin/env bash
# Runs the manual's maintenance procedures from the tarball, under writes and with the Quarkus example.
#
#   integration-tests/drill.sh year [TARBALL]
#
# With a tarball, the libraries must already be packaged. FIRST_PORT (24600) is the first of 70 loopback ports.
# INIT_WITH names the launcher of an earlier release, which then writes the folder. A failed run keeps its files.
# ONLY=folder runs just the steps with a stale and a lost folder, without the application.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
case ${ONLY:=} in '' | folder) ;; *) echo "ONLY must be empty or folder" >&2; exit 2 ;; esac
if [ $# = 0 ]; then
  [ -n "$ONLY" ] || (cd "$root" && ./mvnw -B -ntp -q -DskipTests -pl config-source/microprofile,config-source/spring -am package)
  set -- "$("$root/src/main/packaging/build" archive)"
fi
WORK=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-year.XXXXXX")
mkdir "$WORK/program" "$WORK/operator"
tar -xzf "$1" -C "$WORK/program" --strip-components 1
cd "$WORK/operator"
INSTALL_MEMBER=$WORK/program/install-member
first_port=${FIRST_PORT:-24600}
export PATH=$WORK/program:$PATH HOLDFAST_DIAL_TIMEOUT=60s HOLDFAST_COMMAND_TIMEOUT=60s
HOLDFAST_ARCHIVE='' holdfast prepare
export HOLDFAST_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'
. "$root/integration-tests/packages/support.sh"
. "$root/integration-tests/year/hosts.sh"

finish() {
  local status=$? name
  for name in prober writer shop n{1..6}; do stop "$name" KILL; done
  if [ "$status" = 0 ]; then rm -rf "$WORK"; else echo "FAILED; see $WORK"; fi
}
trap finish EXIT
trap 'exit 1' HUP INT TERM

address() { echo "localhost:$((first_port + 10 * ${1#n}))"; }
members() { (cd cluster && echo n?); }
background() { ("${@:2}" >"$WORK/$1.log" 2>&1 & echo $! >"$WORK/$1.pid"); }

# Runs a section of the manual, with loopback addresses for its hosts.
walk() { # walk PAGE HEADING [SED-SCRIPT]
  local commands name
  commands=$(awk -v title="$2" '/^```/ { code = /^```sh/; next }
    !code && /^#+ / { sub(/^#+ /, ""); wanted = $0 == title } wanted && code' "$root/docs/$1.md" | sed "${3:-}")
  [ -n "$commands" ] || { echo "$1 has no commands under $2"; return 1; }
  for name in n{1..6}; do
    commands=$(sed -E "s/$name:2379/$(address "$name")/
      s/( init.*| cluster add.*| cluster replace n.) $name( |\$)/\1 $name=$(address "$name")\2/" <<<"$commands")
  done
  echo "--- $2"
  eval "$commands"
}

# Each acknowledged key is listed in the file "written".
write() {
  local number=0 url urls current
  while sleep 0.5; do
    # While the folder is lost, the last endpoints remain.
    if current=$(sed -n "/ENDPOINTS/{s/.*='//;s/[,']/ /g;p}" cluster/admin/env.sh); then urls=$current; fi
    for url in $urls; do
      number=$((number + 1))
      if curl -fsS -m 20 --cacert "$WORK/ca.pem" -u "writer:$(<"$WORK/password")" -X PUT -H 'Content-Type: text/plain' \
        -d "$1-$number" "$url/api/v1/keys/year/$1-$number"; then
        echo "$1-$number" >>"$WORK/written"
        break
      fi
    done
  done
}

greeting() { curl -fsS -m 30 "http://127.0.0.1:$first_port/greeting"; }
greets() { [ "$(greeting)" = "$1" ]; }
probe() { while sleep 0.5; do greeting | grep '^step' || echo "the application gave no stored value" >>"$WORK/failures"; done; }
has_written() { [ "$(wc -l <"$WORK/written")" -gt "$1" ]; }
distribute_ca() { cp cluster/admin/ca.pem "$WORK/ca.new" && mv "$WORK/ca.new" "$WORK/ca.pem"; }
doctor() { holdfast doctor --config-file "$WORK/$1/holdfast.yaml"; }

step=0
check() {
  local name findings
  step=$((step + 1))
  holdfast put config/shop/greeting "step$step" >/dev/null
  [ -n "$ONLY" ] || await greets "step$step"
  await has_written "$(wc -l <"$WORK/written")"
  sort "$WORK/written" >"$WORK/expected"
  holdfast get --prefix year/ --print-value-only | sort | comm -13 - "$WORK/expected" | sed 's/^/lost write /' >>"$WORK/failures"
  for name in $(members); do
    findings=$(doctor "$name") || echo "doctor fails on $name" >>"$WORK/failures"
    # The limits of this machine are not the manual's.
    sed -E '/^(ok |note +machine:)/d' <<<"$findings" >>"$WORK/failures"
  done
  [ ! -s "$WORK/failures" ] || { cat "$WORK/failures"; return 1; }
  echo "ok: $1 ($(members); $(wc -l <"$WORK/expected") writes; $SECONDS s)"
}

install_from() { tar -C "$1/$2" -cf - . | "$INSTALL_MEMBER" "$WORK/$2"; } # install_from FOLDER HOST

# A second administrator has the folder "stale", from before the last change of the certificates.
stale_copy() {
  refused 'older than the installed' install_from stale n1
  refused 'out of date' holdfast cluster add "n4=$(address n4)" --directory stale
  cmp cluster/n1/peer-ca.pem "$WORK/n1/peer-ca.pem"

  # A copy by hand gets past install-member, but not past the member.
  openssl req -new -key "$WORK/n1/server.key" -subj /CN=n1 |
    openssl x509 -req -CA cluster/ca/server/ca.pem -CAkey cluster/ca/server/ca.key -set_serial 1 -days 0 \
      -extfile <(echo subjectAltName=DNS:localhost) -out "$WORK/expired.pem"
  sleep 1
  mv "$WORK/expired.pem" "$WORK/n1/server.pem"
  await keeps_certificate n1
  refused 'WRONG certificates: .*server.pem .*has expired' doctor n1
  copy n1
  check 'a stale copy'
}

keeps_certificate() {
  curl -fsS --cacert "$WORK/ca.pem" "https://$(address "$1")/health" && grep 'previous ones stay in use.*expired' "$WORK/$1.log"
}

# Counts the writer's connections that were refused, or failed in TLS.
failed_connections() { grep -cE '^curl: \((7|35|60)\)' "$WORK/writer.log" || true; }

lost_folder() {
  local before processes
  before=$(failed_connections) processes=$(cat "$WORK"/n?.pid)
  mv cluster lost
  walk operate/recover 'Fetch the files from the hosts'
  distribute_ca
  refused 'previous step' holdfast cluster rotate-ca issue
  walk operate/recover 'Replace the lost CAs'
  distribute_ca
  cmp cluster/ca/server/ca.pem "$WORK/ca.pem"
  cmp cluster/ca/peer/ca.pem "$WORK/n1/peer-ca.pem"
  cmp lost/admin/encryption-keys cluster/admin/encryption-keys
  refused 'older than the installed' install_from lost n1
  walk operate/tls 'Renew the certificates'
  check 'a lost folder'
  expect "^$before\$" "$(failed_connections)"
  [ "$processes" = "$(cat "$WORK"/n?.pid)" ]
}

guide=operate/install
walk $guide 'Set up three members' "s|^holdfast init|${INIT_WITH:-holdfast} init|"
walk $guide 'Copy the folders'
distribute_ca
openssl rand -hex 16 >"$WORK/password"
holdfast user add writer --new-password-file "$WORK/password"
holdfast user grant-role writer root
holdfast put config/shop/greeting step0
: >"$WORK/written"
if [ -n "$ONLY" ]; then
  background writer write before
  cp -Rp cluster stale
  walk operate/tls 'Renew the certificates'
  stale_copy
  lost_folder
  echo PASSED
  exit
fi
sed -i "s|rootcert=[^&]*|rootcert=$WORK/ca.pem|" application.properties
export HOLDFAST_SECRETS_DIR=$PWD/secrets
"$root/integration-tests/build-example.sh" quarkus "$WORK/shop" application.properties -q -Dmaven.test.skip package
background shop java -Xmx128m -XX:TieredStopAtLevel=1 "-Duser.home=$WORK/shop" -Dquarkus.http.host=127.0.0.1 "-Dquarkus.http.port=$first_port" \
  -Dholdfast.config.startup-timeout=2m -jar "$WORK/shop/target/quarkus-app/quarkus-run.jar"
await greets step0
background prober probe
background writer write before
walk operate/monitor 'Changing the log level at runtime'
walk $guide 'Change a setting'
check 'a changed setting'

walk operate/tls 'Renew the certificates'
check 'renewed certificates'

cp -R cluster outdated
walk $guide 'Rotate the encryption key'
check 'a new encryption key'

holdfast cluster rotate-ca trust
refused 'previous step' holdfast cluster rotate-ca issue
walk operate/tls 'Trust the new CAs'
distribute_ca
cp -Rp cluster stale
walk operate/tls 'Switch to the new CAs'
distribute_ca
refused 'certificate' curl -sS --cacert outdated/admin/ca.pem "https://$(address n1)/health"
[ "$(cat "$WORK/ca.pem" "$WORK/n1/peer-ca.pem" | grep -c BEGIN)" = 2 ]
check 'new CAs'

stale_copy
lost_folder

stop n3 KILL
rm -r "$WORK/n3"
walk operate/members 'Replacing a failed member'
check 'a replaced host'

walk operate/members 'Adding a member'
grep -q quota-backend-bytes "$WORK/n6/holdfast.yaml"
check 'five members'

rm cluster/admin/root-password
walk operate/access 'Lost root password' 's/^until \([^;]*\); do.*/await \1/'
expect ResetRootPassword "$(holdfast audit --by root)"
refused 'wrong password' holdfast user list --password-file outdated/admin/root-password
check 'a new root password'

walk operate/recover 'Copying the backups'
scheduled=(backups/*.db)
holdfast cluster restore "${scheduled[0]}" --dry-run
cp "$WORK/written" "$WORK/backed-up"
# A linearizable read makes n1 apply all of those writes.
holdfast get config/shop/greeting --endpoints "https://$(address n1)"
walk operate/recover 'Taking a backup'
refused 'keys that the folder lacks' holdfast cluster restore backup.db --directory outdated
for name in $(members); do stop "$name" KILL; rm -r "${WORK:?}/$name"; done
stop writer KILL
mkdir "$WORK/rescuer"
mv cluster backup.db "$WORK/rescuer"
cd "$WORK/rescuer"
walk operate/recover 'Restoring from a backup' "/systemctl stop/d;s/n1 n2 n3/$(members)/"
mv "$WORK/backed-up" "$WORK/written"
background writer write after
check 'a restore after the loss of all hosts'

walk operate/members 'Removing a member'
check 'a removed member'

stop writer KILL
holdfast get config/shop/greeting --endpoints "https://$(address n1)"
for name in n2 n4 n5; do stop "$name" KILL; rm -r "${WORK:?}/$name"; done
walk operate/recover 'Quorum loss'
holdfast cluster add n2
copy n1 n2
. cluster/admin/env.sh
background writer write forced
check 'a recovery from quorum loss'
echo "PASSED: the application answered all $(wc -l <"$WORK/prober.log") requests"
