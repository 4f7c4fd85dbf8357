#!/bin/sh
# Uploads the copy that backup.sh has made, reads it back, and deletes the oldest ones in the store beyond KEEP.
# Environment: NAME and NAMESPACE of the release, KEEP, FOLDER (as rclone writes it), rclone's settings for the store, and
# ENCRYPTION_KEY if copies are encrypted. With RQCHART_TRY, it only tests the store. If anything fails, earlier copies stay.
# `rqchart backup --list` and `rqchart restore` run the lines before the function `fail`, too.
set -eu
secret=/etc/rqlite-remote
obscured='' # anybody can reveal an obscured password
errors=/dev/null # gets the messages of the last rclone

# hide: copies its input without the content of Secrets. rclone may quote or encode a value, so its longer words count, too.
hide() {
  FILES=$(printf '%s\n' "$secret"/*) OBSCURED=$obscured awk '
    function add_words(text, separator,   words, i) {
      split(text, words, separator)
      for (i in words) if (length(words[i]) > 5) secrets[words[i]]
    }
    function add(text,   lines, i) {
      split(tolower(text), lines, "[\r\n]+")
      for (i in lines) {
        gsub(/^[ \t]+|[ \t]+$/, "", lines[i])
        if (lines[i] !~ /[a-z0-9]/ && length(lines[i]) < 4) continue
        secrets[lines[i]]
        add_words(lines[i], "[^a-z0-9]+")
        add_words(lines[i], "[ \t,]+")
        gsub(/["\\]/, "\\\\&", lines[i])
        secrets[lines[i]]
      }
    }
    function mark(text,   from, at, i) {
      for (from = 0; (at = index(substr(line, from + 1), text)) > 0; from += at) {
        # A very short value counts only as a word of its own.
        if (length(text) < 4 && substr(" " line, from + at, 1) substr(line, from + at + length(text), 1) ~ /[a-z0-9]/) continue
        for (i = 0; i < length(text); i++) hidden[from + at + i]
      }
    }
    BEGIN {
      split(ENVIRON["FILES"], files, "\n")
      for (i in files) while ((getline line <files[i]) > 0) add(line)
      for (name in ENVIRON) if (name ~ /^OBSCURED$|(_KEY|_KEY_ID|_TOKEN|_SECRET|_PASS|_PASSWORD)$/) add(ENVIRON[name])
    }
    !/Skipping undecryptable file name/ { # plain files beside encrypted ones are normal
      line = tolower($0)
      split("", hidden)
      for (text in secrets) mark(text)
      shown = ""
      for (i = 1; i <= length($0); i++) shown = shown (!(i in hidden) ? substr($0, i, 1) : (i - 1) in hidden ? "" : "***")
      print shown
      fflush()
    }'
}

# rclone ARGUMENT...: runs rclone, whose messages repeat the values of options.
rclone() {
  { status=$({ { command rclone "$@" 2>&1 >&3 && echo 0 >&4 || echo "$?" >&4; } | hide | tee "$errors" >&2; } 4>&1); } 3>&1
  return "${status:-1}"
}

# passwords: lists the options of the store that rclone accepts only in obscured form.
passwords() {
  printf '%s\n' pass password
  command rclone help backend "${RCLONE_CONFIG_STORE_TYPE-}" 2>/dev/null |
    awk '/must be obscured/ { found = 1 } found && /^- Config:/ { print $3; found = 0 }'
}

export RCLONE_CONFIG=/dev/null RCLONE_S3_NO_CHECK_BUCKET=true
export RCLONE_IGNORE_CHECKSUM=true # stores that encrypt report other checksums, so the copy is read back instead
export RCLONE_S3_ENV_AUTH=true # if there are no keys, the AWS SDK finds credentials
export RCLONE_CA_CERT="${AWS_CA_BUNDLE-}" # rqlited reads AWS_CA_BUNDLE
unset AWS_CA_BUNDLE # rclone ignores it, or fails if it is set
for key in RCLONE_S3_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY; do
  eval "value=\${$key-}" # Secrets often end with a line break
  [ -z "$value" ] || export "$key=$(printf %s "$value" | tr -d '\r\n')"
done
# Each key of the remote's Secret is an option. Keys with other characters are files that options can name.
[ ! -d "$secret" ] || password_options=$(passwords)
for file in "$secret"/*; do
  option=${file##*/}
  case $option in *[!a-z0-9_]*) continue ;; esac
  value=$(tr -d '\r\000' <"$file")
  case $option in
  known_hosts) option=known_hosts_file value=${RCLONE_CONFIG_STORE_KNOWN_HOSTS_FILE:-$file} ;;
  key_pem) value=$(printf '%s\n' "$value" | awk '{ printf "%s\\n", $0 }') ;; # rclone wants it on one line
  *_file | client_certificate_path) # the key has either a path or the file's content
    case $value in '' | '~'* | '$'*) ;; *) [ -f "$value" ] || value=$file ;; esac ;;
  *)
    # crypt accepts such a salt as it is, and existing copies depend on that.
    if [ "$option" = password2 ] && printf '%s\n' "$value" | grep -qxE '[A-Za-z0-9_-]{22,}'; then :
    elif echo "$password_options" | grep -qx "$option"; then
      value=$(rclone obscure - <"$file")
      obscured=$(printf '%s\n' "$obscured" "$value")
    fi
    ;;
  esac
  export "RCLONE_CONFIG_STORE_$(echo "$option" | tr '[:lower:]' '[:upper:]')=$value"
done
# Otherwise B2 only hides a deleted file. This variable overrides the store's option.
export RCLONE_B2_HARD_DELETE="${RCLONE_CONFIG_STORE_HARD_DELETE-${RCLONE_B2_HARD_DELETE-true}}"
# An upload has several chunks in memory. By default, those of these stores have 48 to 96 MiB.
case ${RCLONE_CONFIG_STORE_TYPE-} in b2 | hidrive | shade) export RCLONE_CONFIG_STORE_CHUNK_SIZE="${RCLONE_CONFIG_STORE_CHUNK_SIZE-16M}" ;; esac
if [ -n "${ENCRYPTION_KEY-}" ]; then
  RCLONE_CRYPT_PASSWORD=$(printf %s "$ENCRYPTION_KEY" | rclone obscure -)
  export RCLONE_CRYPT_PASSWORD RCLONE_CRYPT_REMOTE="$FOLDER" RCLONE_CRYPT_FILENAME_ENCRYPTION=off
fi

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
if [ -n "$earlier" ] && [ -z "${RQCHART_TRY-}" ] && ! has_tables "$copy"; then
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
rclone deletefile "$FOLDER/$new.rqchart-part" || mark "$new.rqchart-whole" 'The upload of this copy has finished.' ||
  fail "cannot finish the upload of $new; earlier copies stay"
echo "upload.sh: $new is in the store"
rotate "$new" "$(cut -d ' ' -f 2- "/backups/.$NAME.rqchart-record" 2>/dev/null || :)" "$record" "$earlier"
