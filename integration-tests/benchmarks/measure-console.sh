#!/usr/bin/env bash
# Measures the time until each page of the console shows its first screen in Chromium, on one member with authentication, for root
# and for the editor of one application.
#
#   integration-tests/benchmarks/measure-console.sh [APPLICATIONS [ROUNDS]]
#
# The defaults are 1,000 applications and 5 rounds. Each application has two profiles, its roles, an approval rule, 20 properties
# and one instance, and every tenth has a draft and a tenant. Fails if a median is a second or more, or if a page shows an error.
# HOLDFAST_BUILD=never uses what is built. PORT is the member's client port (default: 25970), and BROWSER is Chromium's path.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../.."
browser=${BROWSER:-$(command -v chromium-headless-shell || command -v chromium)} || {
  echo "measure-console: install Chromium, or set BROWSER to its path" >&2
  exit 1
}
# shellcheck source=integration-tests/benchmarks/measure-lib.sh
source integration-tests/benchmarks/measure-lib.sh
cp integration-tests/clients/console/{package.json,package-lock.json,visitor.mjs,first-screens.mjs} "$work"
npm --prefix "$work" ci --ignore-scripts --no-audit --no-fund >/dev/null
ETCD_AUDIT_LOG=$work/audit.log ETCD_BACKUP_DIR=$work/backups ETCD_BACKUP_INTERVAL=1h start_members 1 "${PORT:-25970}" http
node "$work/first-screens.mjs" "http://$endpoints" "$browser" "$work" "${1:-1000}" "${2:-5}"
