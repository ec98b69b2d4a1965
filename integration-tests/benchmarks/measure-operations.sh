#!/usr/bin/env bash
# Times the REST routes, etcd's calls and the commands on a member from "holdfast init", as the number of applications grows. Prints
# a Markdown table, with the operations that take the most CPU time of the member first. Then it measures an unrelated put with
# a webhook for each application, and with a waiting draft of their shared layer.
#
#   integration-tests/benchmarks/measure-operations.sh [--sizes 10,1000] [--rounds 5] [--only REGEX]
#
# Each application has two profiles with their roles, an approval rule, a schema, 50 properties and an instance, and uses a
# named shared layer. Commands run once, and fail the run if they fail. PORT is the member's client port (default: 25990).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
[ "${HOLDFAST_ARCHIVE:-}" = never ] || ./holdfast prepare
./holdfast init "a=localhost:${PORT:-25990}" --directory "$work/cluster" >/dev/null
./holdfast server --config-file "$work/cluster/a/holdfast.yaml" >"$work/0.log" 2>&1 &
members+=($!)
# shellcheck source=/dev/null
source "$work/cluster/admin/env.sh"
await_members --endpoints "$HOLDFAST_ENDPOINTS"
python3 integration-tests/benchmarks/python/operations.py --launcher "$PWD/holdfast" --pid "${members[0]}" --directory "$work" "$@"
