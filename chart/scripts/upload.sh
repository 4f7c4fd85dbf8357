#!/bin/sh
# Uploads the copy that backup.sh has made, reads it back, and deletes the oldest ones in the store beyond KEEP.
# Environment: NAME and NAMESPACE of the release, KEEP, FOLDER (as rclone writes it), rclone's settings for the store, and
# ENCRYPTION_KEY if copies are encrypted. If anything fails, earlier copies stay.
# `rqchart backup --list` and `rqchart restore` run the lines before the first function, too.
set -eu
export RCLONE_CONFIG=/dev/null RCLONE_S3_NO_CHECK_BUCKET=true
export RCLONE_S3_ENV_AUTH=true # if there are no keys, the AWS SDK finds credentials
export RCLONE_CA_CERT="${AWS_CA_BUNDLE-}" # rqlited reads AWS_CA_BUNDLE
unset AWS_CA_BUNDLE # rclone ignores it, or fails if it is set
for key in RCLONE_S3_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY; do
  eval "value=\${$key-}" # Secrets often end with a line break
  [ -z "$value" ] || export "$key=$(printf %s "$value" | tr -d '\r\n')"
done
# Each key of the remote's Secret is an option. Keys with other characters are files that options can name.
for file in /etc/rqlite-remote/*; do
  option=${file##*/}
  case $option in
  *[!a-z0-9_]*) continue ;;
  pass | password | *_pass | *_password) value=$(rclone obscure - <"$file") ;; # rclone accepts passwords only like this
  *) value=$(tr -d '\r' <"$file") ;;
  esac
  export "RCLONE_CONFIG_STORE_$(echo "$option" | tr '[:lower:]' '[:upper:]')=$value"
done
if [ -n "${ENCRYPTION_KEY-}" ]; then
  RCLONE_CRYPT_PASSWORD=$(printf %s "$ENCRYPTION_KEY" | rclone obscure -)
  export RCLONE_CRYPT_PASSWORD RCLONE_CRYPT_REMOTE="$FOLDER" RCLONE_CRYPT_FILENAME_ENCRYPTION=off
fi

fail() {
  echo "upload.sh: $*" >&2
  exit 1
}

# has_tables FILE: whether an SQLite file has any. Its schema begins at byte 100: without tables, that is a leaf page (13)
# with 0 entries.
has_tables() {
  # shellcheck disable=SC2046 # five numbers
  set -- $(od -An -tu1 -j100 -N5 "$1")
  [ "$1 $4 $5" != '13 0 0' ]
}

copy=$(echo /backups/*.sqlite)
release=$NAME.$NAMESPACE # many releases can use one store
new=$release-${copy##*-}.gz
place=$FOLDER/$new
if [ -n "${ENCRYPTION_KEY+set}" ]; then
  [ "$(printf %s "$ENCRYPTION_KEY" | tr -d '\r' | grep -n . | cut -d : -f 1)" = 1 ] || # rclone would use only the first line
    fail 'the key for encryption must be one line of text; nothing was uploaded'
  place=:crypt:$new new=$new.bin # rclone adds that ending
fi
two='[0-9][0-9]' # the pattern excludes other files, also those of other releases
pattern="/$release-$two$two$two${two}T$two$two${two}Z.sqlite.gz{,.bin}{,.rqchart-keep}"
# Without the slash, rclone first asks for an object with the folder's name, which keys for this folder may not read.
# Exit code 3 means that the folder doesn't exist yet.
earlier=$(rclone lsf --files-only --include "$pattern" "$FOLDER/") || [ $? = 3 ] ||
  fail 'cannot list the store: check its settings in backup.scheduled, its keys and the network policy; earlier copies stay'
# If a cluster has lost all data, empty copies must not replace the last good ones.
if [ -n "$earlier" ] && ! has_tables "$copy"; then
  fail 'the database has no table, but there are earlier copies, which stay'
fi
last=$(echo "$earlier" | grep '\.bin$' | sort | tail -n 1)
if [ -n "$last" ] && [ -n "${ENCRYPTION_KEY-}" ] && ! rclone cat --count 1 ":crypt:${last%.bin}" >/dev/null 2>&1; then
  echo "upload.sh: warning: this key doesn't open $last. Keep the earlier key while such copies exist" >&2
fi

gzip -c "$copy" >"$copy.gz"
# Stores that encrypt report other checksums. So the copy is read back instead.
rclone copyto --ignore-checksum "$copy.gz" "$place" ||
  fail "cannot upload $new: allow the keys to write objects; earlier copies stay"
if ! rclone cat "$place" | gunzip | cmp - "$copy"; then
  rclone deletefile "$place" || echo "upload.sh: delete $new yourself, because it may be damaged" >&2
  fail "cannot read $new back as it was: allow the keys to read objects; earlier copies stay"
fi
echo "upload.sh: $new is in the store"

# A file COPY.rqchart-keep protects that copy and all before it: they are those of an earlier release with this name.
own=$(echo "$earlier" | sort -r | sed '/\.rqchart-keep$/,$d')
# A copy with a later date comes from a wrong clock, and counts as the oldest.
all=$(printf '%s\n' "$own" "$new" | sort -u)
# shellcheck disable=SC2046 # the names contain no spaces
set -- $(echo "$all" | sed -n "/$new/,\$p" | sed 1d) $(echo "$all" | sed "/$new/q")
while [ $# -gt "$KEEP" ]; do
  rclone deletefile "$FOLDER/$1" || fail "$new is safe, but $1 cannot be deleted: allow the keys to delete objects"
  echo "upload.sh: removed $1"
  shift
done
