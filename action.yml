name: rqchart
description: Checks the rqlite clusters of a repository, and shows what a pull request changes in them
branding: { icon: database, color: blue }

inputs:
  files:
    description: Values files or manifests, one for each cluster. Patterns are separated by spaces
    default: clusters/*.yaml
  fleet:
    description: The folder of a fleet, instead of `files`
    default: ""
  shared-values:
    description: Values files for all clusters, separated by spaces
    default: ""
  registries:
    description: The registries from which values may name a chart, separated by spaces, such as `registry.example.com/charts`
    default: ""
  lint-args:
    description: Flags for `rqchart lint`, such as `--strict --allow even-voters`
    default: ""
  plan-args:
    description: Flags for `rqchart review`, such as `--namespace db`
    default: ""
  fail-on:
    description: The job fails for this verdict and worse ones, and if the new side has no plan. One of `never`, `steps` and `dangerous`
    default: dangerous
  comment:
    description: Whether the plan becomes a comment. The job then needs the permission `pull-requests` with `write`
    default: "true"
  token:
    description: Token for the comment
    default: ${{ github.token }}

outputs:
  sarif:
    description: File with the findings, for github/codeql-action/upload-sarif
    value: ${{ steps.lint.outputs.sarif }}
  verdict:
    description: The worst verdict of a pull request. One of `unchanged`, `safe`, `needs-steps`, `dangerous` and `no-plan`
    value: ${{ steps.plan.outputs.verdict }}

runs:
  using: composite
  # Scripts get everything through their environment: text that GitHub inserts into a script would be run.
  steps:
    - name: Compute the cache key
      id: cache
      shell: bash
      run: echo "key=$("$GITHUB_ACTION_PATH/integrations/cache-key.sh")" >> "$GITHUB_OUTPUT"
    - name: Restore rqchart
      id: restore
      uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5
      continue-on-error: true
      with:
        path: ${{ runner.temp }}/rqchart
        key: ${{ steps.cache.outputs.key }}
    - name: Install rqchart
      shell: bash
      run: |
        "$GITHUB_ACTION_PATH/integrations/install.sh" "$RUNNER_TEMP/rqchart"
        echo "$RUNNER_TEMP/rqchart" >> "$GITHUB_PATH"
    # actions/cache itself saves only after a job that succeeds, so each failed check would build again.
    - name: Save rqchart
      if: steps.restore.outputs.cache-hit != 'true'
      uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5
      continue-on-error: true
      with:
        path: ${{ runner.temp }}/rqchart
        key: ${{ steps.cache.outputs.key }}
    - name: Check
      id: lint
      shell: bash
      run: '"$GITHUB_ACTION_PATH/integrations/github-lint.sh"'
      env:
        FILES: ${{ inputs.files }}
        RQCHART_FLEET: ${{ inputs.fleet }}
        RQCHART_REGISTRIES: ${{ inputs.registries }}
        SHARED_VALUES: ${{ inputs.shared-values }}
        LINT_ARGS: ${{ inputs.lint-args }}
    - name: Plan
      id: plan
      if: ${{ !cancelled() && github.event_name == 'pull_request' }}
      shell: bash
      run: '"$GITHUB_ACTION_PATH/integrations/github-plan.sh"'
      env:
        FILES: ${{ inputs.files }}
        RQCHART_FLEET: ${{ inputs.fleet }}
        RQCHART_REGISTRIES: ${{ inputs.registries }}
        SHARED_VALUES: ${{ inputs.shared-values }}
        PLAN_ARGS: ${{ inputs.plan-args }}
        RQCHART_FAIL_ON: ${{ inputs.fail-on }}
        COMMENT: ${{ inputs.comment }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        BASE_SHA: ${{ github.event.pull_request.base.sha }}
        HEAD_SHA: ${{ github.event.pull_request.head.sha }}
        GH_TOKEN: ${{ inputs.token }}
