# Jobs for GitLab CI. docs/ci.md shows how to include them.
#
# Set the variables in your own .gitlab-ci.yml. For comments, add a CI/CD variable RQCHART_TOKEN with a project access token
# (role Reporter, scope api), and don't protect it. Without it, the plan is an artifact of its job.

variables:
  RQCHART_REPOSITORY: https://github.com/rqchart/rqchart # or a mirror
  RQCHART_REF: main # a tag, so that a new version doesn't surprise you
  RQCHART_FILES: clusters/*.yaml # values files or manifests, separated by spaces
  RQCHART_FLEET: "" # the folder of a fleet, instead of RQCHART_FILES
  RQCHART_SHARED_VALUES: "" # values files for all clusters
  RQCHART_REGISTRIES: "" # from which values may name a chart, such as registry.example.com/charts
  RQCHART_LINT_ARGS: "" # such as --strict --allow even-voters
  RQCHART_PLAN_ARGS: "" # such as --namespace db
  RQCHART_FAIL_ON: dangerous # or steps, or never: rqchart-plan fails for this verdict and worse ones

.rqchart:
  image: rust:1 # has git, curl and bash; cargo is used if the version has no archive
  stage: test
  needs: []
  # GitLab needs the key before the commit of RQCHART_REF is known, so the commit is in the name of the cached file.
  cache:
    key: rqchart-$RQCHART_REF
    paths: [.rqchart-cache]
    when: always
  before_script:
    - git clone --quiet --depth 1 --branch "$RQCHART_REF" "$RQCHART_REPOSITORY" /tmp/rqchart
    - |
      cached=.rqchart-cache/$(git -C /tmp/rqchart rev-parse HEAD)-$(uname -m)
      if [ -x /usr/local/bin/rqchart ]; then
        echo "Using the rqchart of the image"
      elif "$cached" --version 2> /dev/null; then
        echo "Using $cached"
        cp "$cached" /usr/local/bin/rqchart
      else
        /tmp/rqchart/integrations/install.sh /usr/local/bin || exit
        rm -rf .rqchart-cache && mkdir .rqchart-cache && cp /usr/local/bin/rqchart "$cached"
      fi
    # RQCHART_REF or the image can be older than this file. Without `review`, a job could miss a dangerous change and pass.
    - |
      if ! grep -q 'rqchart review' /tmp/rqchart/integrations/plan.sh || ! /usr/local/bin/rqchart review --help > /dev/null; then
        echo "error: this rqchart is too old for these jobs: use a newer RQCHART_REF than $RQCHART_REF, or a newer image if yours contains rqchart" >&2
        exit 1
      fi

rqchart-lint:
  extends: .rqchart
  resource_group: rqchart # the jobs take turns, so that the second one finds the program in the cache
  rules: # GitLab compares the reports of a merge request with those of the default branch
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    - /tmp/rqchart/integrations/gitlab-lint.sh
  artifacts:
    when: always
    reports:
      codequality: rqchart-codequality.json
      junit: rqchart-junit.xml

rqchart-plan:
  extends: .rqchart
  resource_group: rqchart
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - /tmp/rqchart/integrations/gitlab-plan.sh
  artifacts:
    when: always
    expose_as: rqchart plan
    paths: [rqchart-plan.md]
