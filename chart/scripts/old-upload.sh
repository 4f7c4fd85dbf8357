# shellcheck shell=sh disable=SC2154,SC2034 # env.sh, draft.sh and start.sh share the variables
# Stores the upload of backup.automatic under another name, before a cluster that may lack its rows overwrites it.
# The name has a checksum of the content. So the pod may die at any time, and a later loss replaces nothing.
upload_note=${data%/*}/old-upload # for `rqchart status`: the result, the object, the settings, and the ending or the cause
old_upload='' # the result: none, kept, restored, or held if it couldn't be read or kept
keeper=start.sh # the name in the log, which tells `rqchart status` whether the start waits for this

# strip_line_breaks: rqlited puts the keys of backup stores into JSON, which may not contain a line break. Secrets often
# end with one.
strip_line_breaks() {
  for key in BACKUP_ACCESS_KEY_ID BACKUP_SECRET_ACCESS_KEY RESTORE_ACCESS_KEY_ID RESTORE_SECRET_ACCESS_KEY; do
    eval "value=\${RQCHART_$key-}"
    [ -z "$value" ] || export "RQCHART_$key=$(echo "$value" | tr -d '\r\n')"
  done
}

# setting KEY [FILE]: prints a text from rqlited's settings for a store, by default for that of the uploads.
setting() {
  sed -nE 's/.*"'"$1"'": *"(([^"\\]|\\.)*)".*/\1/p' "${2:-$uploads}" | sed -E 's/\\(.)/\1/g'
}

# settings_for ENDING: prints the settings of the uploads, for an object whose name has this ending as well.
settings_for() {
  sed -E 's/("(path|name)": *"([^"\\]|\\.)*)"/\1'"$1"'"/; s/"vacuum": *true/"vacuum":false/
    s/"interval": *"[^"]*"/"interval":"1s","timeout":"1h"/' "$uploads"
}

upload_name() {
  case $(setting type) in
  file) echo "$(setting dir)/$(setting name)" ;;
  gcs) echo "gs://$(setting bucket)/$(setting name)" ;;
  *) echo "s3://$(setting bucket)/$(setting path)" ;;
  esac
}

# restores_upload: succeeds if `restore` names the object of the uploads.
restores_upload() {
  [ -n "$restore" ] && [ -n "$uploads" ] && [ -n "$(setting bucket)" ] || return 1
  for key in type endpoint bucket path name; do
    [ "$(setting "$key")" = "$(setting "$key" "$restore")" ] || return 1
  done
}

# find_upload: sets found to yes or no, or fails with a reason. A store that doesn't answer gets a minute.
find_upload() {
  found=yes
  if [ "$(setting type)" = file ]; then
    [ -s "$(upload_name)" ] || found=no
    return 0
  fi
  end=$(($(date +%s) + 60))
  while :; do
    # Only rqlited can ask the store. It stops the download at 2 MB, or after 30 s.
    log=$(
      ulimit -f 4096
      download "$uploads" "$draft/probe"
    )
    rm -f "$draft"/rqlite-*
    reason=$(download_failure "$log")
    case $log in *'auto-restore file downloaded'*) return 0 ;; esac
    case $reason in
    *'file too large'*) return 0 ;;
    *NoSuchKey* | *NoSuchBucket* | *'No such object'* | *'Not Found'*) found=no && return 0 ;;
    *'StatusCode: '[34]* | *'download failed: '* | *'failed to create'*) return 1 ;;
    esac
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 3
  done
}

# fetch_upload ENDING: gets the object with this ending as the file `backup` of the draft, or sets reason.
fetch_upload() {
  if [ "$(setting type)" = file ]; then
    reason=$(cp "$(upload_name)$1" "$draft/backup" 2>&1)
    return
  fi
  settings_for "$1" >"$draft/settings" || return 1
  log=$(download "$draft/settings" "$draft/probe")
  reason=$(download_failure "$log")
  case $log in
  *'not a valid SQLite file'*) reason='it is no SQLite file' && return 1 ;;
  *'auto-restore file downloaded'*) mv "$draft"/rqlite-auto-restore* "$draft/backup" ;;
  *) return 1 ;;
  esac
}

# wait_for_upload: waits up to an hour for the private node, or sets reason. It skips an object that the store has already.
wait_for_upload() {
  end=$(($(date +%s) + 3600))
  while kill -0 "$private" 2>/dev/null && [ "$(date +%s)" -lt "$end" ]; do
    case $(within 10 wget -q -O - http://127.0.0.2:14001/debug/vars 2>/dev/null) in
    *'"num_uploads_ok": '[1-9]* | *'"num_uploads_skipped_id": '[1-9]*) return 0 ;;
    *'"num_uploads_skipped": '[1-9][0-9]*) break ;;
    esac
    [ "$(grep -cF 'failed to upload to' "$draft/log")" -lt 3 ] || break
    sleep 1
  done
  reason=$(sed -n 's/RequestID: [^,]*, HostID: [^,]*, //; s/.*failed to upload to [^ ]* //p' "$draft/log" | tail -n 1 | cut -c -300)
  reason=${reason:-rqlited has not uploaded it}
  return 1
}

# copy_upload FLAG...: stores the upload under its name with an ending, which this sets. Or it sets reason.
copy_upload() {
  fetch_upload '' && sum=$(sha256sum <"$draft/backup") || return 1
  ending=.kept-$(echo "$sum" | cut -c -12)
  if [ "$(setting type)" = file ]; then
    part=$(setting dir)/.$me.rqchart-part
    reason=$({ mv "$draft/backup" "$part" && sync && mv "$part" "$(upload_name)$ending" && sync; } 2>&1) && return
    rm -f "$part"
    return 1
  fi
  settings_for "$ending" >"$draft/settings" && grep -qF -- "$ending" "$draft/settings" && open_draft "$@" || return 1
  boot_backup && booted=yes || booted=''
  # Uploads begin only with the second start, so that none has an empty database.
  close_draft && [ -n "$booted" ] && open_draft "$@" -auto-backup="$draft/settings" || return 1
  wait_for_upload && uploaded=yes || uploaded=''
  close_draft || :
  [ -n "$uploaded" ]
}

# overwrites_upload: succeeds if each upload has the same name.
overwrites_upload() {
  [ -n "$uploads" ] && ! grep -q '"timestamp": *true' "$uploads"
}

# try_to_keep NOTE FLAG...: writes the note, and logs it.
try_to_keep() {
  note=$1
  shift
  export TMPDIR="$draft"
  name=$(upload_name) reason=''
  rm -rf "$draft"
  if ! mkdir "$draft" || ! find_upload; then
    result=held detail="it cannot be read: ${reason:-the volume is not writable}"
  elif [ "$found" = no ]; then
    result=none
  elif echo "$keeper: keeping $name, which may have rows that this cluster lacks" && copy_upload "$@"; then
    result=kept detail=$ending
    echo "$keeper: $name was kept as $name$ending"
  else
    result=held detail="it cannot be copied: ${reason:-the volume has no room for it, or rqlited cannot load it}"
  fi
  [ "$result" != held ] || echo "$keeper: warning: uploads are held back until $name is kept, and $detail"
  rm -rf "$draft"
  printf '%s\n' "$result" "$name" "$uploads" "${detail-}" >"$note" && sync "$note"
}

# keep_old_upload FLAG...: sets old_upload, before a new cluster starts. It tries once, and hold-uploads.sh goes on after a failure.
keep_old_upload() {
  overwrites_upload && [ -z "$old_upload" ] || return 0
  try_to_keep "$upload_note" "$@" & # in the background, so that SIGTERM needn't wait for it
  wait "$!" && read -r old_upload <"$upload_note" || old_upload=held
  [ "$old_upload" != kept ] || echo "start.sh: warning: $(upload_name) may have rows that this cluster lacks, and was kept as" \
    "$(upload_name)$(tail -n 1 "$upload_note"). rqchart status says how to load it"
}
