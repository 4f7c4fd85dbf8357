#!/bin/sh
# Makes a backup, checks that it can be restored, and deletes the oldest ones beyond KEEP.
# Environment: NAME (start of the file names), KEEP. Arguments: flags for the rqlited that restores the copy.
# A copy gets its final name only after the check. If anything fails, earlier copies stay.
# shellcheck disable=SC2153 # NAME is not a misspelling of name
set -eu
. "${0%/*}/env.sh"
folder=/backups
try=/tmp/try
log=/tmp/try.log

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
  case $answer in *'ERR! '*) answer=$(echo "$answer" | sed -n 's/.*ERR! //p') ;; esac # without the shell's greeting
  return 1
}

# own: runs rqlite's shell on the local test node.
own() {
  within 86400 rqlite -H 127.0.0.1 -p 4001 -t 24h
}

# own_says QUERY: prints that node's answer as JSON.
own_says() {
  within 86400 wget -q -O - "http://127.0.0.1:4001/db/query?level=none&q=$1" 2>/dev/null
}

# copied: downloads a copy from the leader. A follower would have to forward it, which rqlited limits to 30 s.
copied() {
  answer="no pod from $base-0.$domain on knows a leader"
  host=$(leader) || return 1
  rm -f "$part" # the shell doesn't truncate an existing file
  # Without -t, it gives up after 30 s.
  told 'backup file written' ".backup $part" shell 86400 backup "$host" -t 24h
}

# copies: lists all copies of NAME, the oldest first. The pattern excludes other files, also those of NAME-2.
copies() {
  for file in "$folder/$NAME"-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z.sqlite; do
    [ ! -f "$file" ] || echo "$file"
  done
}

# own_copies: lists those that this release may delete. A file COPY.rqchart-keep protects that copy and all before it:
# they are those of an earlier release with this name.
own_copies() {
  copies | sort -r | while read -r file; do
    [ ! -e "$file.rqchart-keep" ] || break
    echo "$file"
  done | sort
}

rm -f "$folder/.$NAME".*.part # left by a stopped job
name=$NAME-$(date -u +%Y%m%dT%H%M%SZ).sqlite
part=$folder/.$NAME.$$.part
tries=1
until copied; do # the leader may have changed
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
answer=$(own_says 'PRAGMA%20integrity_check') || answer='no answer'
case $answer in *'[["ok"]]'*) ;; *) fail "the restored copy is damaged: $answer" ;; esac
answer=$(own_says "SELECT%20count(*)%20FROM%20sqlite_master%20WHERE%20type='table'") || answer='no answer'
tables=${answer##*'[['}
tables=${tables%%']]'*}
case $tables in '' | *[!0-9]*) fail "the restored copy cannot be read: $answer" ;; esac
# If a cluster has lost all data, empty copies must not replace the last good ones.
if [ "$tables" = 0 ] && [ -n "$(copies)" ]; then
  fail 'the database has no table, but there are earlier copies'
fi
# The restored database must be identical to the copy.
told 'backup file written' ".backup $try.sqlite" own || fail "the restored copy cannot be copied: $answer"
cmp "$part" "$try.sqlite" || fail 'the restored copy is another one'

sync
mv "$part" "$folder/$name"
sync
size=$(wc -c <"$folder/$name")
echo "backup.sh: $name has $size bytes and $tables tables, and can be restored"

# A copy with a later date comes from a wrong clock, and counts as the oldest.
# shellcheck disable=SC2046 # the names contain no spaces
set -- $(own_copies | sed -n "/$name/,\$p" | sed 1d) $(own_copies | sed "/$name/q")
while [ $# -gt "$KEEP" ] && [ $# -gt 1 ]; do
  rm -f "$1"
  echo "backup.sh: removed ${1##*/}"
  shift
done
