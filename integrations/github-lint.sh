#!/usr/bin/env bash
# The step of action.yml that checks files. Inputs come from the environment: FILES, SHARED_VALUES, LINT_ARGS, RQCHART_FLEET
# and RQCHART_REGISTRIES.
set -eo pipefail
# shellcheck source-path=SCRIPTDIR source=boundary.sh
. "$(dirname "$0")/boundary.sh"

read -r -d '' -a flags <<< "$LINT_ARGS" || true
for file in $SHARED_VALUES; do flags+=(-f "$file"); done
# shellcheck disable=SC2206 # the shell replaces patterns by names, and doesn't split those
files=(-- $FILES)
if [ -n "${RQCHART_FLEET:-}" ]; then files=("--fleet=$RQCHART_FLEET"); fi

sarif=$RUNNER_TEMP/rqchart.sarif
echo "sarif=$sarif" >> "$GITHUB_OUTPUT"
# Notes and names in them must not be read as commands.
token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "::stop-commands::$token"
status=0
rqchart lint "${flags[@]}" -o sarif "${files[@]}" > "$sarif" || status=$?
echo "::$token::"
if [ "$status" -gt 1 ]; then exit "$status"; fi
exec rqchart lint "${flags[@]}" -o github "${files[@]}" 2> /dev/null
