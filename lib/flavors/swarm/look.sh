# needs: ../node/node.sh ../node/data-folder.sh ../node/server-error.sh speak.sh
# swarm-look: lists the swarm's nodes, from a manager that has a leader. Prints
#   cluster <swarm id>
#   node <node id> <instance id or -> <manager|worker> <ready|down|unknown|disconnected> <active|pause|drain> <leader|reachable|unreachable|->
#   end <number of lines before>
# The notes `unbound`, `no-overlay` and `claim <node id> <instance id>` go to standard error.
# CANNOT_SAY: this node is not a manager of the cluster, or a leader is being elected; `cluster none` when none is founded yet.
# QUORUM_LOST: there is no leader, and most managers cannot be reached.

folder=$(json_field data-root 2>/dev/null </etc/docker/daemon.json)
report_disk "${folder:=/var/lib/docker}"
[ -d "$folder/swarm/raft" ] || say 'data none'
pgrep -x dockerd >/dev/null || lack >/dev/null || say "engine is down$(server_error docker /var/log/docker.log '^(failed to start|unable to configure|panic: |chmod |mkdir ).*|level=fatal msg="\K.*')"
[ ! -s /run/holdfast-swarm.refusal ] || cat /run/holdfast-swarm.refusal >&2
speak
all=$(survey) || all=$(survey) || cannot_say "cannot read the list of nodes"
list=$(grep '^node ' <<<"$all")
! grep -q '^bind ' <<<"$all" || say unbound
grep -m 50 '^claim ' <<<"$all" | sed 's/^/holdfast: /' >&2
# Every swarm node runs a network agent (moby, libnetwork/controller.go, clusterAgentInit), which listens on port 7946 (0x1F0A).
grep -qs ':1F0A 0*:0000 0A ' /proc/net/tcp6 /proc/net/tcp || say no-overlay
echo "cluster $Swarm"
echo "$list"
echo "end $(($(wc -l <<<"$list") + 1))"
