# needs: ../node/node.sh etcdctl.sh
# Removes a member from `cluster`, if a majority of the remaining voters is healthy, and no fewer than Least.
refuse() {
  say "$*"
  exit 65
}

# take_out WHO THROUGH: tries once to remove the member with this name or address. Each attempt reads the cluster's state again.
take_out() {
  local leader list member address role id at kind voters=0 serving=0 heir='' majority
  speaks "$2" "$cluster" || refuse 'cannot read through a quorum, so the state of the cluster is unknown'
  read -r _ _ leader _ < <(status "$2")
  list=$(members "$2")
  [ -n "$list" ] || refuse 'has no member list'
  read -r member _ _ address role < <(awk -v who="$1" '$3 == who || $4 == who' <<<"$list") || { say "$1 is not listed"; exit 0; }
  if [ "$role" = voter ]; then
    while read -r id _ _ at kind; do
      if [ "$kind" != voter ] || [ "$id" = "$member" ]; then continue; fi
      voters=$((voters + 1))
      reads "$at" && serving=$((serving + 1)) && heir=${heir:-$id}
    done <<<"$list"
    majority=$((voters / 2 + 1))
    [ "$serving" -ge "$majority" ] || refuse "without $1 $serving of $voters voters would be healthy, fewer than the majority of $majority"
    [ "$serving" -ge "$Least" ] || ! reads "$address" || refuse "without $1 $serving voters would be healthy, fewer than $Least"
    [ "$leader" != "$member" ] || ctl "$address" move-leader "$heir"
  fi
  ctl "$2" member remove "$member"
}
