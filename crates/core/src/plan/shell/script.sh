#!/bin/sh
# Runs the steps of `rqchart plan`, and stops at the first failure. Run it again to go on from the step that failed.
#
# Usage: sh SCRIPT [--yes] [--skip STEP]...
#   --yes        answers all questions with yes
#   --skip STEP  leaves out the step with this number
#   TIMEOUT      the limit of each wait in seconds (default: 600)
#
# Backups and the progress are written to the current folder.
# Exit codes: 0 done, 1 a step failed, 2 could not start, 3 a person must go on.
# shellcheck disable=SC2016,SC2317,SC2329 # pods expand some variables, and a plan may not need each function
set -u
umask 077 # backups and manifests contain secrets
: "${TIMEOUT:=600}"
yes='' skipped=' ' current='' started='' first_change=1

say() {
  printf '%s\n' "$*" >&2
}

# quit CODE MESSAGE
quit() {
  say "$2"
  exit "$1"
}

while [ "$#" -gt 0 ]; do
  case $1 in
  --yes) yes=yes ;;
  --skip)
    [ "$#" -gt 1 ] || quit 2 '--skip needs the number of a step.'
    skipped="$skipped$2 "
    shift
    ;;
  *) quit 2 "Unknown argument $1. Usage: sh SCRIPT [--yes] [--skip STEP]..." ;;
  esac
  shift
done
case $TIMEOUT in 0* | *[!0-9]*) quit 2 'TIMEOUT must be a number of seconds, such as 600.' ;; esac

need_programs() {
  for program; do
    command -v "$program" >/dev/null || quit 2 "$program is not on PATH. Nothing was changed."
  done
}

need_restore() {
  rqchart restore --help 2>/dev/null | grep -q -e --if-unchanged ||
    quit 2 'The script needs rqchart restore --if-unchanged: install the current CLI with all its features. Nothing was changed.'
}

need_answers() {
  [ -n "$yes" ] || (: </dev/tty) 2>/dev/null || quit 2 'The script has questions: run it in a terminal, or with --yes.'
}

ask() {
  [ -z "$yes" ] || return 0
  need_answers
  printf '%s [y/N] ' "$1" >&2
  read -r answer </dev/tty || answer=''
  case $answer in y | Y | yes) ;; *) quit 3 'Stopped. Run the script again to go on.' ;; esac
}

# open_progress ID: sets work (the folder with the progress of this script in this cluster), first (the first step to run)
# and started (the time of the first run).
open_progress() {
  server=$(kube config view --minify -o jsonpath='{.clusters[0].cluster.server}' 2>/dev/null)
  work=rqchart-plan-$(echo "$1 $server" | cksum | cut -d ' ' -f 1)
  mkdir -p "$work" || exit 2
  if [ -s "$work/step" ]; then
    read -r first started <"$work/step"
    say "The run of $started stopped at step $first. This one goes on there. To start over, delete $work."
    if [ -e "$work/state" ] && now=$(each_set state_of) && [ "$now" != "$(cat "$work/state")" ]; then
      quit 2 "Somebody has changed a StatefulSet since, so earlier steps may be undone. If they aren't, delete $work/state."
    fi
    ask 'Has nobody else changed the release since, and are the clients that you stopped still stopped?'
  else
    first=1 started=$(date -u +%Y%m%dT%H%M%SZ)
  fi
  rm -f "$work/state"
  trap note_state EXIT
  trap 'exit 1' HUP INT TERM
}

# state_of NAMESPACE STATEFULSET: prints a line that changes with its spec.
state_of() {
  kube get statefulset -n "$1" "$2" --ignore-not-found -o jsonpath='{.metadata.uid} {.metadata.generation}{"\n"}' \
    --request-timeout=20s
}

note_state() {
  if [ -s "$work/step" ] && now=$(each_set state_of 2>/dev/null); then
    echo "$now" >"$work/state"
  fi
}

# expect_set NAMESPACE STATEFULSET UID GENERATION: stops unless the StatefulSet is the one that the plan has seen. Without a
# UID there was none, and without a GENERATION any will do.
expect_set() {
  subject="the StatefulSet $2${1:+ in $1}"
  found=$(state_of "$1" "$2") || quit 2 "The script can't read $subject. Nothing was changed."
  uid=${found%% *} generation=${found#* }
  if [ "$uid" = "$3" ]; then
    [ "${4:-$generation}" != "$generation" ] || return 0
    difference="has changed since: its generation is $generation instead of $4"
  elif [ -z "$3" ]; then
    difference='exists, but the steps would install it'
  elif [ -z "$uid" ]; then
    difference="doesn't exist"
  else
    difference='is another one with the same name'
  fi
  rm -rf "$work"/manifests-*
  say ''
  say "This script was planned for another state: $subject $difference. Nothing was changed."
  quit 2 "If an earlier run of it was interrupted, run it in that run's folder. Otherwise check kubectl's context, and make a new plan."
}

# step NUMBER TEXT: announces a step, or fails if it doesn't run.
step() {
  [ "$1" -ge "$first" ] || return 1
  case $skipped in *" $1 "*) say "Step $1 is skipped." && return 1 ;; esac
  # Before the first step, and again before the first change, because a backup or a question can take long.
  if [ ! -s "$work/step" ] && { [ -z "$current" ] || [ "$1" -ge "$first_change" ]; }; then check_planned; fi
  current=$1
  say ''
  say "Step $1. $2"
  # Until something changes, a second run starts over, with new checks and a new backup.
  [ "$1" -lt "$first_change" ] || { echo "$1 $started" >"$work/next" && mv "$work/next" "$work/step"; } || exit 2
}

# explain_pods NAMESPACE STATEFULSET: says why pods aren't Ready.
explain_pods() {
  pods='{range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}'
  why='{.status.conditions[?(@.status=="False")].message} {..waiting.reason} {..waiting.message} {..terminated.reason}'
  kube get pods -n "$1" -o jsonpath="$pods" --request-timeout=20s | while read -r pod ready; do
    [ "${pod%-*}" = "$2" ] || continue
    [ "$ready" != True ] || continue
    say "$pod is not Ready: $(kube get pod -n "$1" "$pod" -o jsonpath="$why" --request-timeout=20s)"
    kube logs -n "$1" "$pod" --all-containers --tail=5 --request-timeout=20s >&2
  done
  return 0
}

fail() {
  say ''
  each_set explain_pods
  rm -f ./*-"$started".sqlite.rows ./*-"$started".sqlite.part
  for file in ./*-"$started".sqlite; do
    [ ! -f "$file" ] || say "The checked backup is $file."
    [ ! -f "$file.index" ] || say 'It is not loaded yet, so clients may be locked out. rqchart status shows that.'
  done
  [ -s "$work/step" ] && quit 1 "Step $current failed. Fix the cause and run this script again, which goes on there."
  rm -rf "$work"/manifests-*
  quit 1 "${current:+Step $current failed. }Nothing was changed."
}

# finish CODE MESSAGE
finish() {
  rm -rf "$work/step" "$work"/manifests-*
  [ "$1" != 0 ] || : >"$work/finished"
  say ''
  quit "$1" "$2"
}
