# The commands for many keys at once: import, export, edit, diff, copy and rollback.

folders_as_files() {
  start_member h --audit-log "$PWD/audit.log"
  use_store
  printf '\xef\xbb\xbfdb:\r\n  host: n1\r\n  port: 5432\r\ngreeting: hello\r\n' >shop.yaml
  expect '^changed 3 keys' "$(hold import config/shop shop.yaml)"
  expect '^nothing to change$' "$(hold import config/shop/ shop.yaml --replace)"
  expect '^n1$' "$(hold get config/shop/db/host --print-value-only)"
  curl -sf -X PUT -H 'Content-Type: application/json' -d '{"max": 5}' "$H/api/v1/keys/config/shop/pool"
  local before
  before=$(ctl get nothing -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')

  EDITOR='sed -i -e s/hello/ahoy/ -e /host/d -e s/5}/6}/' hold edit config/shop >edited
  expect '^- hello$' "$(cat edited)"
  expect '^\+ ahoy$' "$(cat edited)"
  ends 1 hold get config/shop/db/host
  expect '^content-type: application/json' "$(curl -si "$H/api/v1/keys/config/shop/pool" | tr A-Z a-z)"
  # What somebody else does while the editor is open is not lost.
  export H
  EDITOR='sh -c "curl -sf -X PUT -d theirs $H/api/v1/keys/config/shop/greeting; sed -i s/ahoy/mine/ \$0"' \
    ends 1 hold edit config/shop
  expect 'config/shop/greeting: another client has modified this key' "$said"
  expect '^theirs$' "$(hold get config/shop/greeting --print-value-only)"
  grep -q 'greeting: mine' "$(sed -n 's/.*saved in \(.*\)\.$/\1/p' <<<"$said")"

  expect '^revision [0-9]+, 20[0-9-]+T[0-9:.]+Z$' "$(hold history config/shop/greeting)"
  hold put config/vault/word hunter2 >/dev/null
  hold put config/vault,prod/password "\${word}" >/dev/null
  expect '^\+ \*\*\*$' "$(hold history config/vault/word)"
  [[ $(hold history config/vault/word -w json) != *hunter2* ]]
  # The editor gets a secret only on request, and a file without it does not delete it.
  hold put config/vault/size 1 >/dev/null
  EDITOR='sed -i -e s/1/2/ -e s/hunter2/seen/' hold edit config/vault
  expect '^2 hunter2$' "$(hold get --prefix config/vault/ --print-value-only | xargs)"
  EDITOR='sed -i s/hunter2/seen/' hold edit config/vault --reveal
  expect '^seen$' "$(hold get config/vault/word --print-value-only)"
  EDITOR='sed -i "\$a word: new"' hold edit config/vault
  expect '^new$' "$(hold get config/vault/word --print-value-only)"
  hold del --prefix config/vault >/dev/null
  expect 'deleted$' "$(hold history config/shop/db/host)"
  hold rollback config/shop/ "$before" --dry-run
  expect '^theirs$' "$(hold get config/shop/greeting --print-value-only)"
  hold rollback config/shop/ "$before"
  expect '^hello$' "$(hold get config/shop/greeting --print-value-only)"
  hold copy config/shop config/test
  expect '^application/json$' "$(curl -s -o value -w '%{content_type}' "$H/api/v1/keys/config/test/pool")"
  diff <(hold export config/shop -o properties) <(hold export config/test -o properties)
  expect '^db/port=5432$' "$(hold export config/test -o properties)"
  # A failed export, or a folder that is misspelled, deletes nothing.
  : >empty.yaml
  ends 1 hold import config/shop empty.yaml --replace
  ends 1 hold copy config/shp config/shop --replace
  EDITOR='cp /dev/null' ends 1 hold edit config/shop
  expect '^hello$' "$(hold get config/shop/greeting --print-value-only)"
  # Whoever has typed much while the store went away has it still.
  export pid
  EDITOR='sh -c "kill -9 $pid; sed -i s/hello/long/ \$0"' HOLDFAST_COMMAND_TIMEOUT=1s ends 4 hold edit config/shop
  grep -q 'greeting: long' "$(sed -n 's/.*saved in \(.*\)\.$/\1/p' <<<"$said")"
  ends 2 hold import config/shop nowhere.yaml
  expect 'nowhere.yaml: no such file' "$said"
}
row 'folders as files, in an editor, copied and brought back' folders_as_files

application_files() {
  start_member h
  use_store
  printf 'ports: [80, 443]\nmotd: |\n  hello\n---\nspring: {profiles: dev}\ndb: {url: mem}\n' >application.yaml
  ends 0 hold diff config/shop --file application.yaml --encoding utf-8
  expect '^config/shop,dev/db/url$' "$said"
  ends 0 hold import config/shop application.yaml
  expect 'read as YAML with 2 documents' "$said"
  expect '^mem$' "$(hold get config/shop,dev/db/url --print-value-only)"
  hold import config/shop - <<<'ports: [80]'
  expect '^config/shop/ports\[0\]$' "$(hold get config/shop/ports --prefix --keys-only | xargs)"
  expect '^%dev.db.url=mem motd=hello\\n ports=80 ports\[0\]=80 $' \
    "$(hold export config/shop --style application -o properties | tr '\n' ' ')"

  printf '\xff\x00' | curl -sf -X PUT -H 'Content-Type: image/png' --data-binary @- "$H/api/v1/keys/config/shop/logo"
  hold export config --style exact -o json >exact.json
  hold import restored exact.json
  diff exact.json <(hold export restored --style exact -o json)
  expect '^image/png$' "$(curl -s -o value -w '%{content_type}' "$H/api/v1/keys/restored/shop/logo")"

  printf 'A=1\nexport B="two words"\n' >settings
  ends 2 hold import env settings
  expect 'settings, line 1, column 1: .*--format env' "$said"
  hold import env settings --format env
  expect '^two words$' "$(hold get env/b --print-value-only)"

  ends 1 hold rollback config/shop 2
  expect 'a folder of that name; to roll it back, add the slash: config/shop/' "$said"
  ends 1 hold export nosuch
  expect 'there are no keys under nosuch/' "$said"
}
row 'the files of applications are imported and exported' application_files

profiles_stay_protected() {
  hold encryption new-key >keys
  start_member_with_users --encryption-key-file keys
  export HOLDFAST_USER=root:rootpw
  printf 'db.password=a\n%%dev.db.password=canary\n' | tee application-dev.properties >shop.properties
  hold encryption add config/shop/
  ends 0 hold import config/shop shop.properties
  expect 'config/shop/ is encrypted at rest and config/shop,dev/ is not' "$said"
  expect '^canary$' "$(hold get config/shop/%dev.db.password --print-value-only)"
  ends 1 hold import config/shop application-dev.properties
  expect 'holdfast encryption add config/shop,dev/' "$said"
  local token
  token=$(curl -sf "$H/v3/auth/authenticate" -d '{"name":"root","password":"rootpw"}' | sed 's/.*"token":"\([^"]*\).*/\1/')
  expect '"folders":\["config/shop/"\]' \
    "$(curl -s -H "Authorization: $token" --data-binary @shop.properties "$H/api/v1/parse?format=properties&prefix=config/shop")"
  ends 1 grep -rl canary --exclude='*.properties' .
  ends 0 hold import config/cart shop.properties --user ann:geheim
  expect 'if config/cart/ is encrypted at rest' "$said"

  hold tenant set team --prefix team/ --owner team --default-ttl 1d
  ctl --user root:rootpw user grant-role ann team
  ends 0 hold import team shop.properties --user ann:geheim
  expect 'no permission for team,dev/' "$said"
  hold import team - <<<'hosts: [a, b]'
  hold import team - <<<'hosts: [z]'
  expect '^team/hosts\[0\]$' "$(hold get team/hosts --prefix --keys-only | xargs)"
}
row 'the profile sections of files stay encrypted and within a tenant' profiles_stay_protected

leases_are_left_alone() {
  start_member h
  use_store
  local former present
  former=$(ctl lease grant 600 | cut -d' ' -f2) present=$(ctl lease grant 600 | cut -d' ' -f2)
  ctl put app/port 1
  ctl put app/lock/former x --lease "$former"
  ctl lease revoke "$former"
  ctl put app/lock/present x --lease "$present"
  ctl put app/port 2
  keys() { ctl get --prefix "$1" --keys-only | xargs; }
  expect '^app/lock/former .*left alone' "$(hold rollback app/ 3)"
  expect '^app/lock/present app/port$' "$(keys app/)"
  expect '^1$' "$(ctl get app/port --print-value-only)"
  hold copy app other
  expect '^other/port$' "$(keys other/)"
  hold import app - --format yaml --replace <<<'port: 3'
  expect '^app/lock/present app/port$' "$(keys app/)"
}
row 'keys with a lease are not brought back, copied or taken from their holder' leases_are_left_alone

many_keys_change() {
  start_member_with_users
  export HOLDFAST_USER=root:rootpw
  seq -f 'k%03g: old' 200 >many.yaml
  ends 0 hold import many many.yaml
  expect '^changed 200 keys at revision 2$' "$said"
  expect '^changed 100 keys at revision 3$' "$(EDITOR='sed -i 1,100s/old/new/' hold edit many)"
  expect '^changed 200 keys at revision 4$' "$(EDITOR="sed -i 's/: .*/: all/'" hold edit many)"
  ctl --user root:rootpw role grant-permission config --prefix=true read half/
  ctl --user root:rootpw role grant-permission config --prefix=true readwrite half/k0
  ends 5 hold import half many.yaml --user ann:geheim
  expect '^$' "$(ctl --user root:rootpw get --prefix half/)"
  seq -f 'k%03g: old' 10001 >more.yaml
  ends 5 hold import half more.yaml --user ann:geheim
  expect 'refused: half/k100: you may not write' "$said"
  expect '^$' "$(ctl --user root:rootpw get --prefix half/)"
  ends 0 hold import half more.yaml
  expect '10001 keys change in 157 transactions' "$said"
}
row 'an edit or import is one revision, and a larger import is checked whole before its first step' many_keys_change

folders_are_compared() {
  start_member h
  use_store
  ctl put live/port 1
  ctl put live/port 2
  ctl put live/only here
  ctl put next/port 1
  echo 'port: 1' >next.yaml
  local other
  for other in next --file=next.yaml --rev=2; do
    ends 0 hold diff live "$other" --endpoints "$H"
    expect '^ *- ?2$' "$said"
    expect '^ *\+ ?1$' "$said"
    expect 'live/only' "$said"
  done
  expect '"revision":5,' "$(ctl get live/port -w json)"
}
row 'a folder is compared with another, a file and its past' folders_are_compared

schemas_in_a_pipeline() {
  start_member h
  use_store
  echo '{"holdfastSchema":1,"application":"shop","provided":[],"properties":[
    {"name":"a.size","type":"int","javaType":"int","required":true},{"name":"db.password","type":"string"},
    {"name":"filler.*.size","type":"int"},{"name":"filler.*.url","type":"string","required":true,"group":"filler.*"}]}' >schema.json
  expect 'error: config/shop/a/size: a.size is required' "$(hold schema set config/shop schema.json)"
  ends 1 hold schema check
  printf 'a: {size: ten, sise: 1}\n' >wrong.yaml
  ends 1 hold import config/shop wrong.yaml --dry-run
  expect 'error: config/shop/a/size: a.size must be a whole number' "$said"
  expect 'warning: .*did you mean a.size\?' "$said"

  # In the order of their names, a value would precede what it refers to, and a transaction would end inside a group.
  { printf 'a.size=${z.base}\n'; printf 'filler.k%s.size=1\nfiller.k%s.url=u\n' $(seq 40 | sed p); printf 'z.base=5\ndb.password=s3cret\n'; } >application.properties
  { cat application.properties; echo 'a.size=${z.base}x'; } >wrong.properties
  ends 1 hold import config/shop wrong.properties
  expect '^$' "$(ctl get --prefix config/)"
  hold import config/shop application.properties
  ends 1 hold del config/shop/z.base
  ends 1 ctl put config/shop/z.base five
  expect 'schema violation \(config/shop/z.base: a.size must be a whole number' "$said"

  local invalid
  hold put config/shop/a.size ten --override-schema
  invalid=$(ctl get nothing -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')
  hold put config/shop,prod/a.size 7
  expect '^a.size +7 +config/shop,prod/ +[0-9]+ +int +\(required\) +hides ten in config/shop/a.size$' \
    "$(hold config show shop --profile prod)"
  expect '^db.password +\*\*\* ' "$(hold config show shop)"
  expect '"value":"s3cret"' "$(hold config show shop --reveal -w json)"
  hold put config/shop/a.size 6
  ends 1 hold rollback config/shop/ "$invalid"

  hold snapshot save backup.db
  hold snapshot restore backup.db --name restored --data-dir restored.data \
    --initial-cluster restored=http://127.0.0.1:1 --initial-advertise-peer-urls http://127.0.0.1:1
  start_member restored
  use_store
  ends 1 hold put config/shop/a.size ten
  expect 'schema violation' "$said"
  diff schema.json <(hold schema get config/shop)
  hold schema delete config/shop
  hold put config/shop/a.size ten
}
row 'a schema is checked by imports and rollbacks, can be overridden, and is restored with a backup' schemas_in_a_pipeline

# Writes the report of a healthy instance of shop, and answers its assignment if it has one.
instance_reports() {
  local assignment trial=''
  mapfile -t assignment < <(ctl get --prefix holdfast/rollouts/chosen/shop/1/)
  if [ "${#assignment[@]}" = 2 ]; then
    trial="{\"run\":\"${assignment[0]##*/}\",\"check\":$(cut -d ' ' -f 2 <<<"${assignment[1]}"),\"ready\":true}"
  fi
  ctl put holdfast/instances/shop/1 "{\"id\":\"1\",\"instance\":\"one\",\"prefixes\":[\"config/shop/\"],\"rollouts\":[$trial]}"
}

rollout_reaches() {
  instance_reports && curl -s "$H/v3/kv/range" -H "Authorization: $token" \
    -d "{\"key\":\"$(printf holdfast/rollouts/records/first | base64)\"}" | jq -r '.kvs[0].value' | base64 -d | grep -q "$1"
}

sign_in_as_root() {
  export HOLDFAST_USER=root:rootpw ETCDCTL_USER=root:rootpw
  token=$(curl -sf "$H/v3/auth/authenticate" -d '{"name":"root","password":"rootpw"}' | jq -r .token)
}

rollouts_with_other_features() {
  local token
  hold encryption new-key >keys
  start_member_with_users --encryption-key-file keys
  sign_in_as_root
  hold encryption add config/shop/
  hold tenant set shop --prefix config/ --owner config --keys 500
  ctl put config/shop/pool/size 10
  ctl put config/shop/old x

  seq 600 | sed 's/.*/many.k&=v/' >many.properties
  ends 1 hold draft create many --application shop --file many.properties
  expect 'quota' "$said"
  head -n 300 many.properties | hold import config/shop - --format properties
  expect '^1$' "$(ctl get --prefix config/shop/many -w json | jq '[.kvs[].mod_revision] | unique | length')"

  hold approval require config/shop
  ends 1 ctl put config/shop,prod/pool/size 1
  expect 'approval required' "$said"
  echo pool.size=1 >small.properties
  ends 0 hold import config/shop,prod small.properties --dry-run
  expect 'refused: config/shop/ changes only through an approved draft' "$said"
  ends 0 hold draft create first --application shop --set pool.size=20 --set db.password=canary --unset old --user ann:geheim
  expect '^\+ \*\*\*$' "$said"
  expect '^config/shop/pool/size$' "$said"
  expect 'first: draft, needs approval' "$said"
  ends 2 hold draft approve first
  local reviewed
  reviewed=$(sed -n 's/.*run holdfast draft approve //p' <<<"$said")
  ends 5 hold draft approve "$reviewed" --user ann:geheim
  expect 'the author cannot approve their own draft' "$said"
  # On a terminal, it shows the draft and asks.
  answer() { echo "$1" | script -qec "'$root/holdfast' draft approve first" /dev/null; }
  ends 1 answer n
  expect 'first: draft, needs approval' "$(hold draft diff first)"
  expect 'first: draft, approved by root' "$(answer y)"
  ends 1 grep -rl canary --exclude='*.properties' .

  instance_reports
  hold rollout start first --stages 1@0s,100%@1h --report-timeout 10m --user ann:geheim
  await 120 rollout_reaches '"stage":1,"phase":"BAKING"'
  hold snapshot save backup.db
  hold rollout promote first

  unset HOLDFAST_USER ETCDCTL_USER
  hold snapshot restore backup.db --name restored --data-dir restored.data \
    --initial-cluster restored=http://127.0.0.1:1 --initial-advertise-peer-urls http://127.0.0.1:1
  start_member restored --encryption-key-file keys
  use_store
  sign_in_as_root
  expect 'stage 2 of 2 \(100%\), paused' "$(hold rollout status first)"
  expect '^$' "$(ctl get --prefix holdfast/rollouts/chosen/shop/1/)"
  hold rollout resume first
  await 120 rollout_reaches '"stage":1,"phase":"BAKING"'
  expect 'stage 2 of 2 \(100%\), baking for 1h on 1 instance' "$(hold rollout status first)"
  ends 5 hold put config/shop/pool/size 11
  hold put config/shop/pool/size 11 --emergency
  ends 7 timeout 120 "$root/holdfast" rollout status first --wait
  expect 'rolled back: config/shop/pool/size changed during the rollout' "$said"
  expect '^config/shop/pool/size \(conflict' "$(hold draft diff first)"
  expect '^holdfast_emergency_writes_total 1' "$(curl -s "$H/metrics")"
}
row 'a rollout with approval, a tenant and encryption is resumed after a restore' rollouts_with_other_features

whole_store_is_mirrored() {
  local copies=() name copy
  for name in by-etcdctl by-holdfast; do
    start_member "$name"
    copies+=("${H#http://}")
  done
  start_member_with_users
  ctl() { etcdctl --endpoints "${H#http://}" --user root:rootpw "$@"; }
  export HOLDFAST_USER=root:rootpw
  ctl put config/shop/size 1
  ctl put zoo 1
  echo '{"type":"integer"}' >schema.json
  hold schema set config/shop/size schema.json
  hold approval require config/shop/mail/
  echo mail.host=x >mail.properties
  expect 'only through an approved draft' "$(hold import config/shop,prod mail.properties --dry-run 2>&1)"
  instance_reports
  hold draft create first --application shop --set mail.host=a --user ann:geheim
  hold draft approve first --id "$(hold draft diff first -w json | jq -r .draft_id)"
  hold rollout start first --stages 1 --report-timeout 1h

  etcdctl --endpoints "${H#http://}" --user root:rootpw make-mirror "${copies[0]}" >etcdctl.log 2>&1 &
  echo $! >>"$work/pids"
  "$root/holdfast" make-mirror "${copies[1]}" >mirror.log 2>&1 &
  echo $! >>"$work/pids"
  arrived() { [ "$(etcdctl --endpoints "$copy" get --prefix "$1" --print-value-only)" = "$2" ]; }
  for copy in "${copies[@]}"; do await 60 arrived zoo 1; done
  hold rollout promote first
  hold approval require config/other/
  ctl put config/shop/size 2
  for copy in "${copies[@]}"; do
    await 60 arrived config/shop/size 2
    arrived config/shop/mail a
  done
}
row 'a whole store is mirrored with its schemas, rules and a running rollout' whole_store_is_mirrored
