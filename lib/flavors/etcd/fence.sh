# needs: ../node/node.sh ../node/restore-notes.sh supervise.sh
# Stops a member that a recovery has left out, unless it has joined the cluster Recovered. Its data stays. After a reboot, `resume` keeps
# that data from being served.
[ -e "$Settings" ] || exit 0
DataDir=''
# shellcheck source=/dev/null
. "$Settings"
[ -s "$DataDir/holdfast" ] && ! grep -qxF "$Recovered" "$DataDir/holdfast" || exit 0
! is_restoring || { say 'is running a recovery'; exit 65; }
unsupervise || { say 'etcd does not stop'; exit 1; }
echo 'was stopped, because a recovery has left it out' >/run/holdfast-etcd.stage
echo stopped
