# shellcheck shell=sh disable=SC2034 # the sourcing script uses the variables
# Variables about this pod and its cluster. The other scripts source this file, also in the pods of jobs and the pruner.
# cluster.env sets: SEEDS (pods with lower ordinals start a new cluster together), VOTERS (those with lower ordinals are
# the voters that the values ask for), MAX_VOTERS (those from this ordinal on never vote), SET and HEADLESS (the voters'
# StatefulSet and headless Service). If there are non-voters, also REPLICAS, or READERS, READER_SET and READER_HEADLESS
# for the readers. In a recovery, also SURVIVOR (the ordinal whose data is kept) and RECOVERY (its name).
# Variables with these names in the container's environment are not meant for the scripts.
unset REPLICAS READERS READER_SET READER_HEADLESS SURVIVOR RECOVERY
scripts=${0%/*}
# shellcheck source=/dev/null
. "$scripts/cluster.env"
# shellcheck source=ask.sh
. "$scripts/ask.sh"

# The kubelet writes the pod's full name to /etc/hosts. busybox's hostname finds it there only for an IPv4 address.
fqdn=$(grep -s -o -m 1 "$(hostname -s)\.[^[:space:]]*" /etc/hosts) || fqdn=$(hostname -f)
me=${fqdn%%.*} # the pod's name is its Raft ID
service=${fqdn#*.}
service=${service%%.*}

# kustomize can add a prefix and a suffix to the names of all objects, but not to those in cluster.env. The name of this
# pod's headless Service has them, too.
prefix='' suffix=''
for rendered in "${READER_HEADLESS-}" "$HEADLESS"; do
  case $service in
  *"${rendered:-/}"*)
    prefix=${service%%"$rendered"*}
    suffix=${service#*"$rendered"}
    break
    ;;
  esac
done
base=$prefix$SET$suffix
domain=$prefix$HEADLESS$suffix.${fqdn#*.*.}

ordinal=${me##*-}
[ "${me%-*}" = "$base" ] || ordinal=$MAX_VOTERS # readers never vote, whatever their ordinal
here=127.0.0.1
[ ! -d "$tls" ] || here=$fqdn # the only name in the certificate
data=/rqlite/file/data
waiting=/tmp/waiting # exists while start.sh holds back a node without data
noted=${data%/*}/recovery # the last recovery that this disk took part in
joining=/tmp/joining # exists while rqlited tries to join
in_sync=/tmp/in-sync # not empty if the last readiness probe found this node in sync, or only busy
catching_up=/tmp/catching-up # exists from the start of the container until rqlited has applied its log
last_probe=/tmp/last-probe # when the last readiness probe found this node in sync, or "lingering"
last_alive=/tmp/last-alive # the same for the liveness probe
silent=/tmp/silent # a named pipe that nobody writes to
cdc_endpoint=/etc/rqlite-cdc-endpoint/endpoint # if it comes from a Secret
cdc_config=/tmp/cdc.json

# doze SECONDS: waits without starting a process, for loops that run as long as rqlited. It never fails.
doze() {
  # shellcheck disable=SC3045 # busybox's shell has -t
  if [ -p "$silent" ]; then read -r -t "$1" _ <>"$silent"; else sleep "$1"; fi || :
}

# configuration HOST: prints the members that HOST knows, "[]" if it has no data, or nothing if it doesn't answer.
configuration() {
  ask "$1" 'status?key=store.raft.latest_configuration'
}

# goroutines HOST SECONDS: prints the stacks of that node.
goroutines() {
  ask "$1" 'debug/pprof/goroutine?debug=1' "$2"
}

# is_deadlocked STACKS: for /status, rqlited's txStatus takes a read and the write connection in random order, and keeps
# both. So such requests can wait for each other forever. Long statements look the same from outside, but then some
# goroutine in the database does something else than wait for a connection.
is_deadlocked() {
  echo "$1" | awk '/^[0-9]+ @/ { getline; waits = index($0, "sql.(*DB).conn+") }
    index($0, "/db.(*DB).") { if (!waits) works = 1; else if (/txStatus/) stuck = 1 }
    END { exit !stuck || works }'
}

# listed_leader HOST: prints the leader's ID from the list of nodes. Unlike the status, that doesn't wait for a long write.
listed_leader() {
  ask "$1" 'nodes?ver=2&timeout=1s' "${2:-2}" | sed -n 's/.*"id":"\([^"]*\)"[^}]*"leader":true.*/\1/p'
}

# own_leader: prints the host name of the leader that this node knows, or fails.
own_leader() {
  id=$(listed_leader "$here" 5)
  [ -n "$id" ] && echo "$id.$domain"
}

# leader: prints the leader's host name, or fails if no possible voter knows it.
leader() {
  i=0
  while [ "$i" -lt "$MAX_VOTERS" ]; do
    answer=$(ask "$base-$i.$domain" 'status?key=store.leader') || :
    id=${answer#*'"node_id":"'}
    [ -n "$answer" ] || id=$(listed_leader "$base-$i.$domain")
    id=${id%%'"'*}
    case $id in
    "$base"-*)
      echo "$id.$domain"
      return 0
      ;;
    esac
    i=$((i + 1))
  done
  return 1
}
