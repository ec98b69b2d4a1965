#!/usr/bin/env bash
# Copies an example to a folder, and runs Maven there with the libraries that this checkout has packaged. Installs nothing.
#
#   integration-tests/build-example.sh quarkus|spring FOLDER SETTINGS MAVEN-ARGUMENT...
#
# The file SETTINGS replaces the Holdfast section of the example's application.properties.
set -euo pipefail

[ $# -ge 4 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2; }
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
example=$root/examples/$1
mkdir -p "$2"
project=$(cd "$2" && pwd)

fail() { echo "build-example: $*" >&2; exit 1; }

version=$(sed -n 's:^  <version>\(.*\)</version>.*:\1:p' "$root/pom.xml" | head -n 1)
grep -qF "<holdfast.version>$version<" "$example/pom.xml" || fail "set holdfast.version to $version in $example/pom.xml"
# No other repository has this version, so Maven cannot take an installed library instead.
staged_version=0-checkout
repository=$project/target/holdfast-libraries

stage() { # stage ARTIFACT POM [JAR]
  local file=$repository/io/holdfast/$1/$staged_version/$1-$staged_version
  mkdir -p "${file%/*}"
  sed "s:>$version<:>$staged_version<:" "$2" >"$file.pom"
  [ $# = 2 ] || cp -p "$3" "$file.jar"
}

stage holdfast-parent "$root/pom.xml"
stage holdfast-bom "$root/config-source/bom/pom.xml"
for library in config-source:microprofile spring-boot-starter:spring; do
  artifact=holdfast-${library%:*} module=config-source/${library#*:}
  target=$root/$module/target
  [ -f "$target/reduced-pom.xml" ] || fail "$module is not packaged; run ./mvnw -DskipTests -pl $module -am package"
  stage "$artifact" "$target/reduced-pom.xml" "$target/$artifact-$version.jar"
done

if [[ " ${*:4} " == *" -Pcoordination "* ]]; then
  stage holdfast-coordination "$root/driver/coordination/pom.xml"
  for module in driver/{core,cdi} config-source/adapters/{common,quarkus-scheduler,shedlock,spring-cloud-discovery,stork}; do
    artifact=$(sed -n 's:^  <artifactId>\(.*\)</artifactId>.*:\1:p' "$root/$module/pom.xml")
    jar=$root/$module/target/$artifact-$version.jar
    [ -f "$jar" ] || fail "$module is not packaged; run ./mvnw -DskipTests -pl $module -am package"
    stage "$artifact" "$root/$module/pom.xml" "$jar"
  done
  cp -p "$root/driver/core/target/holdfast-driver-$version-all.jar" \
    "$repository/io/holdfast/holdfast-driver/$staged_version/holdfast-driver-$staged_version-all.jar"
fi

properties=src/main/resources/application.properties
grep -q '^# Holdfast:' "$example/$properties" || fail "$example/$properties needs a last section that starts with \"# Holdfast:\""
cp -pR "$example/pom.xml" "$example/src" "$project"
sed '/^# Holdfast:/,$d' "$example/$properties" | cat - "$3" >"$project/$properties"

cd "$project"
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}"
exec "$root/mvnw" -B -ntp "-Dholdfast.version=$staged_version" "-Dmaven.repo.local.tail=$repository" "${@:4}"
