# shellcheck shell=sh disable=SC2154,SC2034 # env.sh and ready.sh share the variables
# Lets one run of a probe repeat its check, because starting a probe costs ten times as much as a check. The kubelet starts
# no other run meanwhile. ready.sh and alive.sh source this file.

# read_clock: sets now to the seconds since the machine has started, and centiseconds.
read_clock() {
  read -r now _ </proc/uptime && centiseconds=${now%.*}${now#*.} now=${now%.*}
}

# begin_probe FILE: sets last to the time at which the run before has succeeded, or to "lingering" if that hasn't returned.
begin_probe() {
  probe_file=$1 last='' now=''
  read_clock 2>/dev/null
  [ ! -e "$probe_file" ] || read -r last <"$probe_file"
  [ -z "$last" ] || [ "$last" = lingering ] || true >"$probe_file"
}

# linger SECONDS INTERVAL PATH: asks this node for PATH until the time is over, or a request fails. This never reports a
# failure: the next run follows at once, and decides.
linger() {
  echo lingering >"$probe_file"
  end=$((now + $1))
  while read_clock && [ "$now" -lt "$end" ]; do
    doze "$2"
    ask "$here" "$3" 1 >/dev/null && continue
    true >"$probe_file"
    return
  done
  echo "$now" >"$probe_file"
}

# succeed SECONDS INTERVAL PATH: exits with 0. It lingers only if the run before has just succeeded, so that no pod becomes
# Ready later. If that run didn't return from lingering, its timeout may be too short, and no other run lingers.
succeed() {
  if [ -n "${probe_file-}" ] && [ "$last" != lingering ] && [ -n "$now" ]; then
    if [ -n "$last" ] && [ "$((now - last))" -le $(($2 * 3 / 2)) ]; then linger "$@"; else echo "$now" >"$probe_file"; fi
  fi 2>/dev/null
  exit 0
}
