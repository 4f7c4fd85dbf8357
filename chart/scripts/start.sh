#!/bin/sh
# Starts rqlited in the role that follows from the pod's ordinal. Arguments: the flags that all pods share.
# The main part is at the end. docs/scripts.md explains each step.
# shellcheck disable=SC2153 # SEEDS, a number from cluster.env, is not a misspelling of seeds
set -eu
. "${0%/*}/env.sh"
. "${0%/*}/catch-up.sh"
. "${0%/*}/snapshots.sh"
. "${0%/*}/space.sh"
. "${0%/*}/draft.sh"
. "${0%/*}/restore.sh"
. "${0%/*}/old-upload.sh"
. "${0%/*}/hold-uploads.sh"
. "${0%/*}/owner.sh"
. "${0%/*}/users.sh"
# shellcheck source=init.sh
[ ! -f "$scripts/init.sh" ] || . "$scripts/init.sh"

# list_peers: sets seeds (their Raft addresses), other_seeds (their hosts, without this one) and non_voters (the hosts
# that the values ask for, of this StatefulSet and of the readers).
list_peers() {
  seeds='' other_seeds='' non_voters=''
  i=0
  while [ "$i" -lt "$SEEDS" ]; do
    host=$base-$i.$domain
    seeds=$seeds${seeds:+,}$host:4002
    [ "$i" = "$ordinal" ] || other_seeds="$other_seeds $host"
    i=$((i + 1))
  done
  i=$MAX_VOTERS
  while [ "$i" -lt "${REPLICAS-0}" ]; do
    non_voters="$non_voters $base-$i.$domain"
    i=$((i + 1))
  done
  i=0
  while [ "$i" -lt "${READERS-0}" ]; do
    non_voters="$non_voters $prefix$READER_SET$suffix-$i.$prefix$READER_HEADLESS$suffix.${domain#*.}"
    i=$((i + 1))
  done
}

# survey_voters: asks all possible voters for their data. Sets with_data (hosts that have data), listed (one of them has
# this node as a member), dropped (one hasn't) and empty (how many of the first VOTERS have no data, with this node).
# Also sets listing: the hosts whose last answer had this node as a member, even if they are silent now.
survey_voters() {
  before=${listing-}
  with_data='' listed='' listing='' dropped='' empty=0 i=0
  while [ "$i" -lt "$MAX_VOTERS" ]; do
    host=$base-$i.$domain
    if [ "$i" = "$ordinal" ]; then
      [ "$i" -ge "$VOTERS" ] || empty=$((empty + 1))
    else
      known=$(configuration "$host") || :
      if (is_foreign "$known"); then known=foreign; fi
      case $known in
      foreign) with_data="$with_data $host" ;; # its members say nothing about this node
      *"ID:$me "*) with_data="$with_data $host" listed=yes listing="$listing $host" ;;
      *ID:*) with_data="$with_data $host" dropped=yes ;;
      *'[]'*) [ "$i" -ge "$VOTERS" ] || empty=$((empty + 1)) ;;
      '{}') # it restores its database, which can take any time
        case "$before " in *" $host "*) listed=yes listing="$listing $host" ;; esac
        ;;
      *) case "$before " in *" $host "*) listing="$listing $host" ;; esac ;;
      esac
    fi
    i=$((i + 1))
  done
}

# leave_cluster: removes this node from the cluster through a node with data. Even if it was no member, Raft commits an
# entry, which proves that a quorum without this node has all data. rqlite's shell exits with 0 even on errors and prints
# ERR!. It exits with another status if it was stopped before an answer.
leave_cluster() {
  for host in $with_data; do
    if answer=$(echo ".remove $me" | shell 15 member "$host" 2>&1); then
      case $answer in
      *ERR*) ;;
      *'Connected to'*) return 0 ;;
      esac
    fi
  done
  return 1
}

# outwait_old_replication: after a removal, the leader tries up to three more times to send entries to this address, with
# pauses of up to 10.24 s. If they arrive during a snapshot, Raft sends that snapshot again forever (hashicorp/raft#205).
# A database of less than 10 MB arrives too quickly to be worth the wait.
outwait_old_replication() {
  for host in $with_data; do
    bytes=$(ask "$host" 'status?key=store.sqlite3.db_size' | grep -xE '[0-9]{8,}') || continue
    echo "start.sh: joining in 31 s, so that nothing disturbs the transfer of $bytes bytes"
    sleep 31 & # in the background, so that SIGTERM needn't wait for it
    wait "$!"
    return
  done
}

# non_voter_has_data: if so, the voters lost their disks, and a new cluster would delete the last copy. A non-voter that
# had data may just be restarting, so it counts until it says that it has none.
non_voter_has_data() {
  for host in $non_voters; do
    case $(configuration "$host" || :) in
    *ID:*)
      [ "$last_copy" = "$host" ] || echo "start.sh: no voter has data, but $host has: a person must decide"
      last_copy=$host
      return 0
      ;;
    *'[]'*) [ "$last_copy" != "$host" ] || last_copy='' ;;
    esac
  done
  [ -n "$last_copy" ]
}

another_pod_knows_a_leader() {
  i=0
  while [ "$i" -lt "$MAX_VOTERS" ]; do
    if [ "$i" != "$ordinal" ]; then
      case $(ask "$base-$i.$domain" 'status?key=store.leader') in
      '' | '{}' | *'"node_id":""'*) ;; # a node answers {} while it restores its database
      *) return 0 ;;
      esac
    fi
    i=$((i + 1))
  done
  return 1
}

# write_peers: makes this pod the only member, when rqlited next opens the disk.
write_peers() {
  mkdir -p "$data/raft"
  echo "[{\"id\":\"$me\",\"address\":\"$fqdn:4002\",\"non_voter\":false}]" >"$data/raft/peers.json"
  sync
}

# prepare_recovery: for membership.recovery, makes the survivor the only member. Each disk takes part in a recovery only
# once, whatever the result: a forgotten setting must not start a second cluster months later. So this is noted on the
# disk before rqlited starts.
prepare_recovery() {
  [ -n "${RECOVERY-}" ] && [ "$(cat "$noted" 2>/dev/null)" != "$RECOVERY" ] || return 0
  if [ "$ordinal" = "$SURVIVOR" ] && [ -s "$data/raft.db" ]; then
    if another_pod_knows_a_leader; then
      echo "start.sh: recovery $RECOVERY refused: another pod knows a leader"
    else
      echo "start.sh: recovery $RECOVERY: $me becomes the only member"
      write_peers
    fi
  fi
  echo "$RECOVERY" >"$noted"
  sync
}

# prepare_peers: sets decision to recover if peers.json defines the members. This works around two bugs of rqlited 10.2.7:
# with clean_snapshot it serves the last snapshot instead of the recovered data, and with old recovery.db* files it doesn't start.
prepare_peers() {
  [ -e "$data/raft/peers.json" ] || return 0
  decision='recover'
  rm -f "$mark" "$data"/recovery.db*
}

# decide_with_data: sets decision to join, bootstrap or resume.
decide_with_data() {
  survey_voters
  # Removed while it was away, so it must join again. With -bootstrap-expect, a late heartbeat would stop the joining.
  if [ -n "$dropped" ] || [ "$ordinal" -ge "$MAX_VOTERS" ]; then
    decision='join'
  # Nobody else has data: the start of a new cluster was interrupted. rqlited itself checks whether there are rows.
  elif [ -z "$with_data" ] && [ "$empty" -ge "$VOTERS" ]; then
    decision='bootstrap'
  else
    decision='resume'
  fi
}

# run_placeholder FLAG...: becomes an rqlited that can only join itself. It answers probes and the other pods, with the
# same TLS and users as the real one.
run_placeholder() {
  for flag; do
    shift
    case $flag in
    -auth=* | -http-cert=* | -http-key=* | -http-ca-cert=* | -http-verify-*) set -- "$@" "$flag" ;;
    esac
  done
  exec rqlited -node-id="$me-waiting" -http-addr=0.0.0.0:4001 -http-adv-addr="$fqdn:4001" -raft-addr=127.0.0.1:4002 \
    -join=127.0.0.1:4002 -bootstrap-expect=99 -bootstrap-expect-timeout=87600h "$@" "$waiting/data"
}

# try_to_join: after a survey, sets decision to join if a cluster with a quorum has removed this node.
try_to_join() {
  [ -z "$listed" ] || was_member=yes
  leave_cluster || return 0
  # A node that still lists this one as a member belongs to the old cluster, before a manual recovery without it. With
  # this node's vote it could lead again, next to the new leader.
  survey_voters
  # Such a node is silent while it restarts to join, and then asks for votes again. But it may also be dead.
  if [ -n "$listed" ]; then silent_rounds=0; else silent_rounds=$((silent_rounds + 1)); fi
  [ -n "$listing" ] && [ "$silent_rounds" -le 60 ] || decision='join'
}

# try_to_decide: asks the other pods once. Sets decision if it is certain that no voter has data (bootstrap), or that the
# cluster has removed this node (join: as a new member it gets all rows before it votes).
try_to_decide() {
  survey_voters
  if [ "$logged" != "$with_data/$empty" ]; then
    echo "start.sh: no data here; nodes with data:${with_data:- none}; voters without: $empty of $VOTERS"
    logged=$with_data/$empty
  fi
  if [ -n "$with_data" ]; then
    try_to_join
  elif [ "$ordinal" -lt "$SEEDS" ] && [ "$empty" -ge "$VOTERS" ] && ! non_voter_has_data; then
    decision='bootstrap'
  fi
}

# find_stores FLAG...: sets uploads to the file that names the object of backup.automatic, and restore to the one that names
# the backup to start from, in pod 0 only.
find_stores() {
  uploads='' restore=''
  for flag; do
    case $flag in -auto-backup=*) uploads=${flag#*=} ;; esac
    case $ordinal$flag in 0-auto-restore=*) restore=${flag#*=} ;; esac
  done
}

# prepare_new_cluster FLAG...: keeps the old upload, and gives pod 0 its first data. Clears decision if the pod must ask again.
prepare_new_cluster() {
  # Each pod can have its own folder for uploads.
  if [ -n "$uploads" ] && [ -z "$old_upload" ] && { [ "$ordinal" = 0 ] || [ "$(setting type)" = file ]; }; then
    restores_upload || keep_old_upload "$@"
    [ -z "$old_upload" ] || { decision='' && return; } # that can have taken long
  fi
  if [ -n "$restore" ]; then
    restore_backup "$@" & # in the background, so that SIGTERM needn't wait for it
    if ! wait "$!"; then
      kill -9 "$placeholder"
      exit 1
    fi
    [ -s "$data/raft.db" ] || keep_old_upload "$@" # after restore.continueOnFailure
    old_upload=${old_upload:-restored}
  elif [ "$ordinal" = 0 ] && [ -f "$scripts/init.sh" ]; then
    run_init_sql "$@" || decision=''
  fi
}

# decide_without_data FLAG...: waits until it can set decision to join or bootstrap. A voter without data votes for any
# node, even one that lacks acknowledged rows, so the Raft port stays closed meanwhile.
decide_without_data() {
  mkdir "$waiting"
  run_placeholder "$@" >"$waiting/log" 2>&1 &
  placeholder=$!
  trap 'kill -9 "$placeholder"; exit 0' TERM INT
  decision='' logged='' last_copy='' listing='' was_member='' silent_rounds=0
  while :; do
    # If the placeholder can't run, the real rqlited can't either.
    if ! kill -0 "$placeholder" 2>/dev/null; then
      echo 'start.sh: rqlited does not start here:' >&2
      cat "$waiting/log" >&2
      exit 1
    fi
    try_to_decide
    # rqlited would delete the WAL, which has the newest rows.
    if [ "$decision" = bootstrap ] && has_rows; then
      kill -9 "$placeholder"
      echo 'start.sh: this disk has rows, but no Raft log, and no other pod has data. rqchart status --rows names the repair'
      exit 1
    fi
    [ "$decision" != bootstrap ] || prepare_new_cluster "$@"
    [ -z "$decision" ] || break
    sleep 1
  done
  [ -z "$was_member" ] || outwait_old_replication
  echo "start.sh: $decision"
  kill -9 "$placeholder"
  wait "$placeholder" 2>/dev/null || :
  trap - TERM INT
  rm -rf "$waiting"
  [ "$decision" != join ] || ! has_rows || set_aside
  mark_disk "$home"
}

# cdc_flag FLAG: prints the flag -cdc-config. If the endpoint is in a Secret, it isn't in the ConfigMap's file, so this
# writes a complete file.
cdc_flag() {
  if [ -f "$cdc_endpoint" ]; then
    (
      umask 077
      {
        printf '{"endpoint":"%s",' "$(sed 's/["\\]/\\&/g' "$cdc_endpoint")"
        tail -c +2 "${1#*=}"
      } >"$cdc_config"
    )
    echo "-cdc-config=$cdc_config"
  else
    echo "$1"
  fi
}

# join_addresses: prints them with commas. Hosts that have just answered come first, because rqlited waits half a minute
# for a silent one.
join_addresses() {
  addresses=''
  for host in $with_data $other_seeds; do
    case ,$addresses, in *,"$host:4002",*) ;; *) addresses=$addresses${addresses:+,}$host:4002 ;; esac
  done
  echo "$addresses"
}

# limit_memory: makes Go collect garbage before the container's limit is reached, with cgroup v2 or v1. A tenth is left for
# SQLite and the probes. Without a limit, the file has "max" or a number of 19 digits.
limit_memory() {
  for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    if [ -z "${GOMEMLIMIT+set}" ] && read -r bytes 2>/dev/null <"$file"; then
      case $bytes in '' | *[!0-9]*) ;; *) [ "${#bytes}" -ge 19 ] || export GOMEMLIMIT=$((bytes - bytes / 10)) ;; esac
    fi
  done
}

# little_endian SIZE NUMBER...: prints each NUMBER as SIZE bytes, the lowest first.
little_endian() {
  size=$1
  shift
  for number; do
    i=0
    while [ "$i" -lt "$size" ]; do
      byte=$((number >> 8 * i & 255)) i=$((i + 1))
      printf %b "\\0$((byte >> 6))$((byte >> 3 & 7))$((byte & 7))"
    done
  done
}

# stack_library PROGRAM: prints a shared library without code for the processor of PROGRAM, in the format ELF64.
stack_library() {
  # The header: a shared object (3), with 3 program headers of 56 bytes from byte 64 on.
  printf '\177ELF' && little_endian 1 2 1 1 0 && little_endian 8 0 && little_endian 2 3
  head -c 24 "$1" | tail -c 6 # processor and version
  little_endian 8 0 64 0
  head -c 52 "$1" | tail -c 4 # the processor's flags
  little_endian 2 64 56 3 64 0 0
  # The program headers: type and permissions, then offset, two addresses, size in the file, size in memory, alignment.
  little_endian 4 1 6 && little_endian 8 0 0 0 376 376 65536        # PT_LOAD: the whole file
  little_endian 4 2 6 && little_endian 8 232 232 232 96 96 8        # PT_DYNAMIC
  little_endian 4 0x6474e551 6 && little_endian 8 0 0 0 0 8388608 16 # PT_GNU_STACK: 8 MiB
  # The dynamic section: DT_HASH, DT_SYMTAB, DT_SYMENT, DT_STRTAB, DT_STRSZ and the end. Then those tables, all empty.
  little_endian 8 4 328 6 344 11 24 5 368 10 8 0 0
  little_endian 4 1 1 0 0 && little_endian 8 0 0 0 0
}

# can_preload: succeeds if rqlited runs with $library. musl would silently skip one in a folder that is mounted with noexec.
can_preload() {
  chmod +x "$library" && [ -x "$library" ] && LD_PRELOAD=$library rqlited -version >/dev/null 2>&1
}

# enlarge_stacks: musl gives each thread 128 KiB of stack, which deep SQL overflows, unless a library asks for more when the
# program starts. The chart sets the variable, and extraEnv can give it another value.
enlarge_stacks() {
  [ "${RQCHART_THREAD_STACKS-}" = large ] || return 0
  program=$(command -v rqlited) library=/tmp/large-stacks.so
  if [ "$(head -c 6 "$program")" = "$(printf '\177ELF\2\1')" ] && stack_library "$program" >"$library" && can_preload; then
    export LD_PRELOAD="$library${LD_PRELOAD:+:$LD_PRELOAD}"
    echo 'start.sh: threads get 8 MiB of stack'
  else
    echo 'start.sh: warning: threads keep small stacks. Large ones need a 64-bit little-endian rqlited that can load a library from /tmp'
  fi
}

# note_start: leaves what `rqchart status` can't ask rqlited for. That is the size of the database, in case it runs out of
# memory, the CAs that it trusts, and the checksums of the files and keys that it reads only now.
note_start() {
  if [ -s "$data/db.sqlite" ]; then
    echo "start.sh: the database has $(du -ck "$data"/db.sqlite* | tail -n 1 | tr -dc 0-9) KiB"
  fi
  for side in client node; do
    cat "/etc/rqlite-tls/$side/ca.crt" >"/tmp/started-with-$side-ca.crt" || :
  done
  {
    sha256sum "$auth/users.json" /etc/rqlite-tls/*/ca.crt /etc/rqlite-backup/backup.json /etc/rqlite-backup-key/* \
      /etc/rqlite-cdc*/* /etc/rqlite-otlp-*/* /etc/rqlite-extensions/*/*
    for key in RQCHART_BACKUP_ACCESS_KEY_ID RQCHART_BACKUP_SECRET_ACCESS_KEY; do
      eval "value=\${$key-}"
      [ -z "$value" ] || printf %s "$value" | sha256sum | sed "s/-/$key/"
    done
  } >/tmp/started-with
}

# watch_start FLAG...: runs the work that ends soon after the start, as children of a loop. rqlited would never reap them.
watch_start() {
  await_log &
  [ -z "$holds" ] || guard_upload "$@" &
  watch_restores
}

# run_rqlited FLAG...: becomes rqlited, with the flags for this pod and its decision.
run_rqlited() {
  # The advertised address is the pod's own, or a template with placeholders.
  advertised=$fqdn:4001
  for flag; do
    shift
    case $flag in
    -http-adv-addr=*) advertised=$(echo "${flag#*=}" | sed "s/{ordinal}/$ordinal/g; s/{pod}/$me/g") ;;
    -auto-restore=*) ;; # restore.sh does that
    -cdc-config=*) # non-voters exit if they get it
      [ "$ordinal" -ge "$MAX_VOTERS" ] || set -- "$@" "$(cdc_flag "$flag")"
      ;;
    -cdc-as=*) [ "$ordinal" -ge "$MAX_VOTERS" ] || set -- "$@" "$flag" ;;
    *) set -- "$@" "$flag" ;;
    esac
  done

  # Without -join a node would start its own cluster. A cluster's only member can't start with -join alone, but it can
  # with -bootstrap-expect.
  rm -f "$joining" "$in_sync" "$last_probe" "$last_alive"
  if [ "$decision" = join ]; then
    # Only joins, and keeps trying even after a late heartbeat.
    set -- -join="$(join_addresses)" -join-attempts=600 -join-interval=1s "$@"
    : >"$joining"
  elif [ "$ordinal" = 0 ]; then
    # Starts a new cluster when all seeds are there. Only ordinal 0 can reach the expected number, so it leads first.
    set -- -join="$seeds" -bootstrap-expect="$SEEDS" -bootstrap-expect-timeout=87600h "$@"
  elif [ "$ordinal" -lt "$MAX_VOTERS" ]; then
    # Expects more nodes than exist: it notifies ordinal 0 and joins, but never starts a cluster.
    set -- -join="$seeds" -bootstrap-expect=99 -bootstrap-expect-timeout=87600h "$@"
  fi
  if [ "$ordinal" -ge "$MAX_VOTERS" ]; then
    set -- -raft-non-voter "$@"
  fi
  exec rqlited -node-id="$me" -http-addr=0.0.0.0:4001 -http-adv-addr="$advertised" -raft-addr=0.0.0.0:4002 \
    -raft-adv-addr="$fqdn:4002" "$@" "$data"
}

true 2>/dev/null >"$catching_up" || :
limit_memory
enlarge_stacks
strip_line_breaks
find_stores "$@"
rm -rf "$draft" # it may have filled the volume
# rqchart may still use a newer one from another container.
find "${data%/*}" -maxdepth 1 -name 'rqchart-scratch-*' -mmin +180 -exec rm -rf {} + 2>/dev/null || :
wait_for_space
for flag; do
  shift
  case $flag in -auth=*) flag=$(users_flag "$flag") ;; esac
  set -- "$@" "$flag"
done
keep_database
check_mark
list_peers
undo_adoption
prepare_recovery
rm -rf "$waiting"
decision=''
if [ -s "$data/raft.db" ]; then
  prepare_peers
  check_owner "$@"
  [ -n "$decision" ] || decide_with_data
fi
if [ -n "$restore" ] && [ -s "$data/raft.db" ] && is_unused "$@"; then
  rm -f "$data"/db.sqlite* "$data/raft.db"
  decision=''
fi
[ -n "$decision" ] || decide_without_data "$@"
[ -p "$silent" ] || mkfifo "$silent" || :
note_start 2>/dev/null || :
must_hold_uploads && holds=yes || holds=''
watch_space &
watch_start "$@" &
[ -z "$holds" ] || hold_uploads
run_rqlited "$@"
