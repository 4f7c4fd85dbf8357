# shellcheck shell=sh disable=SC2154 # env.sh sets data
# Keeps rqlited from running with a database file that doesn't fit its Raft index. start.sh sources this file.
# docs/scripts.md explains the cases.
mark=$data/clean_snapshot
snapshots=$data/wsnapshots
kept=${data%/*}/kept

# is_newest_snapshot: succeeds only if the marked file is known to have the content of the newest snapshot.
is_newest_snapshot() {
  # An interrupted reap has left the snapshots half merged.
  [ ! -e "$snapshots/REAP_PLAN" ] || return 1
  # rqlited writes the mark before it stores a snapshot, so the mark may belong to an unfinished one.
  for unfinished in "$snapshots"/*.tmp; do
    [ ! -e "$unfinished" ] || return 1
  done
  # The folders are called TERM-INDEX-TIME.
  newest=$(for meta in "$snapshots"/*/meta.json; do echo "${meta#"$snapshots/"}"; done |
    sort -t - -k 1,1n -k 2,2n -k 3,3n | tail -n 1)
  [ -e "$snapshots/$newest" ] || return 1
  newest=$snapshots/${newest%/*}
  # A snapshot without a database is incremental. Only this node makes those, from the marked file.
  [ -e "$newest/data.db" ] || return 0
  # A full one may be from the leader, and never loaded. It must be a copy of the marked file.
  for wal in "$newest"/*.wal; do
    [ ! -e "$wal" ] || return 1
  done
  crc=$(sed -n 's/.*"crc32": *\([0-9][0-9]*\).*/\1/p' "$mark")
  [ -n "$crc" ] && grep -qs "\"crc\":\"$(printf %08x "$crc")\"" "$newest/data.db.crc32"
}

# check_mark: removes a mark that may be wrong, so that rqlited restores the file from its newest snapshot. With the mark,
# it keeps the file and applies the log from that snapshot on: an older file hides rows, a newer one gets rows twice.
# From 10.3.0 on, the mark has the file's index, and rqlited compares it itself.
check_mark() {
  if [ -e "$mark" ] && ! grep -q '"index"' "$mark" && ! is_newest_snapshot; then
    echo 'start.sh: the database file may differ from the newest snapshot: rqlited will restore it'
    rm "$mark"
    sync "$data" # before rqlited removes an unfinished snapshot, in case of a power failure
  fi
}

# has_room_to_rebuild: succeeds if the volume has room for the database and its WAL two more times.
has_room_to_rebuild() {
  # shellcheck disable=SC2046 # all blocks, free blocks, block size; then the KiB of both files
  set -- $(stat -f -c '%b %a %S' "$data") $(du -ck "$data"/db.sqlite* | tail -n 1)
  [ "$#" = 5 ] && [ "$2" -gt $((($4 * 2 + 8192) * 1024 / $3)) ]
}

# keep_database: rqlited deletes its WAL, and without a mark its database, before it knows whether it can build them again.
# If it can't, a single voter has no other copy. So hard links keep both files until it has started.
keep_database() {
  [ "$VOTERS" = 1 ] && [ -s "$data/db.sqlite" ] && [ ! -d "$kept" ] || return 0
  has_room_to_rebuild || return 0
  ! mkdir "$kept" || ln "$data"/db.sqlite* "$kept" 2>/dev/null || :
}

# has_rows: succeeds if the data folder has a snapshot, or a database with more than its first page.
has_rows() {
  for file in "$data"/*snapshots/*/meta.json "$data/db.sqlite-wal"; do
    [ ! -s "$file" ] || return 0
  done
  [ -n "$(find "$data/db.sqlite" -size +4096c 2>/dev/null)" ]
}

# set_aside: moves the data, and the files that were kept of it, into a folder that only a person deletes.
set_aside() {
  aside=${data%/*}/aside-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -p "$aside"
  for folder in "$kept" "$data"; do [ ! -d "$folder" ] || mv "$folder" "$aside"; done
  sync
  echo "start.sh: the earlier data of this disk is in $aside"
}

# read_mark: sets current to the text of the mark, or fails without one. Unlike cat, it starts no process.
read_mark() {
  current=''
  while read -r line; do current=$current$line; done 2>/dev/null <"$mark" && current=$current$line
}

# watch_restores: ends rqlited if it fails to load a snapshot. Before 10.3.1 it goes on, even if it has replaced the file
# already, and applies rows twice. It writes a new mark just before that can happen, so only then it is asked.
# This loop also removes the kept files.
watch_restores() {
  read_mark || :
  checked=$current
  while doze 1; do
    [ ! -d "$kept" ] || ! ask "$here" 'readyz?sync&timeout=1s' >/dev/null || rm -rf "$kept" || :
    read_mark || continue
    [ "$current" != "$checked" ] || continue
    doze 1
    answer=$(ask "$here" 'debug/vars?key=store') || continue
    case $answer in *'"num_restores_failed": '[1-9]*) break ;; esac
    checked=$current
  done
  echo 'start.sh: rqlited failed to load a snapshot: ending it'
  kill -ABRT "$$" # after SIGTERM it would take a snapshot, which keeps the wrong rows
}
