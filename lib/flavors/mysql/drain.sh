# needs: ../node/node.sh galera.sh
# Removes this member from its cluster. At least `Majority` members, a majority of the declared ones, must remain.
if ! values=$(sql "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_size'") || ! is_primary; then
  say "is not in a primary component"
  stop
  exit 0
fi
left=$(($(cut -f 2 <<<"$values") - 1))
if [ "$left" -lt "$Majority" ]; then
  say "$left members would be left, fewer than $Majority"
  exit 65
fi
if [ "$(status wsrep_local_state_comment)" = Donor/Desynced ]; then
  say "a joining member is copying its data"
  exit 65
fi
stop
is_down || {
  say "mariadbd does not stop"
  exit 1
}
