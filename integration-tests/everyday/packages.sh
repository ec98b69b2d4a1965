# Packages, where there are no sources: built, unpacked, and used.

# runs_from FOLDER: a member and a command from an unpacked program, told to a listener as systemd has one
runs_from() {
  root=$1
  hold prepare
  python3 -c '
import os, socket, sys
told = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
told.bind("notify")
print(told.recv(4096).decode(), flush=True)' >told &
  echo $! >>"$work/pids"
  await 10 test -S notify
  NOTIFY_SOCKET=$PWD/notify start_member h
  await 20 grep -q READY=1 told
  export HOLDFAST_ENDPOINTS=$H HOLDFAST_DIAL_TIMEOUT=20s HOLDFAST_COMMAND_TIMEOUT=20s
  "$root/holdfast" put greeting hello
  restart_member h
  expect '^hello$' "$("$root/holdfast" get greeting --print-value-only)"
}

archive() {
  tar -xzf "$("$root/packaging/build" archive)"
  mv holdfast-* "unpacked here"
  expect 'holdfast server' "$(cat "unpacked here/README.txt")"
  test -s "unpacked here/CHANGELOG.md"
  test -s "unpacked here/launcher/package.sh"
  test -s "unpacked here/holdfast.cmd"
  expect "^Git SHA: $([ -e "$root/.git" ] && echo "[0-9a-f]{40}" || echo unknown)" "$("unpacked here/holdfast" --version)"
  # By the Java of the build, whatever newer one the launcher would find: QuickStartIT has that one.
  JAVA_HOME=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")} runs_from "$PWD/unpacked here"
  expect 'the demo needs the source tree' "$("$root/holdfast" demo 2>&1 || true)"
}
row 'an archive runs wherever it is unpacked' archive

deb() {
  local file
  file=$("$root/packaging/build" deb)
  dpkg-deb --extract "$file" installed
  test -s installed/usr/share/holdfast/launcher/package.sh
  expect '^ Depends: java17-runtime-headless' "$(dpkg-deb --info "$file")"
  expect ' postrm ' "$(dpkg-deb --info "$file")"
  expect 'Apache-2.0' "$(cat installed/usr/share/doc/holdfast/copyright)"
  expect "^holdfast .$(dpkg-deb --field "$file" Version). " "$(zcat installed/usr/share/doc/holdfast/changelog.gz)"
  dpkg-deb --info "$file" md5sums | (cd installed && md5sum --check --quiet)
  "$PWD/installed/usr/bin/holdfast" --version
  if command -v systemd-analyze; then
    # As if the program were installed.
    sed "s:/usr/bin/holdfast:$PWD/installed/usr/bin/holdfast:" installed/usr/lib/systemd/system/holdfast.service >holdfast.service
    [ -z "$(systemd-analyze verify ./holdfast.service 2>&1 | grep 'holdfast.service')" ]
  fi
  # The archive's row has the same launcher prepare its quick start.
  HOLDFAST_ARCHIVE=never runs_from "$PWD/installed/usr/share/holdfast"
}
row 'a Debian package holds a program that runs, and a unit that systemd takes' deb
