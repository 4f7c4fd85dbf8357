# shellcheck shell=bash
# Read by the jobs. The files of a pull request can't lead out of the repository, or to a registry that isn't listed.
RQCHART_ROOT=$(git rev-parse --show-toplevel 2> /dev/null || pwd)
# On Windows, an empty variable is a missing one, which would allow all registries.
export RQCHART_ROOT RQCHART_REGISTRIES=${RQCHART_REGISTRIES:-,}
