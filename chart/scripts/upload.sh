#!/bin/sh
# Uploads the copy that backup.sh has made, reads it back, and deletes the oldest ones in the store beyond KEEP.
# Environment: NAME and NAMESPACE of the release, KEEP, JOB, FOLDER (as rclone writes it), rclone's settings for the store, and
# ENCRYPTION_KEY if copies are encrypted. With RQCHART_TRY, it only tests the store. If anything fails, earlier copies stay.
set -eu
. "${0%/*}/store.sh"

fail() {
  cause=$(grep . "$errors" | tail -n 1 | sed 's|^[0-9/*]* [0-9:*]* ||; s/^[A-Z]* *: //' | cut -c -600)
  message="upload.sh: $*${cause:+. rclone says: $cause}"
  printf '%s\n' "$message" >&2
  [ ! -w /dev/termination-log ] || printf '%s\n' "$message" >/dev/termination-log # `rqchart status` shows it
  exit 1
}

# has_tables FILE: whether an SQLite file has any. Its schema begins at byte 100: without tables, that is a leaf page (13)
# with 0 entries.
has_tables() {
  # shellcheck disable=SC2046 # five numbers
  set -- $(od -An -tu1 -j100 -N5 "$1")
  [ "$1 $4 $5" != '13 0 0' ]
}

# list: puts the names of this release's files into $files. The pattern excludes other files, also those of other releases.
list() {
  two='[0-9][0-9]'
  # Without the slash, rclone first asks for an object with the folder's name, which keys for this folder may not read.
  # Exit code 3 means that the folder doesn't exist yet.
  listing=$(rclone lsf --files-only --format sp --include "/$release-$two$two$two${two}T$two$two${two}Z.sqlite.gz*" \
    --include "/$record" "$FOLDER/") || [ $? = 3 ] || return 1
  files=$(echo "$listing" | cut -d ';' -f 2-)
}

is_listed() {
  echo "$files" | grep -qxF "$1"
}

# Some stores show a file while it is uploaded, and not all can rename one. So the file COPY.rqchart-part exists from before
# the upload until the copy was read back. If the keys may not delete it, COPY.rqchart-whole overrules it.
is_unfinished() {
  is_listed "$1.rqchart-part" && ! is_listed "$1.rqchart-whole"
}

# tidy: deletes the remains of failed uploads, and rclone's temporary files.
tidy() {
  for file in $(echo "$files" | grep -E '\.gz(\.bin)?\.rqchart-part$|\.[a-z0-9]{8}\.partial(\.bin)?$'); do
    case $file in *.rqchart-part)
      is_unfinished "${file%.*}" || continue
      ! is_listed "${file%.*}" || rclone deletefile "$FOLDER/${file%.*}" || continue
      ;;
    esac
    rclone deletefile "$FOLDER/$file" || :
  done
}

# mark NAME TEXT: writes a small file. Some stores refuse empty ones.
mark() {
  echo "$2" | rclone rcat "$FOLDER/$1"
}

# The other functions for rotate.sh.
show() { rclone cat "$FOLDER/$1"; }
remove() { rclone deletefile "$FOLDER/$1"; }
sizes() { printf '%s\n' "$listing" "$(stat -c %s "$copy.gz");$new"; }
free_bytes() { command rclone about --json "$FOLDER/" 2>/dev/null | sed -n 's/.*"free": *\([0-9]*\).*/\1/p'; }

upload() {
  rclone copyto "$copy.gz" "$place" || fail "cannot upload $new; earlier copies stay"
  rclone cat "$place" | gunzip | cmp - "$copy" || fail "cannot read $new back as it was; earlier copies stay"
}

. "${0%/*}/rotate.sh"
copy=$(echo /backups/*.sqlite)
errors=$copy.errors
: >"$errors"
release=$NAME.$NAMESPACE # many releases can use one store
record=$release-0.rqchart-record # the last name in a listing stays that of the newest copy
new=$release-${copy##*-}.gz
[ -z "${RQCHART_TRY-}" ] || new=$release-try.sqlite.gz # without a time, it is never listed or counted
place=$FOLDER/$new
if [ -n "${ENCRYPTION_KEY+set}" ]; then
  [ "$(printf %s "$ENCRYPTION_KEY" | tr -d '\r' | grep -n . | cut -d : -f 1)" = 1 ] || # rclone would use only the first line
    fail 'the key for encryption must be one line of text; nothing was uploaded'
  place=:crypt:$new new=$new.bin # rclone adds that ending
fi
list || fail 'cannot list the store; earlier copies stay'
earlier=$(for file in $(echo "$files" | grep -E 'Z\.sqlite\.gz(\.bin)?(\.rqchart-keep)?$'); do
  is_unfinished "$file" || echo "$file"
done)
# If a cluster has lost all data, empty copies must not replace the last good ones.
if [ -n "$earlier" ] && [ -z "${RQCHART_TRY-}" ] && [ ! -e "$copy.rqchart-incomplete" ] && ! has_tables "$copy"; then
  : >"$errors"
  fail 'the database has no table, but there are earlier copies, which stay'
fi
last=$(echo "$earlier" | grep '\.bin$' | sort | tail -n 1)
if [ -n "$last" ] && [ -n "${ENCRYPTION_KEY-}" ] && ! rclone cat --count 1 ":crypt:${last%.bin}" >/dev/null 2>&1; then
  echo "upload.sh: warning: this key doesn't open $last. Keep the earlier key while such copies exist" >&2
fi

gzip -c "$copy" >"$copy.gz"
if [ -n "${RQCHART_TRY-}" ]; then
  (upload) || { rclone deletefile "$FOLDER/$new" 2>/dev/null || :; exit 1; }
  rclone deletefile "$FOLDER/$new" || fail "the test copy $new has arrived, but cannot be deleted"
  echo 'upload.sh: the store works'
  exit
fi

tidy # first, because the store may be full
mark "$new.rqchart-part" 'The upload of this copy has not finished.' || fail "cannot upload $new; earlier copies stay"
(upload) || { list && tidy; exit 1; }
[ ! -e "$copy.rqchart-incomplete" ] || mark_as_incomplete "$new"
rclone deletefile "$FOLDER/$new.rqchart-part" || mark "$new.rqchart-whole" 'The upload of this copy has finished.' ||
  fail "cannot finish the upload of $new; earlier copies stay"
echo "upload.sh: $new is in the store"
[ ! -e "$copy.rqchart-incomplete" ] || { : >"$errors" && fail_as_incomplete "$new" "$earlier"; }
rotate "$new" "$(cut -d ' ' -f 2- "/backups/.$NAME.rqchart-record" 2>/dev/null || :)" "$record" "$earlier"
