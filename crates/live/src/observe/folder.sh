# shellcheck shell=sh
# Works on the files of rqlited, in any container that has their volume. The first argument chooses the task.
set -eu
cd /rqlite/file

# list_snapshots: prints a line for each file. After a space comes its checksum, or for a description its content.
list_snapshots() {
  for file in wsnapshots wsnapshots/FULL_NEEDED wsnapshots/REAP_PLAN wal-staging/*.wal wsnapshots/*[0-9]/meta.json \
    wsnapshots/*[0-9]/data.db wsnapshots/*[0-9]/*.wal clean_snapshot; do
    case $file in *.json | clean_snapshot) text=$file ;; *) text=$file.crc32 ;; esac
    [ ! -e "$file" ] || printf '%s %s\n' "$file" "$(head -c 65536 "$text" 2>/dev/null | tr -d '\n')"
  done
}

# list_deleted: prints the files that rqlited still uses, although they are deleted.
list_deleted() {
  # shellcheck disable=SC2012 # only ls follows many links at once
  ls -l /proc/[0-9]*/fd 2>/dev/null | sed -nE 's,.* /rqlite/file/data/(raft\.db|db\.sqlite|db\.sqlite-wal) \(deleted\)$,\1,p' | sort -u
}

snapshot_files() {
  ls -d wsnapshots/*/data.db wsnapshots/*/*.wal wsnapshots/*.tmp wsnapshots/*_* wal-staging/* 2>/dev/null || :
}

# has_whole_snapshots: succeeds unless a file of a snapshot is missing or cut off. A page has $size bytes.
has_whole_snapshots() {
  for stored in wsnapshots/*[0-9]; do
    grep -qs '}$' "$stored/meta.json" || return 1
    for file in "$stored"/data.db "$stored"/*.wal; do
      [ -e "$file" ] || [ -e "$file.crc32" ] || continue
      [ -s "$file" ] && [ -s "$file.crc32" ] || return 1
    done
    [ -e "$stored/data.db" ] || continue
    pages=$(od -An -tu1 -j28 -N4 "$stored/data.db" | awk '{ print (($1 * 256 + $2) * 256 + $3) * 256 + $4 }')
    [ $((${pages:-0} * size)) -le "$(stat -c %s "$stored/data.db")" ] || return 1
  done
}

# compare_snapshot: prints "differs" if the database file was written after the last snapshot, or lacks a stored page that no
# stored WAL replaces. The pod has no program for rqlited's checksums. Large WALs would take too long, but rqlited soon merges those.
compare_snapshot() {
  before=$(snapshot_files)
  case $before in *.tmp* | *_* | *staging*) return ;; esac # a snapshot is due or unfinished
  [ -n "$before" ] || [ -e clean_snapshot ] || return 0
  size=$(od -An -tu1 -j16 -N2 db.sqlite | awk '{ print $1 * 256 + $2 * 65536 }')
  if [ -z "$size" ] || ! has_whole_snapshots; then echo differs && return; fi
  # shellcheck disable=SC3013 # busybox's shell has -nt
  if [ -e clean_snapshot ] && [ db.sqlite -nt clean_snapshot ]; then echo differs && return; fi
  case $before in *data.db*data.db*) return ;; *data.db*) ;; *) echo differs && return ;; esac
  stored=$(echo "$before" | grep 'data.db$')
  wals=$(echo "$before" | grep '\.wal$') || :
  # shellcheck disable=SC2086 # there may be several
  [ "$(cat $wals </dev/null | head -c 1048576 | wc -c)" -lt 1048576 ] || return 0
  [ -n "$wals" ] || [ "$(stat -c %s "$stored")" = "$(stat -c %s db.sqlite)" ] || { echo differs && return; }
  # A WAL has a header of 32 bytes. Each frame has one of 24 bytes, which begins with the number of its page.
  pages=$(for wal in $wals; do od -An -v -tu1 -j32 -w$((size + 24)) "$wal" | cut -c 1-20; done)
  [ -n "$pages" ] || [ -z "$wals" ] || { echo differs && return; }
  { echo "$pages" && cmp -l "$stored" db.sqlite 2>/dev/null; } | awk -v size="$size" '
    NF > 3 { replaced[(($1 * 256 + $2) * 256 + $3) * 256 + $4] }
    NF == 3 && $1 > 100 && !((int(($1 - 1) / size) + 1) in replaced) { print "differs"; exit }'
}

# make_scratch: sets scratch to a new folder that goes with this script. Fails without room for twice the data.
make_scratch() {
  # shellcheck disable=SC2046 # all blocks, free blocks, block size; then the KiB of the data
  set -- $(stat -f -c '%b %a %S' data) $(du -sk data)
  [ "$1" = 0 ] || [ "$2" -gt $((($4 * 2 + 16384) * 1024 / $3)) ] || return 1
  scratch=$(mktemp -d "$PWD/rqchart-scratch-XXXXXX") node=''
  trap 'kill -9 $node 2>/dev/null || :; wait; rm -rf "$scratch"' EXIT
}

# pack_copy FOLDER...: prints a tar archive from a copy of the data. That copy is quick, so it fits between two snapshots.
pack_copy() {
  make_scratch || { echo 'rqlited takes snapshots during the download, and the volume has no room for a copy' >&2 && exit 1; }
  for folder; do [ "$folder" = data ] || cp -al "$folder" "$scratch"; done
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    rm -rf "$scratch/data"
    before=$(cd data && list_snapshots)
    if cp -a data "$scratch" 2>/dev/null && [ "$(cd data && list_snapshots)" = "$before" ]; then
      tar -cf - -C "$scratch" "$@"
      return
    fi
  done
  echo 'rqlited takes snapshots faster than its files can be copied' >&2
  exit 1
}

# try_start: starts an rqlited on copies of the log and the snapshots. It reads each entry after the snapshot, and can call nobody.
try_start() {
  [ -s data/raft.db ] || { echo 'no log' && return; }
  make_scratch || { echo 'no room' && return; }
  for stored in data/raft.db data/*snapshots; do [ ! -e "$stored" ] || cp -R "$stored" "$scratch"; done
  host=127.0.0.$(($$ % 200 + 10))
  rqlited -node-id=rqchart-trial -http-addr="$host:14001" -raft-addr="$host:14002" -join="$host:14002" -bootstrap-expect=99 \
    "$scratch" >"$scratch/log" 2>&1 &
  node=$!
  while kill -0 "$node" 2>/dev/null; do
    answer=$(http_proxy='' wget -q -O - "http://$host:14001/status?key=store.raft.state" 2>/dev/null) || :
    case $answer in *Follower*) echo started && return ;; esac
    sleep 0.2
  done
  echo exited
  head -n 200 "$scratch/log"
}

# abort FILE...: deletes some files and ends rqlited, a moment after this script. After SIGTERM it would take a snapshot.
abort() {
  main=1 # it is another process if the containers of the pod share them
  grep -qs -e rqlited -e start.sh /proc/1/cmdline || main=$(pidof rqlited)
  # While start.sh waits, it ignores SIGABRT, and kills its own rqlited.
  case $(tr '\0' ' ' </proc/1/cmdline) in *start.sh*) signal=TERM ;; *) signal=ABRT ;; esac
  # shellcheck disable=SC2086 # there may be several
  (sleep 1 && rm -f "$@" && sync && kill -$signal $main) </dev/null >/dev/null 2>&1 &
}

list_set_aside() {
  for folder in aside-* damaged-*; do [ ! -d "$folder" ] || echo "$folder"; done
}

case $1 in
snapshots) [ ! -d data ] || { cd data && list_snapshots; } ;;
deleted) [ -z "$(list_deleted)" ] || { sleep 1 && list_deleted; } ;; # rqlited deletes a file itself when it loads another
compare)
  cd data
  before=$(snapshot_files)
  compare_snapshot
  [ "$(snapshot_files)" = "$before" ] # a snapshot can begin meanwhile
  ;;
try-start) try_start ;;
# start.sh keeps the database in `kept`, because rqlited deletes it before it opens its log.
database) if [ -s kept/db.sqlite ]; then echo kept; elif [ -s data/db.sqlite ] || [ -s data/db.sqlite-wal ]; then echo data; fi ;;
time) date -u -r "$([ -s "$2/db.sqlite-wal" ] && echo "$2/db.sqlite-wal" || echo "$2/db.sqlite")" '+%F %T UTC' ;;
read) [ ! -e "$2" ] || cat "$2" ;;
set-aside-folders) list_set_aside ;;
folders-with-rows)
  for folder in data kept; do
    [ -z "$(find "$folder" -type f -size +0 ! -name 'rqchart-*' 2>/dev/null)" ] || echo "$folder"
  done
  list_set_aside
  ;;
pack) shift && tar -cf - "$@" ;;
pack-copy) shift && pack_copy "$@" ;;
# These go on if rqchart is interrupted.
set-aside)
  trap '' TERM
  aside=aside-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir "$aside"
  for folder in data kept; do [ ! -d "$folder" ] || mv "$folder" "$aside"; done
  sync
  rmdir "$aside" 2>/dev/null || echo "$PWD/$aside"
  ;;
abort) trap '' TERM && abort ;;
# Without this marker, rqlited builds its database from the snapshot and the log.
abort-and-unmark) trap '' TERM && abort data/clean_snapshot ;;
unmark) rm -f data/clean_snapshot && sync ;;
esac
