# shellcheck shell=sh
# `list` prints SIZE;NAME for each scheduled copy, and `read NAME` prints one. It runs in a container of the backup job.
set -eu
time='[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z'
if [ -n "${FOLDER-}" ]; then
  # The start of upload.sh sets up rclone.
  eval "$(sed '/^fail()/,$d' "${0%/*}/upload.sh")"
  case $1 in
  list) rclone lsf --files-only --format sp --include "/$NAME.$NAMESPACE-$time.sqlite.gz" "$FOLDER/" ;;
  read) rclone cat "$FOLDER/$2" ;;
  esac
else
  cd /backups
  case $1 in
  list) for file in "$NAME"-$time.sqlite; do [ ! -f "$file" ] || echo "$(stat -c %s "$file");$file"; done ;;
  read) cat "./$2" ;;
  esac
fi
