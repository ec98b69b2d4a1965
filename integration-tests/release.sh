#!/usr/bin/env bash
# A dry run of a release: builds the current commit with a throw-away key, checks the bundle with JReleaser's rules for
# Maven Central, and builds applications against it. Publishes nothing.
#
#   integration-tests/release.sh [--built VERSION] [PART...]
#
#   --built VERSION   check that release in target/packages, whose public key is in your keyring
#   PART              the parts of own-application.sh to run (default: all)
#
# Needs what a release needs, Gradle, curl and Python.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
version='' packages=$root/target/packages
if [ "${1:-}" = --built ] && [ $# -ge 2 ]; then version=$2; shift 2; fi
[[ ${1:-} != -* ]] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2; }
work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-release.XXXXXX")
stand_in=''
trap '[ -z "$stand_in" ] || kill "$stand_in"; [ ! -d "$work/gnupg" ] || gpgconf --homedir "$work/gnupg" --kill all; rm -rf "$work"' EXIT

fail() { echo "release: $*" >&2; exit 1; }

build_with_throw_away_key() {
  version=1.0.0 packages=$work/clone/target/packages
  export GNUPGHOME=$work/gnupg
  mkdir -m 700 "$GNUPGHOME"
  gpg --quiet --batch --pinentry-mode loopback --passphrase dry-run --quick-generate-key 'Dry Run <dry-run@example.com>' rsa3072 sign 1d
  git clone --quiet "$root" "$work/clone"
  HOLDFAST_KEY_PASSPHRASE=dry-run "$work/clone/src/main/packaging/build" release "$version" -Dholdfast.url=https://example.com/holdfast \
    '-Dholdfast.maintainer=Dry Run <dry-run@example.com>' -Dholdfast.key=dry-run@example.com -Dholdfast.group=com.example.holdfast
}

verify_signature() { gpg --batch --verify "$1.asc" "$1" 2>"$work/gpg.log" || fail "$1: $(cat "$work/gpg.log")"; }

check_signatures_and_checksums() {
  local file
  for file in "holdfast-$version"{.tar.gz,.zip,.tgz,-central.zip} "holdfast_${version//-/\~}_all.deb"; do
    verify_signature "$packages/$file"
    (cd "$packages" && sha256sum --check --quiet "$file.sha256")
  done
  while read -r file; do
    verify_signature "$file"
    [ "$(md5sum <"$file")$(sha1sum <"$file")" = "$(<"$file.md5")  -$(<"$file.sha1")  -" ] || fail "$file has a wrong checksum"
  done < <(find "$work/bundle" -type f ! -name '*.asc' ! -name '*.md5' ! -name '*.sha1')
  ! find "$work/bundle" -type f | grep -E 'holdfast-(server|distribution)|-tests[.]jar|SNAPSHOT' || fail "these are not for Central"
  ! grep -r --include '*.pom' SNAPSHOT "$work/bundle" || fail "a pom names a snapshot"
  echo "ok: signatures and checksums"
}

maven() { MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" "$root/mvnw" -B -ntp "$@"; }

# JReleaser would download PomChecker's command line from GitHub, and only warn if that fails. The plugin has the same rules.
check_poms() {
  local pom
  while read -r pom; do
    maven -q -N -f "$pom" "-Dmaven.repo.local.tail=$work/bundle" org.kordamp.maven:pomchecker-maven-plugin:1.14.0:check-maven-central \
      -Dchecker.strict=true -Dchecker.fail.on.warning=true </dev/null
  done < <(find "$work/bundle" -name '*.pom')
  echo "ok: PomChecker"
}

check_with_jreleaser() {
  local group port
  group=$(tar -xzOf "$packages/holdfast-$version.tar.gz" "holdfast-$version/libraries/libraries.properties" | sed -n 's/^group=//p')
  mkdir "$work/jreleaser"
  echo "<project><modelVersion>4.0.0</modelVersion><groupId>$group</groupId><artifactId>holdfast</artifactId>" \
    "<version>$version</version><packaging>pom</packaging></project>" >"$work/jreleaser/pom.xml"
  # JReleaser adds checksums to the directory that it checks.
  cp -R "$work/bundle" "$work/jreleaser/staged"
  # A dry run uploads nothing, but asks whether the files already exist. An empty directory stands in for Central.
  mkdir "$work/empty"
  port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  python3 -m http.server --bind 127.0.0.1 --directory "$work/empty" "$port" >/dev/null 2>&1 &
  stand_in=$!
  cat >"$work/jreleaser/jreleaser.yml" <<END
project:
  name: holdfast
  version: $version
  description: Dry run
  copyright: Dry run
  languages: {java: {groupId: $group}}
deploy:
  maven:
    mavenCentral:
      central:
        active: ALWAYS
        url: http://127.0.0.1:$port/publisher
        verifyUrl: http://127.0.0.1:$port/{{path}}/{{filename}}
        username: none
        password: none
        applyMavenCentralRules: true
        sign: false
        verifyPom: false
        sourceJar: true
        javadocJar: true
        stagingRepositories: [staged]
END
  (cd "$work/jreleaser" && JRELEASER_USER_HOME=$PWD/home maven org.jreleaser:jreleaser-maven-plugin:1.23.0:deploy \
    -Djreleaser.dry.run=true -Djreleaser.config.file=jreleaser.yml)
  echo "ok: JReleaser"
}

[ -n "$version" ] || build_with_throw_away_key
mkdir "$work/bundle"
(cd "$work/bundle" && jar --extract --file "$packages/holdfast-$version-central.zip")
check_signatures_and_checksums
check_with_jreleaser
check_poms
"$root/integration-tests/own-application.sh" --deployed "file://$work/bundle" --package "$packages/holdfast-$version.tar.gz" "$@"
