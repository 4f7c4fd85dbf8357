#!/usr/bin/env bash
# Compares all releases of a commit with those of the work tree, and prints Markdown: plan.sh COMMIT PATTERN…
#
# Options come from the environment:
#   SHARED_VALUES       files below the values of each release, separated by spaces
#   PLAN_ARGS           flags for `rqchart review`
#   RQCHART_FLEET       the folder of a fleet, which replaces the patterns
#   RQCHART_REGISTRIES  the registries from which values may name a chart
#   RQCHART_FAIL_ON     the verdict from which on this script fails: steps, dangerous (the default) or never
#   RQCHART_RESULTS     a folder for two more files: `verdict`, and `comment.md`, which fits into a comment
set -eo pipefail
# shellcheck source-path=SCRIPTDIR source=boundary.sh
. "$(dirname "$0")/boundary.sh"

commit=$1
shift
fail_on=${RQCHART_FAIL_ON:-dangerous}
results=${RQCHART_RESULTS:-}
if [ -z "$results" ]; then
    results=$(mktemp -d)
    trap 'rm -rf "$results"' EXIT
fi
# These stay unless rqchart replaces them.
echo no-plan > "$results/verdict"
echo '**There is no plan**, because rqchart could not compare the commits. The log of this job says why.' > "$results/comment.md"

if rqchart --version > /dev/null && ! rqchart review --help > /dev/null 2>&1; then
    reason='the installed rqchart is too old for this job. Install a version that has the command "rqchart review".'
    echo "**There is no plan**, because $reason" | tee "$results/comment.md"
    echo "error: $reason" >&2
    exit 1
fi

read -r -d '' -a shared <<< "${SHARED_VALUES:-}" || true
read -r -d '' -a flags <<< "${PLAN_ARGS:-}" || true
if [[ ${PLAN_ARGS:-} == *--fail-on* ]]; then
    echo "warning: --fail-on has no effect among the plan's flags: set the input fail-on, or RQCHART_FAIL_ON" >&2
fi
for file in "${shared[@]}"; do flags+=("--shared-values=$file"); done
if [ -n "${RQCHART_FLEET:-}" ]; then
    flags+=("--fleet=$RQCHART_FLEET")
    set --
fi
status=0
rqchart review "${flags[@]}" "--fail-on=$fail_on" --comment-file "$results/comment.md" --verdict-file "$results/verdict" \
    -- "$commit" "$@" || status=$?
case $status in
    0 | 1 | 3 | 4) ;;
    *) cat "$results/comment.md" ;; # rqchart has printed no review
esac
if [ "$fail_on" != never ]; then exit "$status"; fi
