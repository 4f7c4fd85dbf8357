# shellcheck shell=sh
# Deletes old copies, but holds the last one from before a loss of data. docs/scripts.md explains the rules.
# backup.sh and upload.sh source this file. They define `fail MESSAGE`, and these functions for the files beside the copies:
# `is_listed NAME`, `show NAME`, `mark NAME TEXT`, `remove NAME`, `sizes`, which prints SIZE;NAME for each, and `free_bytes`,
# which prints nothing if the store doesn't say. JOB is the name of the Job. It isn't set while the schedule is suspended.

mark_as_incomplete() {
  mark "$1.rqchart-incomplete" "A client's transaction was open, so this copy lacks all rows since its BEGIN." ||
    fail "$1 cannot be marked as incomplete"
}

# fail_as_incomplete NEW COPIES: fails the job without rotating. A transaction can stay open for days, so NEW replaces the
# copy before it if that is incomplete, too.
fail_as_incomplete() {
  before=$(echo "$2" | grep -vxF "$1" | sort | tail -n 1)
  if is_listed "$before.rqchart-incomplete" && remove "$before"; then remove "$before.rqchart-incomplete" || :; fi
  fail "a client's transaction is open, so $1 lacks acknowledged rows. It is kept, but doesn't count as the latest backup"
}

# before_loss FACTS: reads the facts of earlier copies, and prints the name and the bytes of the newest one whose data is lost.
# Facts are: name, bytes of all rows, last index of the Raft log, checksum.
before_loss() {
  awk -v facts="$1" 'BEGIN { split(facts, new, " ") }
    $2 + 0 > 2 * new[2] || ($2 + 0 > 0 && $3 + 0 > new[3] + 0 && $4 != new[4]) { found = $1 " " $2 }
    END { print found }'
}

# lines_of NAMES: prints the lines of its input that begin with one of these names, in the order of the names.
lines_of() {
  NAMES=$1 awk '{ line[$1] = $0 }
    END { count = split(ENVIRON["NAMES"], names, "\n"); for (i = 1; i <= count; i++) if (names[i] in line) print line[names[i]] }'
}

# hold NAME BYTES: adds a copy to $held. A database that is emptied every day must not fill the store, so this copy replaces the
# last held one, unless that is the first one or has more than twice its data.
hold() {
  mark "$1.rqchart-hold" "$2" || fail "$new is safe, but $1 cannot be held"
  case $held in ' '*' '*)
    replaced=${held##* }
    if [ "$(show "$replaced.rqchart-hold")" -le $(($2 * 2)) ] && remove "$replaced.rqchart-hold"; then held=${held% *}; fi ;;
  esac
  held="$held $1"
}

# is_scheduled: succeeds unless a person has started the job. A CronJob ends the name with the minutes since 1970.
is_scheduled() {
  [ -z "${JOB-}" ] || echo "$JOB" | grep -qE -e '-(29|[3-9][0-9])[0-9]{6}$'
}

# has_room: succeeds if the next copy fits, also if it is a tenth larger than the new one.
has_room() {
  free=$(free_bytes)
  [ -z "$free" ] || sizes | awk -F ';' -v new="$new" -v free="$free" '$2 == new && $1 * 1.1 > free + 0 { exit 1 }'
}

# may_delete NAME: a person may run the job again and again after a mistake. That must not delete the copy from before it.
may_delete() {
  is_scheduled || is_listed "$1.rqchart-free" && return 0
  has_room && return 1
  echo "${0##*/}: warning: the next backup would not fit beside $1"
}

# delete_old COPY...: deletes the first copies beyond KEEP. Puts those that the next scheduled job will delete into $due.
delete_old() {
  due=''
  while [ $# -ge "$KEEP" ] && [ $# -gt 0 ]; do
    case "$held " in *" $1 "*) ;; *)
      if [ $# -gt "$KEEP" ] && [ $# -gt 1 ] && may_delete "$1"; then
        remove "$1" || fail "$new is safe, but $1 cannot be deleted: allow the job to delete files there"
        for file in "$1.rqchart-part" "$1.rqchart-whole" "$1.rqchart-free" "$1.rqchart-incomplete"; do
          ! is_listed "$file" || remove "$file" || :
        done
        echo "${0##*/}: removed $1"
      else
        due="$due $1"
      fi
      ;;
    esac
    shift
  done
}

# rotate NEW FACTS RECORD EARLIER: FACTS are those of the copy NEW, without its name. The file RECORD has the facts of the copies
# since the last loss. EARLIER lists the copies of this release, and may list their markers COPY.rqchart-keep.
rotate() {
  new=$1 facts=$2 record=$3 held='' recent='' known='' own=''
  for file in $(echo "$4" | sort); do
    own="$own $file"
    # This copy and all before it are those of an earlier release with this name.
    ! is_listed "${file%.rqchart-keep}.rqchart-keep" || own=''
  done
  all=$(for file in $own $new; do echo "$file"; done | sort -u)
  # A copy with a later date comes from a wrong clock, and counts as the oldest.
  # shellcheck disable=SC2046 # the names contain no spaces
  set -- $(echo "$all" | sed -n "/$new/,\$p" | sed 1d) $(echo "$all" | sed "/$new/q")
  for file; do
    if is_listed "$file.rqchart-hold"; then held="$held $file" recent=''; else recent=$(printf '%s\n' "$recent" "$file"); fi
  done

  ! is_listed "$record" || known=$(show "$record") || fail "$new is safe, but $record cannot be read"
  known=$(echo "$known" | lines_of "$recent" | grep .) || :
  if [ -n "$known" ] && [ -n "$facts" ]; then
    lost=$(echo "$known" | before_loss "$new $facts")
  else # older scripts have recorded nothing
    stored=$(sizes | awk -F ';' '{ print $2, $1 }' | lines_of "$recent")
    lost=$(echo "$stored" | before_loss "$(echo "$stored" | tail -n 1)")
  fi
  if [ -n "$lost" ]; then
    hold "${lost% *}" "${lost#* }"
    known=''
  fi
  # Some keys may not overwrite a file.
  [ -z "$facts" ] || mark "$record" "$(printf '%s\n' "$known" "$new $facts" | grep .)" ||
    echo "${0##*/}: warning: cannot write $record, so the next job may not notice a loss of data" >&2

  delete_old "$@"
  if ! is_scheduled && [ -n "$due" ]; then
    for file in $due; do echo "${0##*/}: the next scheduled job will delete $file"; done
    echo "${0##*/}: this saves a backup on your machine: rqchart backup --from-copy NAME -o FILE"
  fi
  for file in $held; do
    echo "${0##*/}: warning: $file is held beyond keep: after it, the database started again from nothing or lost most of its data"
  done
  [ -z "$held" ] || [ ! -w /dev/termination-log ] || echo "held:$held" >/dev/termination-log # `rqchart status` shows it
}
