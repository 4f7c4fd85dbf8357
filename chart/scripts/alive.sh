#!/bin/sh
# Liveness probe: fails if the node doesn't answer, or if the cluster has a leader that doesn't list it as a member.
# The leader removes members that are away too long, and rqlited joins only at start, so it must restart.
. "${0%/*}/env.sh"

if ! ask "$here" 'readyz?noleader' >/dev/null; then
  # A node that restores a backup opens its port after the download, and exits by itself if that fails.
  [ -e "$restoring" ] && exit 0 || exit 1
fi
[ ! -e "$restoring" ] || rm -f "$restoring"
[ ! -d "$waiting" ] || exit 0 # start.sh is still deciding
case $(ask "$here" 'status?key=store.leader') in
*'"node_id":""'*) ;;
*) # it knows a leader, so it has joined
  [ ! -e "$joining" ] || rm -f "$joining"
  exit 0
  ;;
esac
# $joining exists while rqlited may still be trying to join. A node that joined and was removed again between two
# probes would keep it forever, so it counts for only a minute.
[ -z "$(find "$joining" -mmin -1 2>/dev/null)" ] || exit 0

i=0
while [ "$i" -lt "$MAX_VOTERS" ]; do
  if [ "$i" != "$ordinal" ]; then
    case $(ask "$base-$i.$domain" 'nodes?nonvoters&ver=2&timeout=1s') in
    *"\"id\":\"$me\""*) ;;
    *'"leader":true'*) exit 1 ;;
    esac
  fi
  i=$((i + 1))
done
exit 0
