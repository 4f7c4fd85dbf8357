#!/bin/sh
# Liveness probe: fails if the node doesn't answer, is deadlocked, or is no member of a cluster that has a leader.
# The leader removes members that are away too long, and rqlited joins only at start, so it must restart.
# With the argument `linger`, one run checks a working node every 8 s, for two minutes.
. "${0%/*}/env.sh"
. "${0%/*}/linger.sh"
[ "${1-}" != linger ] || begin_probe "$last_alive"

# succeed_as_member: for a node that knows a leader, and so has joined.
succeed_as_member() {
  [ ! -e "$joining" ] || rm -f "$joining"
  succeed 120 8 'readyz?timeout=1s'
}

ask "$here" 'readyz?noleader' >/dev/null || exit 1
[ ! -d "$waiting" ] || exit 0 # start.sh is still deciding
! ask "$here" 'readyz?timeout=1s' >/dev/null || succeed_as_member
stacks=$(goroutines "$here" 1)
if is_deadlocked "$stacks"; then
  echo 'rqlited is deadlocked: raise rqlite.database.maxReadOnlyConnections'
  exit 1
fi
# A request for the status waits behind long statements, even after its client has left. A second one could deadlock.
case $stacks in *'db.(*DB).Stats'*) exit 0 ;; esac
case $(ask "$here" 'status?key=store.leader') in
*'"node_id":""'*) ;;
*) succeed_as_member ;;
esac
# $joining exists while rqlited may still be trying to join. A node that joined and was removed again between two
# probes would keep it forever, so it counts for only a minute.
[ -z "$(find "$joining" -mmin -1 2>/dev/null)" ] || exit 0

without_me='' without_data='' i=0
while [ "$i" -lt "$MAX_VOTERS" ]; do
  if [ "$i" != "$ordinal" ]; then
    members=$(ask "$base-$i.$domain" 'nodes?nonvoters&ver=2&timeout=1s')
    case $members in
    *"\"id\":\"$me\""*) ;;
    *'"leader":true'*) without_me=$members ;;
    *'"nodes":[]'*) without_data="$without_data $base-$i" ;;
    esac
  fi
  i=$((i + 1))
done
# While a new member gets the database, which can take any time, the leader may be unable to add another.
for member in $without_data; do
  case $without_me in *"\"id\":\"$member\""*) exit 0 ;; esac
done
[ -z "$without_me" ]
