# needs: ../node/node.sh ../node/lookup.sh etcdctl.sh
# Removes Members, by their ids, whose instances are terminated. A member that answers stays, and so do all if the cluster's state
# is unknown.
stay() {
  say "$*"
  exit 65
}

# take_out ID: removes the member. Succeeds if it is not listed.
take_out() {
  local list state address
  list=$(members 127.0.0.1)
  [ -n "$list" ] || return
  read -r _ state _ address _ < <(grep "^$1 " <<<"$list") || return 0
  [ "$state" = unstarted ] || ! reads "$address" || stay "$1 ($address) is healthy"
  ctl 127.0.0.1 member remove "$1"
}

cluster=$(lookup "$Path/cluster") || stay "cannot read $Path/cluster"
speaks 127.0.0.1 "$cluster" || stay 'cannot read through a quorum'
for one in $Members; do retry 8 take_out "$one" || stay "cannot remove $one"; done
