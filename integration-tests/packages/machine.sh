# The archive and the Debian package, on a machine that systemd has booted.

boot() { # boot FILE: which is /package there
  mkdir changes scratch machine
  mount -t overlay -o "lowerdir=$debian,upperdir=changes,workdir=scratch" none machine
  install -m 644 "$1" machine/package
  systemd-nspawn --quiet --boot --register=no --keep-unit --console=passive --directory machine &
  await pgrep -x systemd
  init=$(pgrep -o -x systemd)
  await there systemctl is-active multi-user.target
}

there() { nsenter --all --target "$init" env -i PATH=/usr/sbin:/usr/bin "$@"; }

kill_unit() {
  there systemctl kill --signal KILL holdfast
  await there sh -c '[ "$(systemctl show --value -p NRestarts holdfast)" = 1 ]'
}

try_archive() {
  boot "$("$root/src/main/packaging/build" archive)"
  there sh -c 'tar -xzf /package -C /opt --strip-components 1 && chown -R nobody /opt'
  there systemd-run --unit holdfast --uid nobody --working-directory /opt -p Restart=always /opt/holdfast server
  main_job kill_unit there /opt/holdfast
}

try_deb() {
  boot "$("$root/src/main/packaging/build" deb)"
  there dpkg --install /package
  there sh -c 'test -s /usr/share/holdfast/prepared/client-*'
  there timeout 180 systemctl enable --now holdfast || { there journalctl -u holdfast; return 1; }
  expect 'serves clients' "$(there systemctl show -p StatusText holdfast)"
  main_job kill_unit there holdfast

  there systemctl stop holdfast
  expect '=success' "$(there systemctl show -p Result holdfast)"
  expect 'kept the data in /var/lib/holdfast' "$(there dpkg --purge holdfast)"
  expect '=not-found' "$(there systemctl show -p LoadState holdfast)"
  there test ! -e /usr/share/holdfast
  there test -d /var/lib/holdfast/data
}

# The guide to a secured cluster. n1 runs from the Debian package; n2, n3 and the commands run from the archive.
try_secured() {
  boot "$("$root/src/main/packaging/build" deb)"
  there env HOLDFAST_ARCHIVE=never dpkg --install /package
  mkdir program
  tar -xzf "$("$root/src/main/packaging/build" archive)" -C program --strip-components 1
  export HOLDFAST_ARCHIVE=never HOLDFAST_DIAL_TIMEOUT=60s HOLDFAST_COMMAND_TIMEOUT=60s PATH=$PWD/program:$PATH
  ssh() {
    local host=${1#root@}
    [ "$host" != 127.0.0.1 ] || { there "$2"; return; }
    mkdir "$host" && tar -xf - -C "$host"
    holdfast server --config-file "$host/holdfast.yaml" >"$host.log" 2>&1 &
    await grep 'ready to serve' "$host.log"
  }
  # The guide's "wait" must not wait for the machine.
  disown -a
  eval "$(sed -n '1,/^## Set up three members$/d;/^```sh/,/^```$/{/^```$/q;/^```/d;s/\bn\([123]\)\b/127.0.0.\1/g;p}' "$root/docs/operate/install.md")"
  local findings
  findings=$(there runuser -u holdfast -- holdfast doctor --config-file /var/lib/holdfast/holdfast.yaml)
  expect '^$' "$(grep -v '^ok' <<<"$findings")"

  reinstall() { tar -C cluster/127.0.0.1 -cf - . | there /usr/share/holdfast/install-member 2>&1; }
  holdfast cluster renew
  expect 'installed' "$(reinstall)"
  there cmp /var/lib/holdfast/server.pem - <cluster/127.0.0.1/server.pem
  there systemctl stop holdfast

  there sh -c 'echo JAVA_OPTS=-XX:MaxMetaspaceSize=8m >>/etc/default/holdfast'
  there systemctl start --no-block holdfast
  await there sh -c '[ "$(systemctl show --value -p NRestarts holdfast)" -gt 0 ]'
  expect 'OutOfMemoryError' "$(there journalctl -u holdfast)"
  there systemctl stop holdfast

  there sh -c 'sed -i /^JAVA_OPTS/d /etc/default/holdfast && rm -r /var/lib/holdfast'
  expect 'failed' "$(reinstall)"
  there test -f /var/lib/holdfast/bootstrapped
}
