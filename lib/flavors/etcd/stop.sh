# needs: ../node/node.sh etcdctl.sh supervise.sh
# Stops the local member. It stays listed, and a replacement instance gets its volume. Refuses unless the other healthy voters are
# a majority of all voters, and at least Least. A Least of 0 skips the check.
refuse() {
  say "$*"
  exit 65
}

# serve_without MEMBER: refuses unless enough other voters are healthy; `heir` is one of them.
serve_without() {
  local id at role voters=0 serving=0 least
  while read -r id _ _ at role; do
    [ "$role" = voter ] || continue
    voters=$((voters + 1))
    [ "$id" != "$1" ] && reads "$at" && serving=$((serving + 1)) && heir=${heir:-$id}
  done < <(members 127.0.0.1)
  least=$((voters / 2 + 1))
  [ "$least" -ge "$Least" ] || least=$Least
  [ "$Least" = 0 ] || [ "$serving" -ge "$least" ] || refuse "without it $serving of $voters voters would be healthy, fewer than $least"
}

[ -e "$Settings" ] || { say 'is not a member'; exit 0; }
# shellcheck source=/dev/null
. "$Settings"
heir=''
if read -r cluster member leader learner < <(status 127.0.0.1) && [ "$learner" = false ]; then
  speaks 127.0.0.1 "$cluster" || [ "$Least" = 0 ] || refuse 'cannot read through a quorum, so the state of the cluster is unknown'
  serve_without "$member"
  [ "$leader" != "$member" ] || [ -z "$heir" ] || ctl 127.0.0.1 move-leader "$heir"
fi
unsupervise || { say 'etcd does not stop'; exit 1; }
sync
