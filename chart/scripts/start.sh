#!/bin/sh
# Starts rqlited in the role that follows from the pod's ordinal. Arguments: the flags that all pods share.
# docs/scripts.md explains each step.
# shellcheck disable=SC2153 # SEEDS, a number from cluster.env, is not a misspelling of seeds
set -eu
. "${0%/*}/env.sh"
. "${0%/*}/snapshots.sh"
. "${0%/*}/space.sh"

wait_for_space
check_mark

# with_endpoint FLAG: prints the flag -cdc-config. If the endpoint is in a Secret, it isn't in the ConfigMap's file, so
# this writes a complete file.
with_endpoint() {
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

# Filters the flags. The advertised address is the pod's own, or a template with placeholders. Only the pod that starts a
# new cluster gets -auto-restore.
advertised=$fqdn:4001 restore=''
for flag; do
  shift
  case $flag in
  -http-adv-addr=*) advertised=$(echo "${flag#*=}" | sed "s/{ordinal}/$ordinal/g; s/{pod}/$me/g") ;;
  -auto-restore=*) restore=$flag ;;
  -cdc-config=*) # non-voters exit if they get it
    [ "$ordinal" -ge "$MAX_VOTERS" ] || set -- "$@" "$(with_endpoint "$flag")"
    ;;
  -cdc-as=*) [ "$ordinal" -ge "$MAX_VOTERS" ] || set -- "$@" "$flag" ;;
  *) set -- "$@" "$flag" ;;
  esac
done

seeds='' others=''
i=0
while [ "$i" -lt "$SEEDS" ]; do
  host=$base-$i.$domain
  seeds=$seeds${seeds:+,}$host:4002
  [ "$i" = "$ordinal" ] || others="$others $host"
  i=$((i + 1))
done

# The non-voters that the values ask for: of this StatefulSet and of the readers.
readers=''
i=$MAX_VOTERS
while [ "$i" -lt "${REPLICAS-0}" ]; do
  readers="$readers $base-$i.$domain"
  i=$((i + 1))
done
i=0
while [ "$i" -lt "${READERS-0}" ]; do
  readers="$readers $prefix$READER_SET$suffix-$i.$prefix$READER_HEADLESS$suffix.${domain#*.}"
  i=$((i + 1))
done

# survey: asks all possible voters for their data. with_state: hosts that have data. counted: one of them lists this node
# as a member. dropped: one doesn't. empty: how many of the first VOTERS have no data, including this node.
survey() {
  with_state='' counted='' dropped='' empty=0 i=0
  while [ "$i" -lt "$MAX_VOTERS" ]; do
    host=$base-$i.$domain
    if [ "$i" = "$ordinal" ]; then
      [ "$i" -ge "$VOTERS" ] || empty=$((empty + 1))
    else
      case $(configuration "$host" || :) in
      *"ID:$me "*) with_state="$with_state $host" counted=yes ;;
      *ID:*) with_state="$with_state $host" dropped=yes ;;
      *'[]'*) [ "$i" -ge "$VOTERS" ] || empty=$((empty + 1)) ;;
      esac
    fi
    i=$((i + 1))
  done
}

# removed: removes this node from the cluster through a node with data. Even if it was no member, Raft commits an entry,
# which proves that a quorum without this node has all data. The shell exits with 0 even on errors and prints ERR!. It
# exits with another status if it was stopped before an answer.
removed() {
  for host in $with_state; do
    if answer=$(echo ".remove $me" | shell 15 member "$host" 2>&1); then
      case $answer in
      *ERR*) ;;
      *'Connected to'*) return 0 ;;
      esac
    fi
  done
  return 1
}

# kept: does a non-voter have data? Then the voters lost their disks, and a new cluster would delete the last copy. A
# non-voter that had data may just be restarting, so it counts until it says that it has none.
keeper=''
kept() {
  for host in $readers; do
    case $(configuration "$host" || :) in
    *ID:*)
      [ "$keeper" = "$host" ] || echo "start.sh: no voter has data, but $host has: a person must decide"
      keeper=$host
      return 0
      ;;
    *'[]'*) [ "$keeper" != "$host" ] || keeper='' ;;
    esac
  done
  [ -n "$keeper" ]
}

# led: does another possible voter know a leader?
led() {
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

# membership.recovery: the survivor becomes the only member. Each disk takes part in a recovery only once, whatever the
# result: a forgotten setting must not start a second cluster months later. So this is noted on the disk before rqlited
# starts.
if [ -n "${RECOVERY-}" ] && [ "$(cat "$noted" 2>/dev/null)" != "$RECOVERY" ]; then
  if [ "$ordinal" = "$SURVIVOR" ] && [ -s "$data/raft.db" ]; then
    if led; then
      echo "start.sh: recovery $RECOVERY refused: another pod knows a leader"
    else
      echo "start.sh: recovery $RECOVERY: $me becomes the only member"
      mkdir -p "$data/raft"
      echo "[{\"id\":\"$me\",\"address\":\"$fqdn:4002\",\"non_voter\":false}]" >"$data/raft/peers.json"
      sync # before the note, in case of a power failure
    fi
  fi
  echo "$RECOVERY" >"$noted"
  sync
fi

# A voter without data votes for any node, even one that lacks acknowledged rows. So a node without data keeps its Raft
# port closed until one of these is certain: no voter has data (this is a new cluster), or the cluster has removed this
# node (it then joins as a new member and gets all rows before it votes).
rm -rf "$waiting"
decision=''
if [ -s "$data/raft.db" ] && [ -e "$data/raft/peers.json" ]; then
  # Recovery: peers.json defines the members. This works around two bugs of rqlited 10.2.7: with clean_snapshot it
  # serves the last snapshot instead of the recovered data, and with old recovery.db* files it doesn't start.
  decision='recover'
  rm -f "$mark" "$data"/recovery.db*
elif [ -s "$data/raft.db" ]; then
  survey
  # Removed while it was away, so it must join again. With -bootstrap-expect, a late heartbeat would stop the joining.
  if [ -n "$dropped" ] || [ "$ordinal" -ge "$MAX_VOTERS" ]; then
    decision='join'
  # Nobody else has data: the start of a new cluster was interrupted. rqlited itself checks whether there are rows.
  elif [ -z "$with_state" ] && [ "$empty" -ge "$VOTERS" ]; then
    decision='found'
  fi
else
  # Meanwhile a placeholder answers probes and the other pods: an rqlited that can only join itself.
  mkdir "$waiting"
  (
    for flag; do # the same TLS and users as the real one
      shift
      case $flag in
      -auth=* | -http-cert=* | -http-key=* | -http-ca-cert=* | -http-verify-*) set -- "$@" "$flag" ;;
      esac
    done
    exec rqlited -node-id="$me-waiting" -http-addr=0.0.0.0:4001 -http-adv-addr="$fqdn:4001" -raft-addr=127.0.0.1:4002 \
      -join=127.0.0.1:4002 -bootstrap-expect=99 -bootstrap-expect-timeout=87600h "$@" "$waiting/data"
  ) >"$waiting/log" 2>&1 &
  placeholder=$!
  trap 'kill -9 "$placeholder"; exit 0' TERM INT
  said=''
  while :; do
    # If the placeholder can't run, the real rqlited can't either.
    if ! kill -0 "$placeholder" 2>/dev/null; then
      echo 'start.sh: rqlited does not start here:' >&2
      cat "$waiting/log" >&2
      exit 1
    fi
    survey
    if [ "$said" != "$with_state/$empty" ]; then
      echo "start.sh: no data here; nodes with data:${with_state:- none}; voters without: $empty of $VOTERS"
      said=$with_state/$empty
    fi
    if [ -n "$with_state" ]; then
      if removed; then
        # A node that still lists this one as a member belongs to the old cluster, before a manual recovery without it.
        # With this node's vote it could lead again, next to the new leader.
        survey
        if [ -z "$counted" ]; then
          decision='join'
          break
        fi
      fi
    elif [ "$ordinal" -lt "$SEEDS" ] && [ "$empty" -ge "$VOTERS" ] && ! kept; then
      decision='found'
      break
    fi
    sleep 1
  done
  echo "start.sh: $decision"
  kill -9 "$placeholder"
  wait "$placeholder" 2>/dev/null || :
  trap - TERM INT
  rm -rf "$waiting"
fi

# Without -join a node would start its own cluster, so only a recovered node starts that way. A cluster's only member
# can't start with -join alone, but it can with -bootstrap-expect.
rm -f "$joining" "$restoring"
if [ "$decision" = join ]; then
  # Only joins, and keeps trying even after a late heartbeat. Hosts that have just answered come first, because rqlited
  # waits half a minute for a silent one.
  addresses=''
  for host in $with_state $others; do
    case ,$addresses, in *,"$host:4002",*) ;; *) addresses=$addresses${addresses:+,}$host:4002 ;; esac
  done
  set -- -join="$addresses" -join-attempts=600 -join-interval=1s "$@"
  : >"$joining"
elif [ "$ordinal" = 0 ]; then
  # Starts a new cluster when all seeds are there. Only ordinal 0 can reach the expected number, so it leads first.
  # Only this pod may restore a backup: in others, rqlited would overwrite existing rows or exit.
  if [ -n "$restore" ] && [ "$decision" = found ]; then
    set -- "$restore" "$@"
    : >"$restoring"
  fi
  set -- -join="$seeds" -bootstrap-expect="$SEEDS" -bootstrap-expect-timeout=87600h "$@"
elif [ "$ordinal" -lt "$MAX_VOTERS" ]; then
  # Expects more nodes than exist: it notifies ordinal 0 and joins, but never starts a cluster.
  set -- -join="$seeds" -bootstrap-expect=99 -bootstrap-expect-timeout=87600h "$@"
fi
if [ "$ordinal" -ge "$MAX_VOTERS" ]; then
  set -- -raft-non-voter "$@"
fi

# rqlited puts the keys of backup stores into JSON, which may not contain a line break. Secrets often end with one.
for key in BACKUP_ACCESS_KEY_ID BACKUP_SECRET_ACCESS_KEY RESTORE_ACCESS_KEY_ID RESTORE_SECRET_ACCESS_KEY; do
  eval "value=\${RQCHART_$key-}"
  [ -z "$value" ] || export "RQCHART_$key=$(echo "$value" | tr -d '\r\n')"
done

watch_space &
watch_restores &
exec rqlited -node-id="$me" -http-addr=0.0.0.0:4001 -http-adv-addr="$advertised" -raft-addr=0.0.0.0:4002 \
  -raft-adv-addr="$fqdn:4002" "$@" "$data"
