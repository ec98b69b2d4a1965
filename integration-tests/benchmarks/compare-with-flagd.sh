#!/usr/bin/env bash
# Measures a flag with a percentage in Holdfast's OpenFeature provider and in flagd's (JMH). Takes under a minute.
#
#   integration-tests/benchmarks/compare-with-flagd.sh [JMH OPTION...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

./mvnw -B -ntp -q -f integration-tests/benchmarks/flagd dependency:copy-dependencies
path="$work:integration-tests/benchmarks/target/flagd/*"
# The provider needs only the parser of flags from another module.
"${bin}javac" -d "$work" -cp "$path" -sourcepath config-source/formats/src/main/java -implicit:class -processor org.openjdk.jmh.generators.BenchmarkProcessor \
  config-source/adapters/openfeature/src/main/java/io/holdfast/openfeature/*.java integration-tests/benchmarks/flagd/src/main/java/io/holdfast/benchmarks/flags/*.java
"${bin}java" -cp "$path" org.openjdk.jmh.Main -foe true -jvmArgs -Djmh.shutdownTimeout=0 "$@" FlagBenchmark | tail -n 5
