#!/usr/bin/env bash
# The step of action.yml that plans a pull request. Inputs come from the environment: FILES, SHARED_VALUES, PLAN_ARGS, COMMENT,
# PULL_REQUEST, BASE_SHA, HEAD_SHA, RQCHART_FLEET, RQCHART_REGISTRIES and RQCHART_FAIL_ON.
set -eo pipefail

# Each use of the action with other inputs has a comment of its own.
inputs=$(printf '%s\n' "$FILES" "${RQCHART_FLEET:-}" "${SHARED_VALUES:-}" "${PLAN_ARGS:-}" | cksum)
marker='<!-- rqchart plan -->'
key="<!-- ${inputs%% *} -->"
title="$marker
$key
## What this changes in rqlite clusters
"
plan=$RUNNER_TEMP/rqchart-plan.md
RQCHART_RESULTS=$(mktemp -d "$RUNNER_TEMP/rqchart-results.XXXXXX")
export RQCHART_RESULTS
verdict=no-plan
trap 'echo "verdict=$verdict" >> "${GITHUB_OUTPUT:-/dev/null}"' EXIT

fetch() { git fetch --quiet --no-tags "$@" || true; } # without its base, the verdict is no-plan

# By default, a workflow checks out GitHub's merge of the pull request, whose first parent is the newest commit of the base branch.
# The head of a pull request can be a merge too, as after "Update branch". Its first parent already has the changes.
head=$(git rev-parse HEAD)
commit=$(git cat-file commit HEAD)
read -r -d '' -a parents <<< "$(sed -n '/^$/q; s/^parent //p' <<< "$commit")" || true
if [ "${#parents[@]}" -eq 2 ] && [ "$head" != "${HEAD_SHA:-}" ] &&
    { [ "$head" = "${GITHUB_SHA:-}" ] || grep -q "^Merge ${parents[1]} into " <<< "$commit"; }; then
    base=${parents[0]}
    git cat-file -e "$base^{commit}" 2> /dev/null || fetch --depth=1 origin "$base"
else
    # Later changes of the base branch aren't those of the pull request.
    for depth in --depth=200 --unshallow; do
        if git merge-base "$BASE_SHA" HEAD > /dev/null 2>&1; then break; fi
        if [ "$(git rev-parse --is-shallow-repository)" = true ]; then fetch "$depth" origin "$head" "$BASE_SHA"; else fetch origin "$BASE_SHA"; fi
    done
    base=$(git merge-base "$BASE_SHA" HEAD 2> /dev/null) || base=$BASE_SHA... # rqchart then says what is missing
fi

# plan.sh gets the patterns themselves, because a deleted file has no name here.
read -r -d '' -a patterns <<< "$FILES" || true
token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "::stop-commands::$token"
status=0
{
    echo "$title"
    "$(dirname "$0")/plan.sh" "$base" "${patterns[@]}" || status=$?
} > "$plan"
cat "$plan"
echo "::$token::"
verdict=$(cat "$RQCHART_RESULTS/verdict")
if [ "$status" -ne 0 ]; then echo "::error::The verdict is $verdict, which fails this job. See the summary of the job."; fi
head -c 1000000 "$plan" >> "$GITHUB_STEP_SUMMARY" # GitHub drops a summary of more than 1 MiB
if [ "$COMMENT" != true ]; then exit "$status"; fi

short=$RUNNER_TEMP/rqchart-comment.md
{ echo "$title"; cat "$RQCHART_RESULTS/comment.md"; } > "$short"
cmp -s "$plan" "$short" || printf '\nThe rest is in the summary and the log of the job.\n' >> "$short"
comments=repos/$GITHUB_REPOSITORY/issues
# A comment without a key is from an older version of the action.
own=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$marker\\n$key\") or startswith(\"$marker\\n##\"))) | .id"
post() {
    local id
    id=$(gh api --paginate "$comments/$PULL_REQUEST/comments" --jq "$own" | sed -n 1p) || return
    if [ -n "$id" ]; then
        gh api --method PATCH "$comments/comments/$id" --field "body=@$short" > /dev/null
    else
        gh api --method POST "$comments/$PULL_REQUEST/comments" --field "body=@$short" > /dev/null
    fi
}
post || echo "::notice::The plan is in the summary of this job. A comment needs the permission pull-requests: write, which pull requests from forks never have."
exit "$status"
