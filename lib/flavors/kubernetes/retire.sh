# needs: ../node/node.sh node-of.sh speak.sh
# Shared by the drains, which run on another node of the control plane. A control plane node is removed only if most of the remaining
# etcd members answer, which is checked again right before the removal.

refuse() { give_up "$QUORUM_REFUSED" "$*"; }

# keeps_quorum NODE: succeeds if etcd keeps its quorum without the node's member.
keeps_quorum() {
  local list rest
  list=$(members) || refuse "the members of etcd cannot be read"
  rest=$(awk -v name="$1" '$4 == "voter" && $5 != name { print $6 }' <<<"$list")
  Answering=$(grep -cE '^(leader|follower)$' <<<"$rest")
  Rest=$(grep -c . <<<"$rest")
  [ $((Answering * 2)) -gt "$Rest" ]
}

# set_cordon NODE UNSCHEDULABLE MARK: the annotation tells a repeated command that the drain cordoned the node, and not a user.
set_cordon() { kube patch node "$1" -p "{\"metadata\":{\"annotations\":{\"holdfast.io/cordoned\":$3}},\"spec\":{\"unschedulable\":$2}}" >&2; }

mark_of() { kube get node "$1" -o 'jsonpath={.metadata.annotations.holdfast\.io/cordoned}'; }

# cordon NODE: cordons the node with `Mark`, which replaces that of an earlier command. A user's cordon gets no mark.
cordon() {
  local mark
  if [ "$Was" = cordoned ]; then
    mark=$(mark_of "$1") || return
    [[ -n $mark && $mark != "$Mark" ]] || return 0
  fi
  set_cordon "$1" true "\"$Mark\""
}

# undo_cordon NODE: uncordons the node, unless the cordon is a user's or another drain has taken it over.
undo_cordon() {
  local mark
  mark=$(mark_of "$1") || return
  [ "$mark" != "$Mark" ] || set_cordon "$1" null null
}

# give_up CODE REASON: ends the drain, and returns the node `Leaving` to service.
give_up() {
  if retry 15 undo_cordon "$Leaving"; then say "$2"; else say "$2; cannot uncordon it"; fi
  exit "$1"
}

# leave_etcd NODE: checks the quorum, then tries once to remove the node's etcd member.
leave_etcd() {
  keeps_quorum "$1" || refuse "$Answering of the $Rest other members of etcd answer, not a majority"
  take_out "$1"
}

kube_drain() { kube drain "$@" --ignore-daemonsets --delete-emptydir-data --force; }

# evict NODE SECONDS: succeeds once the node's pods are gone. kubectl logs each refused eviction, and GetCommandInvocation returns only
# the first 8,000 characters of standard error. So the output goes into `Evictions`.
evict() { Evictions=$(Moment=$2 kube_drain "$1" 2>&1); }

# remaining NODE: prints the number and the names of the pods that hold up the drain. A dry run prints `evicting pod NAMESPACE/NAME` for
# each (kubernetes/kubectl, pkg/cmd/drain/drain.go, deleteOrEvictPodsSimple).
remaining() {
  Moment=5 kube_drain "$1" --dry-run=client 2>/dev/null | awk '$1 == "evicting" { names = names (count++ ? ", " : "") $3 } END { if (count) print "; " count " remaining: " substr(names, 1, 1000) }'
}

# retire NODE ROLE STATE EVICT: drains and deletes the node, and removes its etcd member if it has one.
retire() {
  local Leaving=$1 Evictions=''
  [ "$2" = worker ] || keeps_quorum "$1" || refuse "$Answering of the $Rest other members of etcd answer, not a majority"
  retry 10 cordon "$1" || give_up "$CANNOT_SAY" "cannot cordon $1"
  if [ "$3" = Ready ] && ! "$4" "$1"; then
    tail -c 3000 <<<"$Evictions" >&2
    [ "$2" = control-plane ] || give_up 1 "pods could not be moved off $1 in time$(remaining "$1")"
    say "pods still run on $1"
  fi
  [ "$2" = worker ] || retry 40 leave_etcd "$1" || give_up 1 "cannot remove the etcd member of $1"
  # The node serves nothing any more, so a failure here must not keep its instance. kubernetes-tidy deletes the node later.
  retry 30 kube delete node "$1" --ignore-not-found >&2 || echo "cannot delete the node $1 yet" >&2
}

# retire_instance MARK EVICT: retires each node of `Instance`. The command EVICT moves the pods off a node.
retire_instance() {
  local Mark=$1 list node instance role state Was
  speak
  [ "$(metadata instance-id)" != "$Instance" ] || cannot_say "a node cannot drain itself"
  list=$(nodes) || cannot_say "its API server does not answer"
  while read -r _ node instance role state Was; do
    [ "$instance" != "$Instance" ] || retire "$node" "$role" "$state" "$2" </dev/null
  done <<<"$list"
  forget "$Instance"
}
