# shellcheck shell=sh
# Reaches the scheduled backups from a container of the backup job.
# `list` prints how the names of this release's backups begin, and then SIZE;NAME for the whole backups of all releases.
# `read NAME` prints a backup, and `keep NAME` protects it and the older ones from the job.
# The list also has held;NAME for each backup that rotate.sh holds. `let-go NAME` ends that, and lets any job delete it.
# It has incomplete;NAME for each that lacks the rows of an open transaction.
set -eu
time='[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z'
# Older scripts would leave this marker behind.
knows_free() { grep -qF .rqchart-free "${0%/*}/rotate.sh"; }
if [ -n "${FOLDER-}" ]; then
  if grep -qF /store.sh "${0%/*}/upload.sh"; then
    . "${0%/*}/store.sh"
  else
    # A running release can have scripts without store.sh. There, the start of upload.sh sets up rclone.
    eval "$(sed '/^fail()/,$d' "${0%/*}/upload.sh")"
  fi
  case $1:${2-} in
  list:*)
    echo "$NAME.$NAMESPACE"
    # Exit code 3 means that the folder doesn't exist yet.
    files=$(rclone lsf --files-only --format sp --include "/*-$time.sqlite.gz{,.bin}{,.rqchart-part,.rqchart-whole,.rqchart-hold,.rqchart-incomplete}" "$FOLDER/") || [ $? = 3 ]
    # upload.sh marks an unfinished upload with these files.
    echo "$files" | awk -F ';' '{ size[$2] = $1 } END {
      for (name in size) if (name ~ /\.(gz|bin)$/ && (!((name ".rqchart-part") in size) || (name ".rqchart-whole") in size))
        print size[name] ";" name
      for (name in size) if ((name ".rqchart-hold") in size) print "held;" name
      for (name in size) if ((name ".rqchart-incomplete") in size) print "incomplete;" name
    }'
    ;;
  read:*.bin)
    : "${ENCRYPTION_KEY:?the backup is encrypted: set backup.scheduled.encryption}"
    rclone cat --retries 1 --low-level-retries 2 ":crypt:${2%.bin}"
    ;;
  read:*) rclone cat "$FOLDER/$2" ;;
  let-go:*)
    ! knows_free || echo 'Any backup job may delete this copy.' | rclone rcat "$FOLDER/$2.rqchart-free"
    rclone deletefile "$FOLDER/$2.rqchart-hold"
    ;;
  keep:*) echo 'The backup job keeps this copy and the older ones.' | rclone rcat "$FOLDER/$2.rqchart-keep" ;;
  esac
else
  cd /backups
  case $1 in
  list)
    echo "$NAME"
    # shellcheck disable=SC2231 # it is a pattern
    for file in ./*-$time.sqlite; do
      [ ! -f "$file" ] || echo "$(stat -c %s "$file");${file#./}"
      [ ! -f "$file.rqchart-hold" ] || echo "held;${file#./}"
      [ ! -f "$file.rqchart-incomplete" ] || echo "incomplete;${file#./}"
    done
    ;;
  read) cat "./$2" ;;
  let-go) if knows_free; then mv "./$2.rqchart-hold" "./$2.rqchart-free"; else rm "./$2.rqchart-hold"; fi ;;
  keep) : >"./$2.rqchart-keep" && sync ;;
  esac
fi
