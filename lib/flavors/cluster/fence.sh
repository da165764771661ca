# needs: ../node/node.sh halt.sh load-member.sh state.sh
# Stops the server of a member that a recovery has left out, unless it has started in the cluster Recovered. Its data stays.
! grep -qsE '^(starting|booting is running Recover)' "$Stage" || { say 'is running Init or Recover'; exit 65; }
load_member && [ "$Cluster" != "$Recovered" ] || exit 0
exec 9>/run/holdfast-cluster.fence
flock -n 9 || { say 'is still stopping its server'; exit 65; }
halt_server "$Text" || { say 'cannot stop its server'; exit 1; }
echo stopped
