# needs: ../node/node.sh ../node/restore-notes.sh galera.sh history.sh
# Stops a member that a recovery has left out, unless it has copied the data of the cluster Recovered. Its data stays. A server that has
# reconnected to the survivor is stopped too: an incremental transfer leaves it with writes that the survivor never saw.

fence() {
  [ -s "$Belongs" ] && ! grep -qxF "$Recovered" "$Belongs" || return 0
  rm -f "$Allowed"
  stop
  is_down || { say 'mariadbd does not stop'; return 1; }
  echo stopped
}

! is_restoring || { say 'is running a recovery'; exit 65; }
undisturbed fence
