# shellcheck shell=sh
# Works on the volume of a pod whose rqlited doesn't start. The first argument chooses the task.
set -eu
cd /rqlite/file

case $1 in
# start.sh keeps the database in `kept`, because rqlited deletes it before it opens its log.
folder) if [ -s kept/db.sqlite ]; then echo kept; elif [ -s data/db.sqlite ]; then echo data; fi ;;
time) date -u -r "$([ -s "$2/db.sqlite-wal" ] && echo "$2/db.sqlite-wal" || echo "$2/db.sqlite")" '+%F %T UTC' ;;
read) [ ! -e "$2" ] || cat "$2" ;;
set-aside)
  trap '' TERM # both folders move, also if rqchart is interrupted
  aside=damaged-$(date -u +%Y%m%dT%H%M%SZ)
  mv data "$aside"
  [ ! -d kept ] || mv kept "$aside"
  sync
  echo "$PWD/$aside"
  ;;
esac
