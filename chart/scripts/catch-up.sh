# shellcheck shell=sh disable=SC2154 # env.sh sets the variables
# Finds out when rqlited has applied the log that was committed at its start. start.sh sources this file.
# A strong read would tell, but the probes' user may not query. docs/scripts.md explains the steps.

# status_number KEY: prints a number from $state, which is a status of rqlited.
status_number() {
  case $state in *"\"$1\":"[0-9]*) ;; *) echo 0 && return ;; esac
  value=${state#*"\"$1\":"}
  echo "${value%%[!0-9]*}"
}

# runs_function HOST PATTERN: succeeds if a goroutine of that node is in such a function.
runs_function() {
  goroutines "$1" 5 | grep -qE "$2"
}

# has_applied HOST: succeeds if its database has the entries up to $committed. Also if HOST can't be asked, as during a
# change of the users.
has_applied() {
  # A request for the status waits behind long statements. Many of them could deadlock.
  ! runs_function "$1" 'db\.\(\*DB\)\.Stats' || return 1
  if state=$(ask "$1" 'status?key=store' 10); then
    [ "$(status_number fsm_index)" -lt "$committed" ] || return 0
    # fsm_index skips Raft's own entries. So it is enough if Raft has passed on all entries, and none is left to apply.
    [ "$(status_number applied_index)" -ge "$committed" ] && [ "$(status_number fsm_pending)" = 0 ] || return 1
  fi
  ! runs_function "$1" 'runFSM\.func|fsmApply'
}

# read_commit_index: sets committed, and fails without a leader.
read_commit_index() {
  # The first request can succeed before the node has heard the leader's commit index.
  for _ in first second; do ask "$here" 'readyz?sync&timeout=3s' 4 >/dev/null || return 1; done
  ! runs_function "$here" 'db\.\(\*DB\)\.Stats' || return 1
  state=$(ask "$here" 'status?key=store.raft' 10) && committed=$(status_number commit_index)
}

# await_log: removes $catching_up when this node and its leader have applied the log. By default, the leader answers reads.
await_log() {
  set +e
  until read_commit_index; do sleep 0.5; done
  until has_applied "$here"; do sleep 0.5; done
  while host=$(own_leader) && [ "$host" != "$fqdn" ] && ! has_applied "$host"; do sleep 0.5; done
  rm -f "$catching_up"
}
