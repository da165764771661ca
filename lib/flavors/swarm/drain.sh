# needs: ../node/node.sh speak.sh swarm.sh
# swarm-drain: empties the node of `Instance` and removes it from the swarm. Runs on another manager. A manager is removed
# only if most of the remaining ones can be reached, which is checked again right before the removal.

QUORUM_REFUSED=65
TASKS_SECONDS=150

refuse() { say "$*"; exit "$QUORUM_REFUSED"; }

# keeps_quorum NODE: succeeds if the managers keep their quorum without NODE; otherwise `Why` has the reason.
keeps_quorum() {
  local list rest left all
  list=$(nodes) || { Why="the list of nodes cannot be read"; return 1; }
  rest=$(awk -v node="$1" '$7 != "-" && $2 != node { print $7 }' <<<"$list")
  left=$(grep -cE '^(leader|reachable)$' <<<"$rest")
  all=$(grep -c . <<<"$rest")
  Why="$left of the $all other managers can be reached, not a majority"
  [ $((left * 2)) -gt "$all" ]
}

# has_left NODE: succeeds if no task runs on the node any more, or the node is down.
has_left() {
  local states
  case $(engine node inspect "$1" --format '{{.Status.State}}') in
    ready) ;;
    down | disconnected) return 0 ;;
    *) return 1 ;;
  esac
  states=$(engine node ps "$1" --format '{{.CurrentState}}') || return
  ! grep -qE '^(New|Pending|Assigned|Accepted|Preparing|Ready|Starting|Running)' <<<"$states"
}

# retire NODE AVAILABILITY STANDING: drains and removes the node. STANDING is a manager's reachability, or `-` for a worker.
retire() {
  [ "$1" != "$(engine info --format '{{.Swarm.NodeID}}')" ] || cannot_say "a node cannot drain itself"
  [ "$3" = - ] || keeps_quorum "$1" || refuse "$Why"
  retry 20 engine node update --availability drain "$1" >/dev/null
  retry "$TASKS_SECONDS" has_left "$1" || say "tasks still run on $1"
  if [ "$3" != - ] && ! keeps_quorum "$1"; then
    engine node update --availability "$2" "$1" >/dev/null
    refuse "$Why"
  fi
  remove "$1"
}

speak
remove_unfinished_joins 2>/dev/null
list=$(nodes) || cannot_say "cannot read the list of nodes"
while read -r _ node instance _ _ availability standing; do
  [ "$instance" != "$Instance" ] || retire "$node" "$availability" "$standing" </dev/null || { say "cannot remove $node"; exit 1; }
done <<<"$list"
forget "$Instance"
