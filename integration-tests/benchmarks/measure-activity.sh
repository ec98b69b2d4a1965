#!/usr/bin/env bash
# Measures the first page of the activity list on one member with TLS, authentication and encryption at rest, for root and for a
# team that reads one application, whose changes are the oldest.
#
#   integration-tests/benchmarks/measure-activity.sh [APPLICATIONS [CHANGES]]
#
# The defaults are 1,000 applications with 100 changes each. Fails if a median is half a second or more, or if any page of the
# team shows something of another team.
# HOLDFAST_BUILD=never uses what is built. PORT is the member's client port (default: 25950).
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
(umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$work/key")
ETCD_ENCRYPTION_KEY_FILE=$work/key start_members 1 "${PORT:-25950}" https
measure ActivityMeasurement "$endpoints" "$work/certs/ca.pem" "${1:-1000}" "${2:-100}"
