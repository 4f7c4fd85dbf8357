#!/bin/bash
# Times `backup` and `restore` on the cluster of $KUBECONFIG, in a namespace that it creates and deletes.
# Arguments: the program, and optionally the number of rows, which have 1 kB each and don't compress.
# It prints the milliseconds of the reference (curl and sqlite3), of `backup` and of `restore`.
set -euo pipefail
export LC_ALL=C
program=$(realpath "$1") rows=${2:-300000} namespace=rqchart-bench-$$ forward=''
: "${KUBECONFIG:?name a cluster for tests}"
kubectl create namespace "$namespace" >&2
folder=$(mktemp -d)
trap '[ -z "$forward" ] || kill "$forward" || :; rm -rf "$folder"; kubectl delete namespace "$namespace" --wait=false >&2' EXIT

rqchart() {
  "$program" "$1" rqdb -n "$namespace" "${@:2}"
}

reference() {
  curl -fsS --noproxy '*' -o "$folder/copy" "http://$address/db/backup?noleader"
  sqlite3 "$folder/copy" 'PRAGMA integrity_check' | grep -qx ok
}

# measure NAME COMMAND...: adds the time of a command to the file NAME.
measure() {
  rm -f "$folder"/copy*
  sync
  start=$EPOCHREALTIME
  "${@:2}" >&2
  echo $(((${EPOCHREALTIME/./} - ${start/./}) / 1000)) >>"$folder/$1"
}

sqlite3 "$folder/rows" "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, body BLOB);
  INSERT INTO t SELECT value, hex(randomblob(8)), randomblob(980) FROM generate_series(1, $rows); CREATE INDEX i ON t (name)"
# One pod loads the rows sooner than three.
rqchart apply --set replicas=1,auth.openTo=namespace --set storage.size=4Gi --yes >&2
rqchart restore --from "$folder/rows" --save-as "$folder/copy" --yes >&2
rqchart apply --reuse-values --set replicas=3 --yes >&2
exec 3< <(exec kubectl port-forward -n "$namespace" rqdb-0 :4001)
forward=$!
read -r _ _ address _ <&3
for _ in 1 2 3; do
  measure reference reference
  measure backup rqchart backup -o "$folder/copy"
done
measure restore rqchart restore --from "$folder/rows" --save-as "$folder/copy" --yes
for name in reference backup restore; do sort -n "$folder/$name" | head -n 1; done
