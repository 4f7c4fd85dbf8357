# shellcheck shell=sh disable=SC2154 # env.sh sets the variables
# The steps of a recovery that run in a pod. The first argument chooses one.
set -eu
# shellcheck source=/dev/null
. /etc/rqlite/env.sh
copy=${data%/*}/copy

# A recovery needs only the log and the snapshots. These don't change without a leader.
pack() {
  tar -cf - raft.db ./*snapshots
}

checksum() {
  find raft.db ./*snapshots -type f | sort | xargs sha256sum | sha256sum | cut -d ' ' -f 1
}

# write_peers FOLDER: at its next start, rqlited makes this pod the only member.
write_peers() {
  mkdir -p "$1/raft"
  echo "[{\"id\":\"$me\",\"address\":\"$fqdn:4002\",\"non_voter\":false}]" >"$1/raft/peers.new"
  sync
  mv "$1/raft/peers.new" "$1/raft/peers.json"
}

# restart: ends the container a moment after this script. Its first process is another one if the pod shares them.
restart() {
  sync
  main=1
  grep -qs -e rqlited -e start.sh /proc/1/cmdline || main=$(pidof rqlited)
  # shellcheck disable=SC2086 # there may be several
  (sleep 1 && kill $main) </dev/null >/dev/null 2>&1 &
}

case $1 in
measure) cd "$data" && echo "$(pack | wc -c) $(checksum)" ;;
send) cd "$data" && pack ;;
receive)
  rm -rf "$copy"
  mkdir "$copy"
  cd "$copy"
  head -c "$2" | tar -xf -
  [ "$(checksum)" = "$3" ] || { echo 'the copy differs from its source: try again' >&2 && exit 1; }
  ;;
lead-with-copy)
  [ ! -s "$data/raft.db" ] || { echo 'this pod has data of its own' >&2 && exit 1; }
  write_peers "$copy"
  rm -rf "$data"
  mv "$copy" "$data"
  restart
  ;;
lead)
  write_peers "$data"
  restart
  ;;
restart) restart ;;
esac
