# needs: ../node/secret.sh
# Shared by the boot script and the documents. Needs `Path`, the prefix of the cluster's parameters.

# engine ARGUMENTS...: runs docker for at most `Moment` seconds.
engine() { timeout "${Moment:-10}" docker "$@"; }

# own_swarm: prints the swarm id in this node's certificate. Needs no quorum, and works on workers.
own_swarm() {
  local root=${Root:-}
  [ -n "$root" ] || root=$(engine info --format '{{.DockerRootDir}}') || return
  sed '1d;/END/,$d' "$root/swarm/certificates/swarm-node.crt" | base64 -d | LC_ALL=C grep -ao '[0-9a-z]\{25\}' | head -n 1
}

# answers ADDRESS PORT: succeeds if the port accepts a connection.
answers() { timeout "${3:-3}" bash -c "</dev/tcp/$1/$2" 2>/dev/null; }

# share_tokens: publishes the join tokens for the roles that may read them.
share_tokens() {
  local role token
  for role in manager worker; do
    token=$(engine swarm join-token -q "$role") && put_secret "$Path/$role-token" "$token" || return
  done
}

# remove_unfinished_joins: removes the nodes that never connected, and fails while one remains. The swarm creates a node when it issues
# a certificate (swarmkit, ca/server.go, IssueNodeCertificate), and learns its name and labels only from its first session. A join may
# take 30 seconds. Without `--force`, the swarm refuses to remove a node that has become ready (controlapi/node.go, RemoveNode).
remove_unfinished_joins() {
  local list node standing created failed=0
  list=$(engine node ls --format '{{if not .Hostname}}{{.ID}} {{.ManagerStatus}}{{end}}') || return
  while read -r node standing; do
    [ -n "$node" ] || continue
    created=$(engine node inspect "$node" --format '{{.CreatedAt.Unix}}') && [ $(($(date +%s) - created)) -gt 60 ] &&
      { [ "$standing" != Unreachable ] || engine node demote "$node"; } && engine node rm "$node" || failed=1
  done <<<"$list" >/dev/null
  return "$failed"
}
