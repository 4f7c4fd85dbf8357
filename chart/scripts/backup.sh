#!/bin/sh
# Makes a backup, checks that it can be restored, and deletes the oldest ones beyond KEEP.
# Environment: NAME (start of the file names), KEEP, JOB. Arguments: flags for the rqlited that restores the copy.
# A copy gets its final name only after the check. If anything fails, earlier copies stay.
# shellcheck disable=SC2153 # NAME is not a misspelling of name
set -eu
umask 027 # a backup has all rows, so only its user and its group may read it
. "${0%/*}/env.sh"
. "${0%/*}/rotate.sh"
folder=/backups
try=/tmp/try
log=/tmp/try.log
long=604800 # seconds. No job has a later deadline, so only activeDeadlineSeconds limits the work on a large database

fail() {
  echo "backup.sh: $*; earlier copies stay" >&2
  [ ! -w /dev/termination-log ] || echo "backup.sh: $*" >/dev/termination-log # `rqchart status` shows it
  rm -f "$folder/.$NAME".*.part
  exit 1
}

# told TEXT COMMAND SHELL...: runs COMMAND in SHELL. The exit status is 0 even on errors, so TEXT must be in the output.
told() {
  text=$1 command=$2
  shift 2
  if answer=$(echo "$command" | "$@" 2>&1); then
    case $answer in *"$text"*) return 0 ;; esac
  fi
  # Without the shell's greeting.
  case $answer in *'ERR! '* | *'> Error: '*) answer=$(echo "$answer" | sed -n 's/.*ERR! //p; s/.*> Error: //p') ;; esac
  return 1
}

# own: runs rqlite's shell on the local test node. Without -t, it gives up after 30 s, and wget would after 15 minutes.
own() {
  within "$long" rqlite -H 127.0.0.1 -p 4001 -t "${long}s"
}

# number EXPRESSION SOURCE: puts the result of a query on that node into $answer.
number() {
  told 'number=' "SELECT 'number=' || ($1) AS n FROM $2" own || fail "the restored copy cannot be read: $answer"
  answer=${answer##*number=}
  answer=${answer%%[!0-9]*}
}

# leader_status KEY: prints a part of the leader's status, as `ask` does. That waits until a long write has ended.
leader_status() {
  { echo '.backup /dev/fd/2' | shell "$long" probe "$host" -t "${long}s" -P "/status?key=$1&" >/dev/null; } 2>&1
}

# has_lasting_transaction: succeeds if a client's transaction stays open for three seconds.
has_lasting_transaction() {
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    [ "$(leader_status store.sqlite3.transaction.rw)" = true ] || return 1
    sleep 0.25
  done
  [ "$(leader_status store.sqlite3.transaction.rw)" = true ]
}

# copied: downloads a copy from the leader. A follower would have to forward it, which rqlited limits to 30 s.
copied() {
  answer="no pod from $base-0.$domain on knows a leader"
  host=$(leader) || return 1
  # rqlited refuses a backup during another one, or during a snapshot.
  while leader_status store.snapshot_cas | grep -q '"duration"'; do sleep 2; done
  index=$(leader_status store.raft.last_log_index | grep -xE '[0-9]+') || index=0 # in doubt, the last copy is held
  has_lasting_transaction && incomplete=yes || incomplete=''
  # A plain download begins with a snapshot, which would store any damage. So it is only for a volume without room.
  if leader_status extensions.names | grep -q rqchart-no-room-for-copy; then
    echo "backup.sh: warning: the volume of $host has no room for two copies of the database, so it takes a snapshot first"
    header=''
    fetch_copy
  else
    header='100 100' # the leader's copy has another header than a restored database
    fetch_copy -P '/db/backup?fmt=delete&'
  fi
}

fetch_copy() {
  rm -f "$part" # the shell doesn't truncate an existing file
  told 'backup file written' ".backup $part" shell "$long" backup "$host" -t "${long}s" "$@"
}

# copies: lists all copies of NAME, the oldest first. The pattern excludes other files, also those of NAME-2.
copies() {
  for file in "$folder/$NAME"-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z.sqlite; do
    [ ! -f "$file" ] || echo "${file##*/}"
  done
}

# The functions for rotate.sh.
is_listed() { [ -e "$folder/$1" ]; }
show() { cat "$folder/$1"; }
mark() { echo "$2" >"$part.part" && sync && mv "$part.part" "$folder/$1" && sync; }
remove() { rm -f "$folder/$1"; }
sizes() { for file in $(copies); do echo "$(stat -c %s "$folder/$file");$file"; done; }
free_bytes() { stat -f -c '%b %a %S' "$folder" | awk '$1 > 0 { printf "%.0f\n", $2 * $3 }'; }

rm -f "$folder/.$NAME".*.part # left by a stopped job
for file in $(copies); do chmod o= "$folder/$file" 2>/dev/null || :; done # some volumes have no modes
name=$NAME-$(date -u +%Y%m%dT%H%M%SZ).sqlite
part=$folder/.$NAME.$$.part
tries=1
until copied; do # the leader may have changed
  case $answer in *'no space left'* | *'quota exceeded'*) fail "no copy: $answer" ;; esac
  [ "$tries" -lt 5 ] || fail "no copy: $answer"
  tries=$((tries + 1))
  sleep 2
done
[ -s "$part" ] || fail 'the copy is empty'

# Starts a test node that only this script can reach, and restores the copy into it.
rm -rf "$try"
rqlited -http-addr=127.0.0.1:4001 -raft-addr=127.0.0.1:4002 "$@" "$try" >"$log" 2>&1 &
node=$!
trap 'kill -9 "$node" 2>/dev/null || :' EXIT
trap 'exit 1' TERM INT
i=0
until within 10 wget -q -O /dev/null http://127.0.0.1:4001/readyz 2>/dev/null; do
  if ! kill -0 "$node" 2>/dev/null || [ "$i" -ge 60 ]; then
    fail "rqlited does not start here: $(tail -n 3 "$log")"
  fi
  i=$((i + 1))
  sleep 1
done
told 'booted successfully' ".boot $part" own || fail "the copy cannot be restored: $answer"
told 'check=' "SELECT 'check=' || group_concat(integrity_check) || '.' AS n FROM (SELECT * FROM pragma_integrity_check LIMIT 3)" own ||
  case $answer in *malformed*) ;; *) fail "the restored copy cannot be checked: $answer" ;; esac
case $answer in *' check=ok. '*) ;; *) fail "the restored copy is damaged: $(echo "${answer#*check=}" | sed '/^+-/,$d; s/ *|$//')" ;; esac
number 'count(*)' "sqlite_master WHERE type = 'table'"
tables=$answer
# A file doesn't shrink when its rows are deleted.
number 'coalesce(sum(payload), 0)' "dbstat WHERE name IN (SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*')"
checksum=$(md5sum <"$part") || fail 'the copy has no checksum'
facts="$answer $index md5:${checksum%% *}"
# If a cluster has lost all data, empty copies must not replace the last good ones.
if [ "$tables" = 0 ] && [ -n "$(copies)" ] && [ -z "$incomplete" ]; then
  fail 'the database has no table, but there are earlier copies'
fi
# The restored database must be identical to the copy.
told 'backup file written' ".backup $try.sqlite" own || fail "the restored copy cannot be copied: $answer"
# shellcheck disable=SC2086 # how many bytes to skip in each file, or nothing
cmp "$part" "$try.sqlite" $header || fail 'the restored copy is another one'

[ -z "$incomplete" ] || mark_as_incomplete "$name"
sync
mv "$part" "$folder/$name"
sync
size=$(stat -c %s "$folder/$name")
echo "backup.sh: $name has $size bytes and $tables tables, and can be restored"
# With a store, upload.sh must still run, and fails the job.
[ -z "$incomplete" ] || [ -f "$scripts/upload.sh" ] || fail_as_incomplete "$name" "$(copies)"
rotate "$name" "$facts" ".$NAME.rqchart-record" "$(copies)"
