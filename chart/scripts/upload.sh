#!/bin/sh
# Uploads the copy that backup.sh has made, reads it back, and deletes the oldest ones in the bucket beyond KEEP.
# Environment: NAME and NAMESPACE of the release, KEEP, FOLDER (bucket and folder), and rclone's settings for S3.
# If anything fails, earlier copies stay.
set -eu
export RCLONE_CONFIG=/dev/null RCLONE_S3_NO_CHECK_BUCKET=true
export RCLONE_S3_ENV_AUTH=true # if there are no keys, the AWS SDK finds credentials
export RCLONE_CA_CERT="${AWS_CA_BUNDLE-}" # rqlited reads AWS_CA_BUNDLE
unset AWS_CA_BUNDLE # rclone ignores it, or fails if it is set
for key in RCLONE_S3_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY; do
  eval "value=\${$key-}" # Secrets often end with a line break
  [ -z "$value" ] || export "$key=$(printf %s "$value" | tr -d '\r\n')"
done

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
release=$NAME.$NAMESPACE # many releases can use one bucket
new=$release-${copy##*-}.gz
two='[0-9][0-9]' # the pattern excludes other files, also those of other releases
# Without the slash, rclone first asks for an object with the folder's name, which keys for this folder may not read.
earlier=$(rclone lsf --files-only --include "/$release-$two$two$two${two}T$two$two${two}Z.sqlite.gz" "$FOLDER/") ||
  fail 'cannot list the bucket: check backup.scheduled.s3, its keys and the network policy; earlier copies stay'
# If a cluster has lost all data, empty copies must not replace the last good ones.
if [ -n "$earlier" ] && ! has_tables "$copy"; then
  fail 'the database has no table, but there are earlier copies, which stay'
fi

gzip -c "$copy" >"$copy.gz"
# Stores that encrypt report other checksums. So the copy is read back instead.
rclone copyto --ignore-checksum "$copy.gz" "$FOLDER/$new" ||
  fail "cannot upload $new: allow the keys to write objects; earlier copies stay"
if ! rclone cat "$FOLDER/$new" | gunzip | cmp - "$copy"; then
  rclone deletefile "$FOLDER/$new" || echo "upload.sh: delete $new yourself, because it may be damaged" >&2
  fail "cannot read $new back as it was: allow the keys to read objects; earlier copies stay"
fi
echo "upload.sh: $new is in the bucket"

# A copy with a later date comes from a wrong clock, and counts as the oldest.
all=$(printf '%s\n' "$earlier" "$new" | sort -u)
# shellcheck disable=SC2046 # the names contain no spaces
set -- $(echo "$all" | sed -n "/$new/,\$p" | sed 1d) $(echo "$all" | sed "/$new/q")
while [ $# -gt "$KEEP" ]; do
  rclone deletefile "$FOLDER/$1" || fail "$new is safe, but $1 cannot be deleted: allow the keys to delete objects"
  echo "upload.sh: removed $1"
  shift
done
