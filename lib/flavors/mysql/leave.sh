# needs: ../node/node.sh galera.sh
# Stops this member when its group is destroyed and the Old members remain. After a graceful stop, their quorum no longer counts it.

# count_connected: sets `all` to the number of members that this server is connected to, and itself. `old` of them are Old members, and
# `ahead` are new members that leave before this one.
count_connected() {
  local connections peer
  all=1 old=0 ahead=0
  connections=$(ss -4Htn state established '( sport = :4567 or dport = :4567 )') || return
  while read -r peer; do
    all=$((all + 1))
    if [[ " $Old " == *" $peer "* ]]; then
      old=$((old + 1))
    elif [[ $peer < $Leaving ]]; then
      ahead=$((ahead + 1))
    fi
  done < <(awk 'NF { sub(/:[0-9]+$/, "", $NF); if (!seen[$NF]++) print $NF }' <<<"$connections")
}

# has_turn: the members ahead have left, and the others have agreed on a view without them.
has_turn() { count_connected && [ "$ahead" = 0 ] && [ "$(SqlSeconds=2 status wsrep_cluster_size)" = "$all" ]; }

# await_turn: if a member leaves during the view change for another one, the old members can lose their primary component
# (test/nodes/migrations/join-mysql.test.ts). A member ahead may never leave, so the wait ends, later for each place in the order.
await_turn() {
  count_connected && [ "$all" -gt 1 ] || return 0
  local end=$((SECONDS + 5 + 15 * (ahead < 3 ? ahead : 3)))
  until has_turn || [ "$SECONDS" -ge "$end" ]; do sleep 1; done
}

# is_dispensable: succeeds if this server is connected to no member, or if the Old members are a majority of those connected. The other
# new members do not count for that majority, since they may be terminated at the same time.
is_dispensable() { count_connected && { [ "$all" = 1 ] || [ $((old * 2)) -gt "$all" ]; }; }

await_turn
stop && exit 0
# A server can hang in its shutdown until it is killed (mariadb-corporation/galera, issues 439 and 456).
is_dispensable || { say 'mariadbd does not stop, and the old members may need its vote'; exit 65; }
say 'mariadbd does not stop, but the old members do not need its vote'
