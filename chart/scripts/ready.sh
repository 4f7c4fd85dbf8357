#!/bin/sh
# Readiness probe: succeeds if there is a leader and this node has everything that it committed. After a start, the node
# must also have applied its log.
# With `formation: ordered`, the next pod starts only when this one is Ready. So this also succeeds without a leader while
# later pods are missing that are needed to elect one.
# Arguments: `linger` repeats the check every 2 s, for 20 s. `synced` leaves out the rule for the ordered formation. `answers`
# checks only whether the node answers, and `answers caught-up` then waits until it has applied its log.
. "${0%/*}/env.sh"
. "${0%/*}/linger.sh"

answers() {
  ask "$here" 'readyz?noleader' >/dev/null
}

# In one URL, `noleader` would override `sync`, so there are two requests.
synced() {
  if ! ask "$here" 'readyz?sync&timeout=3s' 4 >/dev/null; then
    [ -s "$in_sync" ] && true >"$in_sync" && is_busy || return 1
  fi
  [ -s "$in_sync" ] || echo yes 2>/dev/null >"$in_sync" || :
}

# is_busy: /readyz ends with a query, which waits while clients use all read-only connections. If the leader is reachable,
# only a deadlock does that, too. Without a busy node, the others would only get more of these clients.
is_busy() {
  case $(ask "$here" 'nodes?ver=2&timeout=500ms' 1) in *'"leader":true'*) ;; *) return 1 ;; esac
  read_clock && asked=$centiseconds && ! ask "$here" 'readyz?timeout=5s' 1 >/dev/null &&
    read_clock && [ "$((centiseconds - asked))" -ge 95 ] && ! is_deadlocked "$(goroutines "$here" 1)"
}

# await_catch_up: for the startup probe, because the kubelet's own readiness probe can't tell. It fails after two minutes, and
# the next run goes on. No liveness probe runs before it has succeeded, so it also succeeds if the node needs a restart.
await_catch_up() {
  read_clock
  end=$((now + 120)) failures=0
  while [ "$failures" -lt 3 ]; do
    for _ in 1 2 3 4 5; do
      [ -e "$catching_up" ] || return 0
      doze 1
    done
    if sh "$scripts/alive.sh"; then
      failures=0
      read_clock
      [ "$now" -lt "$end" ] || { echo 'rqlited knows no leader, or still applies its log' && return 1; }
    else
      failures=$((failures + 1))
    fi
  done
}

case $* in
answers) answers && exit 0 || exit 1 ;;
'answers caught-up') answers && await_catch_up && exit 0 || exit 1 ;;
synced) synced && [ ! -e "$catching_up" ] && exit 0 || exit 1 ;;
linger) begin_probe "$last_probe" ;;
esac
if synced; then
  [ ! -e "$catching_up" ] || exit 1
  succeed 20 2 'readyz?sync&timeout=1s'
fi
answers || exit 1

# voters MEMBERS: prints the ordinals of the voters, each followed by a comma.
voters() {
  IFS='{'
  for member in $1; do
    case $member in
    "Suffrage:Voter ID:$base-"*)
      member=${member#"Suffrage:Voter ID:$base-"}
      printf '%s,' "${member%% *}"
      ;;
    esac
  done
}

# wanting VOTERS: do fewer than a majority of them have data, and is a later one missing? Only later pods can be waiting for
# this one. An earlier one that doesn't answer is restarting or not in DNS yet.
wanting() {
  all=0 have=0 later='' IFS=,
  for voter in $1; do
    all=$((all + 1))
    case $with_state in *" $voter "*) have=$((have + 1)) ;; esac
    case $answered in
    *" $voter "*) ;;
    *) [ "$voter" -le "$ordinal" ] || later=yes ;;
    esac
  done
  unset IFS
  [ "$have" -lt $((all / 2 + 1)) ] && [ -n "$later" ]
}

. "${0%/*}/owner.sh"
set -f
with_state=' ' answered=' ' without=0 known='' i=0
while [ "$i" -lt "$MAX_VOTERS" ]; do
  if members=$(configuration "$base-$i.$domain"); then
    answered="$answered$i "
    # A disk from another release isn't empty, and its members never elect a leader. All pods start, so that the newest is known.
    ! is_foreign "$members" || { i=$((i + 1)) && continue; }
    members=$(voters "$members")
    if [ -n "$members" ]; then
      with_state="$with_state$i "
      known="$known $members"
    else
      without=$((without + 1))
    fi
  fi
  i=$((i + 1))
done

# An existing cluster needs a majority of its voters to start. Nodes can disagree about who votes: one that was removed
# while it was away still lists itself. So each node's list is checked.
for members in $known; do
  ! wanting "$members" || exit 0
done
[ -z "$known" ] || exit 1

# A new cluster starts only when all voters have answered that they have no data.
[ "$without" -lt "$VOTERS" ] || exit 1
i=$((ordinal + 1))
while [ "$i" -lt "$VOTERS" ]; do
  case $answered in
  *" $i "*) ;;
  *) exit 0 ;;
  esac
  i=$((i + 1))
done
exit 1
