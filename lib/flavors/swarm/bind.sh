# needs: speak.sh swarm.sh
# swarm-bind: records the instance of each new node in a node label, which its engine cannot change. A pass waits for this, so it ends after
# a few seconds, and the next health check reports the remaining nodes.

speak
all=$(survey) || cannot_say "cannot read the list of nodes"
end=$((SECONDS + 5))
while [ "$SECONDS" -lt "$end" ] && read -r kind node value; do
  [ "$kind" != bind ] || engine node update --label-add "holdfast.instance=$value" "$node" </dev/null >/dev/null || failed=1
done <<<"$all"
exit "${failed:-0}"
