# shellcheck shell=sh
# Reads the snapshots that rqlited has stored. The first argument chooses the task.
set -eu
cd /rqlite/file/data

case $1 in
# Prints a line for each file. After a space comes its checksum, or for meta.json its content.
list)
  for file in wsnapshots wsnapshots/FULL_NEEDED wsnapshots/REAP_PLAN wal-staging/*.wal wsnapshots/*[0-9]/meta.json \
    wsnapshots/*[0-9]/data.db wsnapshots/*[0-9]/*.wal; do
    case $file in *.json) text=$file ;; *) text=$file.crc32 ;; esac
    [ ! -e "$file" ] || printf '%s %s\n' "$file" "$(head -c 65536 "$text" 2>/dev/null | tr -d '\n')"
  done
  ;;
# Prints "differs" if the stored database has a page that the database file lacks, and that no stored WAL replaces.
# The pod has no program for rqlited's checksums. Large WALs would take too long, but rqlited soon merges those.
compare)
  files() {
    ls -d wsnapshots/*/data.db wsnapshots/*/*.wal wsnapshots/*.tmp wsnapshots/*_* wal-staging/* 2>/dev/null || :
  }
  before=$(files)
  case $before in *.tmp* | *_* | *staging* | *data.db*data.db*) exit 0 ;; esac # a snapshot is due, unfinished or superseded
  stored=$(echo "$before" | grep 'data.db$')
  wals=$(echo "$before" | grep '\.wal$') || :
  # shellcheck disable=SC2086 # there may be several
  [ "$(cat $wals </dev/null | head -c 1048576 | wc -c)" -lt 1048576 ] || exit 0
  size=$(od -An -tu1 -j16 -N2 db.sqlite | awk '{ print $1 * 256 + $2 * 65536 }')
  # A WAL has a header of 32 bytes. Each frame has one of 24 bytes, which begins with the number of its page.
  pages=$(for wal in $wals; do od -An -v -tu1 -j32 -w$((size + 24)) "$wal" | cut -c 1-20; done)
  [ -n "$pages" ] || [ -z "$wals" ]
  { echo "$pages" && cmp -l "$stored" db.sqlite 2>/dev/null; } | awk -v size="$size" '
    NF > 3 { replaced[(($1 * 256 + $2) * 256 + $3) * 256 + $4] }
    NF == 3 && $1 > 100 && !((int(($1 - 1) / size) + 1) in replaced) { print "differs"; exit }'
  [ "$(files)" = "$before" ] # a snapshot can begin meanwhile
  ;;
read) cat "$2" ;;
esac
