# shellcheck shell=sh disable=SC2154 # env.sh and draft.sh set the variables
# Runs the SQL of initSql before a new cluster starts. start.sh sources this file, and calls it in pod 0 only.
# It runs in a draft, so exactly once, whenever the pod dies. docs/scripts.md explains the steps.
init_file=$scripts/init.sql
[ -f "$init_file" ] || init_file=/etc/rqlite-init/init.sql
tried=''

# hide_sql: removes the SQL from reason, because it may come from a Secret. Only names of tables and columns stay.
hide_sql() {
  case $reason in
  'near "'*) reason='syntax error' ;;
  'no such table: '* | 'UNIQUE constraint failed: '* | 'NOT NULL constraint failed: '* | 'rqlited does not start: '*) ;;
  *) reason=${reason%%[:\"\']*} ;;
  esac
}

# without_storage_pragmas: prints the SQL without the pragmas at its start that say how the file is written. rqlite decides
# that itself, and refuses SQL that begins with one.
without_storage_pragmas() {
  awk '!in_body {
    while (match(tolower($0), /^[ \t]*pragma[^;]*;/)) {
      pragma = substr($0, 1, RLENGTH)
      $0 = substr($0, RLENGTH + 1)
      if (tolower(pragma) !~ /[ \t.](journal_mode|synchronous|wal_autocheckpoint|wal_checkpoint)[ \t=(;]/) printf "%s", pragma
    }
    in_body = $0 !~ /^[ \t\r]*(--.*)?$/
  }
  { print }' "$init_file"
}

# fill_draft: runs the SQL in the private node, or sets reason.
fill_draft() {
  # The added statements fail if the SQL has left a transaction open.
  { without_storage_pragmas && printf '\n;BEGIN;COMMIT;\n'; } >"$draft/sql" || return 1
  if ! tell 'restored successfully' ".restore $draft/sql"; then
    case $reason in 'unexpected results length'*) reason='rqlite refuses the PRAGMA at the start of the SQL' ;; esac
    return 1
  fi
  if tell 'tables=0' "SELECT 'tables=' || count(*) FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"; then
    echo 'init.sh: warning: the SQL of initSql has left no table. Does it end with ROLLBACK, or drop its tables again?'
  fi
  # Booting replaces the log by a snapshot. So other nodes get the rows, and don't run random() or CURRENT_TIME again.
  tell 'backup file written' ".backup $draft/copy" && tell 'booted successfully' ".boot $draft/copy"
}

# run_init_sql FLAG...: gives this node its first data. After a failure it prints why, and tries again when the SQL has
# changed, or after a minute.
run_init_sql() {
  attempt="$(cksum "$init_file" 2>/dev/null || :) $(date +%H%M)"
  [ "$attempt" != "$tried" ] || return 1
  tried=$attempt
  rm -rf "$draft"
  mkdir "$draft" || return 1
  if [ ! -f "$init_file" ]; then
    echo 'init.sh: failed: the ConfigMap or Secret of initSql is missing, or lacks the key'
    return 1
  fi
  echo 'init.sh: running the SQL'
  open_draft "$@" && fill_draft && filled=yes || filled=''
  if close_draft && [ -n "$filled" ] && adopt_draft; then
    echo 'init.sh: the SQL has run'
    return 0
  fi
  [ "$init_file" = "$scripts/init.sql" ] || hide_sql
  echo "init.sh: failed: ${reason:-$(tail -n 1 "$draft/log")}"
  rm -rf "$draft"
  return 1
}
