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
# Without a WAL, the stored database is a copy of the database file, apart from its header. A snapshot can begin meanwhile.
compare)
  is_copy() {
    [ "$(ls -d wsnapshots/*/data.db wsnapshots/*/*.wal wsnapshots/*.tmp wsnapshots/*_* wal-staging/* 2>/dev/null)" = "$1" ]
  }
  set -- wsnapshots/*[0-9]/data.db
  ! is_copy "$1" || cmp -s "$1" db.sqlite 100 100 || ! is_copy "$1" || echo differs
  ;;
read) cat "$2" ;;
esac
