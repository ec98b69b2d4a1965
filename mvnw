#!/bin/sh
# Runs the build with the Maven named in .mvn/wrapper/maven-wrapper.properties: downloads it once,
# checks its SHA-512 and keeps it under ~/.m2/wrapper. Needs only a JDK.
set -eu

self=$0
while [ -L "$self" ]; do
  link=$(readlink "$self")
  case $link in
    /*) self=$link ;;
    *) self=$(dirname "$self")/$link ;;
  esac
done
root=$(CDPATH='' cd -P "$(dirname "$self")" && pwd)
properties="$root/.mvn/wrapper/maven-wrapper.properties"
property() { sed -n "s/^$1=//p" "$properties"; }
fail() { echo "mvnw: $*" >&2; exit 1; }

# Prints the SHA-512 of standard input. POSIX has no tool for it: Linux has the first, macOS the second, the BSDs the third.
sha512() {
  sha512sum 2>/dev/null || shasum -a 512 2>/dev/null || openssl dgst -sha512 -r 2>/dev/null
}

url=$(property distributionUrl)
sum=$(property distributionSha512Sum)
archive=${url##*/}
name=${archive%-bin.tar.gz}
if [ -n "${MVNW_REPOURL:-}" ]; then
  url="$MVNW_REPOURL/org/apache/maven/apache-maven/${name#apache-maven-}/$archive"
fi
home="${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/$name-holdfast"

if [ ! -x "$home/bin/mvn" ] && ! command -v curl >/dev/null 2>&1 && ! command -v wget >/dev/null 2>&1; then
  # Word splitting of the options is wanted.
  # shellcheck disable=SC2086
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" ${MAVEN_OPTS:-} "$root/.mvn/wrapper/InstallMaven.java" "$properties" "$home"
  chmod +x "$home/bin/mvn"
fi
if [ ! -x "$home/bin/mvn" ]; then
  work="${home%/*}/download.$(uname -n).$$"
  mkdir -p "$work"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM
  echo "mvnw: downloading $name" >&2
  if command -v curl >/dev/null 2>&1; then
    curl -fsSL --retry 3 -o "$work/$archive" "$url" || fail "cannot download $url"
  else
    wget -q -O "$work/$archive" "$url" || fail "cannot download $url"
  fi
  actual=$(sha512 <"$work/$archive") || fail "cannot verify $archive: install sha512sum, shasum or openssl"
  [ "${actual%% *}" = "$sum" ] || fail "the SHA-512 of $archive is not the one in $properties; check the repository or proxy"
  tar -xzf "$work/$archive" -C "$work"
  # Two builds may race to install the same Maven. The second move fails, because its destination is not empty.
  mv "$work/$name" "$work/${home##*/}"
  mv "$work/${home##*/}" "${home%/*}" 2>/dev/null || [ -x "$home/bin/mvn" ] || fail "cannot install into $home; delete it and retry"
  rm -rf "$work"
fi

# Without JAVA_HOME, Maven runs the java on the PATH, which may be a shim, and takes the JDK from its java.home.
exec "$home/bin/mvn" "$@"
