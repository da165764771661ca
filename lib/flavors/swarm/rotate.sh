# needs: ../node/node.sh speak.sh swarm.sh
# swarm-rotate: replaces the join tokens. The old ones become invalid immediately; a node that is joining reads the tokens again.

speak
for role in manager worker; do
  { token=$(engine swarm join-token --rotate -q "$role") && retry 60 put_parameter "$Path/$role-token" "$token"; } || { say "cannot renew the $role token"; exit 1; }
done
