# shellcheck shell=sh disable=SC2154 # env.sh, draft.sh, old-upload.sh and start.sh set the variables
# Holds the uploads of backup.automatic back after each start, because a disk can't know that it is older than the upload.
# start.sh and resume-uploads.sh source this file. docs/scripts.md explains the steps.
upload_folder=/tmp/uploads # the TMPDIR of rqlited, which uploads nothing while that doesn't exist
hold_note=/tmp/uploads-held # for `rqchart status`: the last attempt to keep the upload, in the format of $upload_note
# rqlited lists this folder in its status, so other pods see the file. It reads and empties the folder before it answers.
hold_sign=$data/extensions/rqchart-uploads-held

# must_hold_uploads: succeeds unless this pod overwrites nothing, or has just kept or restored the upload.
must_hold_uploads() {
  rm -f "$upload_folder" "$hold_note"
  overwrites_upload && [ "$ordinal" -lt "$MAX_VOTERS" ] && [ "${old_upload:-held}" = held ]
}

hold_uploads() {
  export SQLITE_TMPDIR="${SQLITE_TMPDIR:-${TMPDIR:-/tmp}}" TMPDIR="$upload_folder"
}

resume_uploads() {
  ln -sfn "${TMPDIR:-/tmp}" "$upload_folder" || return 1
  rm -f "$hold_sign" "$hold_note"
  ! is_held "$upload_note" || rm -f "$upload_note"
}

is_held() {
  [ "$(head -n 1 "$1" 2>/dev/null)" = held ]
}

# uploads_freely HOST: succeeds if that node uploads to the same object as this one, and doesn't hold its uploads.
uploads_freely() {
  destination=$(ask "$here" 'status?key=auto_backups.upload_destination' 10) || return 1
  case $(ask "$1" status 10) in
  *"${hold_sign##*/}"* | *'"uptime":"'[0-4].*) return 1 ;; # a node that has just started may not have its sign yet
  *"\"upload_destination\":$destination"*) ;;
  *) return 1 ;;
  esac
}

# keep_beside_rqlited FLAG...: keeps the upload, and succeeds if it may be overwritten now.
keep_beside_rqlited() {
  (
    # The volume must not fill up, and there are three files at a time. The limit counts blocks of 512 bytes.
    # shellcheck disable=SC2046 # all blocks, free blocks, block size
    limit=$(set -- $(stat -f -c '%b %a %S' "$data") && [ "$1" != 0 ] && echo $(($2 * $3 / 512 / 4)))
    ulimit -f "${limit:-unlimited}" 2>/dev/null
    # shellcheck disable=SC2034 # try_to_keep logs it
    keeper=hold-uploads.sh
    try_to_keep "$hold_note" "$@"
  ) && ! is_held "$hold_note" || return 1
  ! is_held "$upload_note" || cp "$hold_note" "$upload_note" # a new cluster warns of the kept upload
}

# guard_upload FLAG...: resumes the uploads when the leader has resumed its own, or when this pod has kept the upload.
guard_upload() {
  set +e
  until ask "$here" 'readyz?noleader' >/dev/null; do sleep 0.2; done
  ! is_held "$upload_note" || cp "$upload_note" "$hold_note"
  next_attempt=0
  until [ -e "$upload_folder" ]; do
    true >"$hold_sign"
    if host=$(own_leader); then
      if [ "$host" != "$fqdn" ] && uploads_freely "$host"; then break; fi
      # Each pod can have its own folder for uploads.
      if { [ "$host" = "$fqdn" ] || [ "$(setting type)" = file ]; } && [ "$(date +%s)" -ge "$next_attempt" ]; then
        if keep_beside_rqlited "$@"; then break; fi
        next_attempt=$(($(date +%s) + 60))
      fi
    fi
    doze 1
  done
  resume_uploads
}
