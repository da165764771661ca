# needs: ../node/node.sh galera.sh
# Stops this member when its group is destroyed and the Old members remain. After a graceful stop, their quorum no longer counts it.

# is_dispensable: succeeds if this server is connected to no member, or if the Old members are a majority of those connected. The other
# new members do not count for that majority, since they may be terminated at the same time.
is_dispensable() {
  local connections peer old=0 all=1
  connections=$(ss -4Htn state established '( sport = :4567 or dport = :4567 )') || return
  [ -n "$connections" ] || return 0
  while read -r peer; do
    all=$((all + 1))
    [[ " $Old " != *" $peer "* ]] || old=$((old + 1))
  done < <(awk '{ sub(/:[0-9]+$/, "", $NF); if (!seen[$NF]++) print $NF }' <<<"$connections")
  [ $((old * 2)) -gt "$all" ]
}

stop && exit 0
# A server can hang in its shutdown until it is killed (mariadb-corporation/galera, issues 439 and 456).
is_dispensable || { say 'mariadbd does not stop, and the old members may need its vote'; exit 65; }
say 'mariadbd does not stop, but the old members do not need its vote'
