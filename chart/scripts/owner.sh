# shellcheck shell=sh disable=SC2154,SC2034 # env.sh and start.sh share the variables
# Keeps a disk that comes from another release away from that release's pods. start.sh and ready.sh source this file.
# Raft would call the addresses on the disk, and could lead the pods that have them. docs/scripts.md explains the steps.
owner_file=$data/rqchart-owner # saves asking rqlited at each start
adopting=$data/rqchart-adopting # exists while peers.json is only a try of adopt_disk
headless=${domain%%.*}
namespace=${domain#*.}
namespace=${namespace%%.*}
home=$base.$headless.$namespace # without the cluster's domain: the same pods can have names in two

# mark_disk OWNER: if the volume isn't writable, rqlited says so.
mark_disk() {
  { mkdir -p "$data" && echo "$1" >"$owner_file"; } 2>/dev/null || :
}

# is_foreign MEMBERS: succeeds if they have addresses, and none is of a voter of this release. Sets address to one of them.
is_foreign() {
  rest=$1 address=''
  while [ "$rest" != "${rest#*Address:}" ]; do
    rest=${rest#*Address:}
    address=${rest%%\}*}
    case ${address%:*}. in "$base"-*".$headless." | "$base"-*".$headless.$namespace."*) return 1 ;; esac
  done
  [ -n "$address" ]
}

# run_isolated ID FLAG...: becomes an rqlited on this disk that no other node can call. It calls none either, unless ID is
# one of the voters on the disk. It answers probes and the other pods.
run_isolated() {
  id=$1
  shift
  for flag; do
    shift
    case $flag in -auto-backup=* | -auto-restore=* | -cdc-* | -http-adv-addr=*) ;; *) set -- "$@" "$flag" ;; esac
  done
  exec rqlited "$@" -node-id="$id" -http-addr=0.0.0.0:4001 -http-adv-addr="$fqdn:4001" -raft-addr=127.0.0.1:4002 \
    -raft-adv-addr="$fqdn:4002" -join=127.0.0.1:4002 -bootstrap-expect=99 -bootstrap-expect-timeout=87600h "$data"
}

# open_disk ID FLAG...: starts that rqlited, and sets members to its answer. Fails if it exits.
open_disk() {
  mkdir -p "$waiting"
  run_isolated "$@" >"$waiting/log" 2>&1 &
  isolated=$!
  trap 'kill -9 "$isolated"; exit 0' TERM INT
  while kill -0 "$isolated" 2>/dev/null; do
    members=$(configuration "$here") || :
    case $members in *'['*']'*) return 0 ;; esac
    sleep 0.3
  done
  return 1
}

# close_disk [SIGNAL]
close_disk() {
  kill "-${1:-9}" "$isolated" 2>/dev/null || :
  wait "$isolated" 2>/dev/null || :
  trap - TERM INT
  check_mark
}

# exit_with_log: the real rqlited would fail in the same way.
exit_with_log() {
  echo 'start.sh: rqlited cannot open this disk:' >&2
  cat "$waiting/log" >&2
  exit 1
}

is_only_member() {
  case $members in *ID:*ID:*) return 1 ;; *"Suffrage:Voter ID:$me "*) ;; *) return 1 ;; esac
}

is_only_voter() {
  case $members in *Suffrage:Voter*Suffrage:Voter*) return 1 ;; *"Suffrage:Voter ID:$me "*) ;; *) return 1 ;; esac
}

# snapshot_log FLAG...: lets the only member apply its log and take a snapshot. Succeeds if that has every write.
snapshot_log() {
  close_disk
  open_disk "$me" "$@" || exit_with_log
  until ask "$here" 'readyz?sync&timeout=1s' >/dev/null && [ "$(ask "$here" 'status?key=store.raft.fsm_pending')" = 0 ] &&
    written=$(ask "$here" 'status?key=store.db_applied_index'); do
    kill -0 "$isolated" 2>/dev/null || exit_with_log
    sleep 1
  done
  close_disk TERM
  open_disk "$me-isolated" "$@" || exit_with_log
  [ "$(ask "$here" 'status?key=store.raft.last_snapshot_index')" -ge "$written" ] 2>/dev/null
}

# adopt_disk FLAG...: gives the only voter its new address, if it can. It has every row, so no person has to decide.
adopt_disk() {
  has_room_to_rebuild || { echo 'start.sh: the disk cannot be adopted: twice the size of the database must be free' && return; }
  # rqlited before 10.3.3 recovers its log without foreign keys.
  case " $* " in
  *' -fk '* | *' -fk=true '*)
    is_only_member || return 0
    snapshot_log "$@" || { echo 'start.sh: the disk cannot be adopted: rqlited takes no snapshot, as in an open transaction' && return; }
    ;;
  esac
  close_disk
  : >"$adopting"
  write_peers
  prepare_peers
  if open_disk "$me-isolated" "$@"; then
    echo "start.sh: $me has adopted the disk of the only voter at $address"
    rm "$adopting"
  else # as when the log ends inside a transaction
    echo "start.sh: the disk cannot be adopted: $(tail -n 1 "$waiting/log")"
    undo_adoption
    open_disk "$me-isolated" "$@" || exit_with_log
  fi
}

undo_adoption() {
  [ ! -e "$adopting" ] || rm -f "$data/raft/peers.json" "$data"/recovery.db* "$adopting"
}

# wait_for_adoption: waits until another pod of this release leads, and then makes this one join with an empty folder.
# With the old members, it would ask them for votes until it has heard of the new ones.
wait_for_adoption() {
  echo "start.sh: this disk is from a cluster with a member at $address, so Raft stays off. rqchart recover adopts the disks"
  decision='' listing='' was_member='' silent_rounds=0
  while :; do
    kill -0 "$isolated" 2>/dev/null || exit_with_log
    survey_voters
    try_to_join
    [ -z "$decision" ] || break
    sleep 2
  done
  [ -z "$was_member" ] || outwait_old_replication
  close_disk
  echo 'start.sh: join'
  set_aside
  mark_disk "$home"
  sync
}

# check_owner FLAG...: returns when rqlited may use this disk. Sets decision if the disk was replaced or recovered.
check_owner() {
  owner=''
  read -r owner 2>/dev/null <"$owner_file" || :
  [ "$owner" != "$home" ] || return 0
  open_disk "$me-isolated" "$@" || exit_with_log
  may_lead=''
  if is_foreign "$members"; then
    [ -n "$owner" ] || { owner=$address && mark_disk "$owner"; }
    if is_only_voter && [ "$ordinal" -lt "$MAX_VOTERS" ] && ! another_pod_knows_a_leader; then
      may_lead=yes
      adopt_disk "$@"
    fi
  fi
  # The only member has nobody to call.
  if is_foreign "$members" && ! { [ -n "$may_lead" ] && is_only_member; }; then
    wait_for_adoption
  else
    # The disk can be older than the last upload of its cluster.
    case $owner in '' | "$home "*) ;; *) keep_old_upload "$@" ;; esac
    close_disk
    if is_foreign "$members"; then
      echo "start.sh: warning: this node is still listed at $address. Add no pods until a later start has adopted the disk"
      mark_disk "$home with an old address"
    else
      case $members in *"Address:$me.$service.$namespace."*) mark_disk "$home" ;; esac
    fi
  fi
  rm -rf "$waiting"
}
