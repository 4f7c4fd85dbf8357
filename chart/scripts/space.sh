# shellcheck shell=sh disable=SC2154 # env.sh sets the variables
# Keeps rqlited from running on a full volume. There it skips writes that the other nodes make, and its next snapshot
# keeps the difference for good. start.sh sources this file.

# rqlited lists this folder in its status, so the backup job sees the file. It empties the folder at its start.
no_room_sign=$data/extensions/rqchart-no-room-for-copy

# full: has the volume less than 4 MiB left? A file system that reports no size is never full. Sets blocks.
full() {
  blocks=$(stat -f -c '%b %a %S' "${data%/*}") || :
  # shellcheck disable=SC2086 # all blocks, free blocks, block size
  set -- $blocks
  [ "${1:-0}" != 0 ] && [ $(($2 * $3 >> 22)) = 0 ]
}

# has_room_for_copies: succeeds if the database fits two more times. It does so on a large volume that is two thirds empty.
has_room_for_copies() {
  # shellcheck disable=SC2086 # all blocks, free blocks, block size
  set -- $blocks
  [ "${1:-0}" = 0 ] || [ $(($2 - (16 << 20) / $3)) -gt $((($1 - $2) * 2)) ] || has_room_to_rebuild
}

# note_room: tells the backup job whether rqlited may copy its database. At its start, rqlited would load the sign as an extension.
note_room() {
  if has_room_for_copies; then
    [ ! -e "$no_room_sign" ] || rm -f "$no_room_sign"
  elif [ ! -e "$no_room_sign" ] && ask "$here" 'readyz?noleader' >/dev/null; then
    true >"$no_room_sign"
  fi
}

wait_for_space() {
  full || return 0
  echo 'start.sh: the volume is full: waiting until it is enlarged'
  trap 'exit 0' TERM INT
  while full; do sleep 1; done
  trap - TERM INT
}

# await_writes: waits a second, and up to nine more while rqlited writes nothing, because each look at the volume starts a process.
await_writes() {
  true 2>/dev/null >/tmp/space-checked || :
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    doze 1
    # shellcheck disable=SC3013 # busybox's shell has -nt. Times can be whole seconds, so an equal time counts as a write
    [ /tmp/space-checked -nt "$data/raft.db" ] && [ /tmp/space-checked -nt "$data/db.sqlite-wal" ] || return 0
  done
}

# watch_space: ends rqlited when the volume is full. At its next start it makes all writes since its last snapshot again.
# After SIGTERM it would take a snapshot, and process 1 gets no SIGKILL from inside its container.
watch_space() {
  until full; do
    note_room 2>/dev/null || :
    await_writes
  done
  echo 'start.sh: the volume is full: ending rqlited'
  kill -ABRT "$$"
}
