#!/usr/bin/env bash
# The job of gitlab.yml that plans a merge request, and writes a comment if there is a token.
set -eo pipefail

marker='[rqchart plan]: #' # GitLab shows nothing for it
title="$marker

## What this changes in rqlite clusters
"
base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
git cat-file -e "$base^{commit}" 2> /dev/null || git fetch --quiet --no-tags --depth=1 origin "$base" || true # then the verdict is no-plan

# plan.sh gets the patterns themselves, because a deleted file has no name here.
read -r -d '' -a patterns <<< "$RQCHART_FILES" || true
RQCHART_RESULTS=$(mktemp -d)
trap 'rm -rf "$RQCHART_RESULTS"' EXIT
export RQCHART_RESULTS SHARED_VALUES=$RQCHART_SHARED_VALUES PLAN_ARGS=$RQCHART_PLAN_ARGS
rm -f rqchart-plan.md # a merge request can bring a link with this name
status=0
{
    echo "$title"
    "$(dirname "$0")/plan.sh" "$base" "${patterns[@]}" || status=$?
} > rqchart-plan.md
echo "The verdict is $(cat "$RQCHART_RESULTS/verdict"). The plan is in the artifact rqchart-plan.md."
if [ -z "$RQCHART_TOKEN" ]; then
    echo "There is no comment, because this job has no RQCHART_TOKEN. If you have added it, turn off \"Protect variable\"."
    exit "$status"
fi

short=$RQCHART_RESULTS/note.md
{ echo "$title"; cat "$RQCHART_RESULTS/comment.md"; } > "$short"
cmp -s rqchart-plan.md "$short" || printf '\nThe rest is in the artifact of the job.\n' >> "$short"
notes=$CI_API_V4_URL/projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
request() {
    # The token comes from standard input, because others can read the arguments of a process.
    printf 'header = "PRIVATE-TOKEN: %s"\n' "$RQCHART_TOKEN" | curl --fail --silent --show-error --config - "$@"
}
# GitLab writes notes as {"id":1,"type":null,"body":"[rqchart plan]: #…
own='"id":[0-9]+,"type":[^,]*,"body":"\[rqchart plan\]'
id=$(request "$notes?per_page=100&sort=asc" | { grep -oE "$own" || true; } | sed -n '1s/[^0-9]*\([0-9]*\).*/\1/p')
if [ -n "$id" ]; then
    request --request PUT --data-urlencode "body@$short" "$notes/$id" > /dev/null
else
    request --request POST --data-urlencode "body@$short" "$notes" > /dev/null
fi
exit "$status"
