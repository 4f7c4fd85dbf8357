#!/usr/bin/env bash
# The job of gitlab.yml that checks files. GitLab shows its reports in the merge request.
set -eo pipefail
# shellcheck source-path=SCRIPTDIR source=boundary.sh
. "$(dirname "$0")/boundary.sh"

read -r -d '' -a flags <<< "$RQCHART_LINT_ARGS" || true
for file in $RQCHART_SHARED_VALUES; do flags+=(-f "$file"); done
# shellcheck disable=SC2206 # the shell replaces patterns by names, and doesn't split those
files=(-- $RQCHART_FILES)
if [ -n "${RQCHART_FLEET:-}" ]; then files=("--fleet=$RQCHART_FLEET"); fi

rm -f rqchart-codequality.json rqchart-junit.xml # a merge request can bring links with these names
status=0
rqchart lint "${flags[@]}" -o gitlab "${files[@]}" > rqchart-codequality.json 2> /dev/null || status=$?
if [ "$status" -le 1 ]; then
    rqchart lint "${flags[@]}" -o junit "${files[@]}" > rqchart-junit.xml 2> /dev/null || status=$?
fi
rqchart lint "${flags[@]}" "${files[@]}" # for the log, and the exit code
