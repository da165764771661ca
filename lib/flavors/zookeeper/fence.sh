# needs: ../node/node.sh ../node/restore-notes.sh member.sh supervise.sh
# Stops a server that a recovery has left out, unless it has joined the ensemble Recovered. Its data stays, and a reboot does not start it.
[ -e "$Home/zoo.cfg" ] && [ -s "$Home/cluster" ] && ! grep -qsxF "$Recovered" "$Home"/cluster{,.new} || exit 0
! is_restoring || { say 'is running a recovery'; exit 65; }
[ ! -d /run/systemd/system ] || systemctl disable -q holdfast-zookeeper
stop_server
! server_pid >/dev/null || { say 'ZooKeeper does not stop'; exit 1; }
sync
echo stopped
