#!/usr/bin/env bash
# Deploys a small application on another runtime, as its makers package it, and sees it follow a real store,
# start again while that is away, and leave nothing behind when it is deployed anew.
#
#   integration-tests/runtimes.sh [liberty] [wildfly] [helidon] [payara] [next]
#
#   next   the one whose turn it is at this commit
#
# Without a name all of them, some hundred megabytes each. Helidon needs a Java 21 beside the one in use:
# without it Helidon is skipped, and the last line says so.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
all=(liberty wildfly helidon payara)
names=()
for name in "${@:-all}"; do
  case $name in
    liberty | wildfly | helidon | payara) names+=("$name") ;;
    all) names=("${all[@]}") ;;
    next) names+=("${all[$(($(git -C "$root" rev-list --count HEAD) % ${#all[@]}))]}") ;;
    *) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done

modules=server,integration-tests/runtimes
for name in "${names[@]}"; do
  [ "$name" != helidon ] || modules+=,integration-tests/runtimes/helidon
done
echo "runtimes: ${names[*]}"
cd "$root"
# What an earlier call unpacked would be tried too.
for name in "${all[@]}"; do rm -rf "integration-tests/runtimes/target/$name"; done
rm -rf integration-tests/runtimes/target/{dependency-maven-plugin-markers,failsafe-reports}
./mvnw -B -ntp verify -P"runtimes,$(IFS=,; echo "${names[*]}")" -pl "$modules" -am \
  -Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=RuntimesIT -Dfailsafe.failIfNoSpecifiedTests=false
# Once more at the end, where it is seen.
grep -ho 'SKIPPED: .*' integration-tests/runtimes/target/failsafe-reports/*.xml | sort -u >&2 || true
