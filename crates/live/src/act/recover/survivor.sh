# shellcheck shell=sh disable=SC2154 # env.sh sets the variables
# The steps of a recovery that run in a pod. The first argument chooses one.
set -eu
# shellcheck source=/dev/null
. /etc/rqlite/env.sh
copy=${data%/*}/copy
trial=${data%/*}/trial
aside=${data%/*}/aside-$(date -u +%Y%m%dT%H%M%SZ)

# A recovery needs only the log and the snapshots. These don't change without a leader.
pack() {
  tar -cf - raft.db ./*snapshots
}

checksum() {
  find raft.db ./*snapshots -type f | sort | xargs sha256sum | sha256sum | cut -d ' ' -f 1
}

# write_peers FOLDER: at its next start, rqlited makes this pod the only member.
write_peers() {
  mkdir -p "$1/raft"
  echo "[{\"id\":\"$me\",\"address\":\"$fqdn:4002\",\"non_voter\":false}]" >"$1/raft/peers.new"
  sync
  mv "$1/raft/peers.new" "$1/raft/peers.json"
}

# find_main: sets main to the container's first process. That is another one if the pod shares them.
find_main() {
  main=1
  grep -qs -e rqlited -e start.sh /proc/1/cmdline || main=$(pidof rqlited)
}

# try_recovery: recovers a copy of the log. If that ends inside a transaction, this prints "open", and leaves the
# committed rows in the folder of the trial.
try_recovery() {
  grep -qiF -e begin -e savepoint "$data/raft.db" || return 0
  # shellcheck disable=SC2046 # free blocks, block size; then the KiB of the data
  set -- $(stat -f -c '%a %S' "$data") $(du -sk "$data")
  [ "$1" -gt $((($3 * 2 + 16384) * 1024 / $2)) ] || { echo 'no room' && return; }
  mkdir "$trial"
  cp -R "$data/raft.db" "$data"/*snapshots "$trial"
  write_peers "$trial"
  : >"$trial/recovery.db" # rqlited deletes this name when it fails
  ln "$trial/recovery.db" "$trial/committed"
  find_main
  flag=$(tr '\0' '\n' <"/proc/${main%% *}/cmdline" | grep -e ^-extensions-path=) || :
  rqlited -node-id="$me" -http-addr=127.0.0.2:14001 -raft-addr=127.0.0.2:14002 ${flag:+"$flag"} "$trial" >"$trial/log" 2>&1 &
  while kill -0 "$!" 2>/dev/null && [ -e "$trial/raft/peers.json" ]; do sleep 0.2; done
  kill -9 "$!" 2>/dev/null || :
  wait "$!" 2>/dev/null || :
  if grep -qF 'inside a transaction' "$trial/log"; then
    mv "$trial/committed" "$trial/db.sqlite"
    [ ! -e "$trial/recovery.db-wal" ] || mv "$trial/recovery.db-wal" "$trial/db.sqlite-wal"
    echo open
  else
    rm -rf "$trial"
  fi
}

# restart: ends the container a moment after this script. After SIGTERM, rqlited would store any damage in a snapshot.
restart() {
  sync
  find_main
  # While start.sh waits, it ignores SIGABRT, and kills its own rqlited.
  case $(tr '\0' ' ' </proc/1/cmdline) in *start.sh*) signal=TERM ;; *) signal=ABRT ;; esac
  # shellcheck disable=SC2086 # there may be several
  (sleep 1 && kill -$signal $main) </dev/null >/dev/null 2>&1 &
}

# A peers.json without its restart would take effect much later, so these tasks go on if rqchart is interrupted.
case $1 in lead | lead-with-copy | restart) trap '' TERM ;; esac

case $1 in
measure) cd "$data" && echo "$(pack | wc -c) $(checksum)" ;;
send) cd "$data" && pack ;;
receive)
  rm -rf "$copy"
  mkdir "$copy"
  cd "$copy"
  head -c "$2" | tar -xf -
  [ "$(checksum)" = "$3" ] || { echo 'the copy differs from its source: try again' >&2 && exit 1; }
  ;;
lead-with-copy)
  [ ! -s "$data/raft.db" ] || { echo 'this pod has data of its own' >&2 && exit 1; }
  write_peers "$copy"
  # Its log may be the only file that is lost.
  [ -z "$(find "$data" -type f -size +0 ! -name 'rqchart-*')" ] || { mkdir "$aside" && mv "$data" "$aside"; }
  rm -rf "$data"
  mv "$copy" "$data"
  restart
  ;;
lead)
  write_peers "$data"
  restart
  ;;
restart) restart ;;
try)
  rm -rf "$trial"
  try_recovery
  ;;
forget-trial) rm -rf "$trial" ;;
esac
