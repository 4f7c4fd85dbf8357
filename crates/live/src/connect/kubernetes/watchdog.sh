# shellcheck shell=sh
# Arguments: `watch ID`, or `run ID END-MARKER SCRIPT ARGUMENT...`. See watchdog.rs.
id=$2

watch_input() {
  trap '' TERM
  limit='-t 60'
  # shellcheck disable=SC2086,SC2229 # dash has no such option
  [ -z "$(read -r $limit _ 2>&1 </dev/null)" ] || limit=
  # shellcheck disable=SC2086,SC2229
  while read -r $limit line; do [ -z "$line" ] || return 0; done
  stop
  sleep 1 # a process may have been starting
  stop
}

stop() {
  for process in /proc/[0-9]*; do
    # BusyBox's grep can overlook what follows a zero byte.
    case $(tr '\0' ' ' <"$process/environ") in *"RQCHART_COMMAND=$id"*) kill "${process#/proc/}" ;; esac
  done 2>/dev/null
}

if [ "$1" = watch ]; then
  watch_input
  exit 0
fi
marker=$3 script=$4
shift 4
# Each shell waits for its children, because rqlited wouldn't reap them.
trap 'wait; exit 143' TERM
{ watch_input <&3 >/dev/null 2>&1 & } 3<&0
sh -c "trap 'exit 143' TERM; $script" "$0" "$@" </dev/null
code=$?
if [ -n "$marker" ]; then printf %s "$marker"; else kill -9 "$!"; fi
wait "$!" 2>/dev/null
exit "$code"
