#!/usr/bin/env bash
# Measures rollouts with many reporting instances, each with its own connection and lease, all in one JVM:
# the CPU time of the idle store, and the time from the request to start a rollout until the instances of its stage have the value.
#
#   integration-tests/benchmarks/measure-rollouts.sh [INSTANCES [MEMBERS [SECONDS OF WARM-UP [CONFIG SOURCES]]]]
#
# CONFIG SOURCES of the instances (default: 50) are real ones. The others make the same calls, and need less CPU time of their own.
# Fails if the idle members together use a tenth of a core or more, or if a stage takes a second or more at the 99th percentile.
# HOLDFAST_BUILD=never uses what is built.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
instances=${1:-1000} size=${2:-3} warm_up=${3:-60} real=${4:-50}
cd "$root"
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
start_members "$size" 25940 http
measure RolloutMeasurement "etcd://$endpoints" "$instances" "$real" "$warm_up" "${members[@]}"
