#!/bin/bash
# Builds the server of an earlier commit of this repository, once, and prints the path of its launcher.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: $0 COMMIT" >&2; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/.."

commit=$(git rev-parse --verify --quiet "$1^{commit}") ||
  { echo "this clone has no commit $1; a shallow one needs: git fetch --unshallow" >&2; exit 1; }
tree=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast-commits/$commit

if [ ! -e "$tree/built" ]; then
  mkdir -p "$tree"
  git archive "$commit" | tar -x -C "$tree"
  # The launcher builds the server and what it depends on, and installs nothing.
  HOLDFAST_BUILD='' "$tree/holdfast" --version >&2
  touch "$tree/built"
fi
echo "$tree/holdfast"
