# shellcheck shell=sh disable=SC2154 # env.sh and start.sh set the variables
# Runs the SQL of initSql before a new cluster starts. start.sh sources this file, and calls it in pod 0 only.
# A private rqlited runs the SQL in another folder. That folder becomes the data only when it is complete, so the SQL runs
# exactly once, whenever the pod dies. docs/scripts.md explains the steps.
draft=${data%/*}/init
init_file=$scripts/init.sql
[ -f "$init_file" ] || init_file=/etc/rqlite-init/init.sql
tried=''

# tell TEXT COMMAND: runs COMMAND in the private node's shell. Its exit status is 0 even on errors, so TEXT must be in the output.
tell() {
  reason=$(echo "$2" | within 3600 rqlite -H 127.0.0.2 -p 14001 -t 1h 2>&1) || return 1
  case $reason in *"$1"*) return 0 ;; esac
  reason=$(echo "$reason" | sed -n '/ERR!\|Error:/,$p' | sed 's/.*ERR! *//; s/.*Error: *//' | head -n 1)
  return 1
}

# fill_draft: runs the SQL in the private node, or sets reason.
fill_draft() {
  until within 10 wget -q -O /dev/null http://127.0.0.2:14001/readyz 2>/dev/null; do
    if ! kill -0 "$private" 2>/dev/null; then
      reason="rqlited does not start: $(tail -n 1 "$draft/log")"
      return 1
    fi
    sleep 1
  done
  # The added statements fail if the SQL has left a transaction open.
  { cat "$init_file" && printf '\n;BEGIN;COMMIT;\n'; } >"$draft/sql" || return 1
  # Booting replaces the log by a snapshot. So other nodes get the rows, and don't run random() or CURRENT_TIME again.
  tell 'restored successfully' ".restore $draft/sql" &&
    tell 'backup file written' ".backup $draft/copy" &&
    tell 'booted successfully' ".boot $draft/copy"
}

# run_init_sql FLAG...: gives this node its first data. After a failure it prints why, and tries again when the SQL has
# changed, or after a minute.
run_init_sql() {
  attempt="$(cksum "$init_file" 2>/dev/null || :) $(date +%H%M)"
  [ "$attempt" != "$tried" ] || return 1
  tried=$attempt
  if [ ! -f "$init_file" ]; then
    echo 'init.sh: failed: the ConfigMap or Secret of initSql is missing, or lacks the key'
    return 1
  fi
  for flag; do
    shift
    case $flag in -fk | -fk=* | -extensions-path=*) set -- "$@" "$flag" ;; esac
  done
  echo 'init.sh: running the SQL'
  rm -rf "$draft"
  mkdir "$draft" || return 1
  rqlited -node-id="$me" -http-addr=127.0.0.2:14001 -raft-addr=127.0.0.2:14002 -raft-adv-addr="$fqdn:4002" "$@" \
    "$draft/data" >"$draft/log" 2>&1 &
  private=$! reason=''
  fill_draft && filled=yes || filled=''
  kill "$private" 2>/dev/null || :
  if wait "$private" && [ -n "$filled" ] && sync && rm -rf "$data" && mv "$draft/data" "$data"; then
    sync
    rm -rf "$draft"
    echo 'init.sh: the SQL has run'
    return 0
  fi
  # SQLite quotes the text near an error, which may come from a Secret.
  [ "$init_file" = "$scripts/init.sql" ] || reason=$(echo "$reason" | sed 's/".*"/"..."/')
  echo "init.sh: failed: ${reason:-$(tail -n 1 "$draft/log")}"
  rm -rf "$draft"
  return 1
}
