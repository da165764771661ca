# needs: ../node/node.sh ../node/lookup.sh swarm.sh
# Shared by the documents that run on a manager.

Moment=4
CANNOT_SAY=66
QUORUM_LOST=67

cannot_say() { say "$(lack || echo "$*")"; exit "$CANNOT_SAY"; }

# without_leader: exits with CANNOT_SAY while most managers are reachable, since the election will finish; otherwise with QUORUM_LOST.
without_leader() {
  local managers reached
  read -ra managers < <(engine info --format '{{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}')
  reached=$(for one in "${managers[@]}"; do answers "${one%:*}" "${one##*:}" 1 && echo "$one" & done | wc -l)
  [ $((reached * 2)) -le "${#managers[@]}" ] || cannot_say "the swarm elects a leader"
  say 'data voter'
  say "the swarm has no leader: $reached of ${#managers[@]} managers can be reached"
  exit "$QUORUM_LOST"
}

# value_of NAME: prints one parameter's value from the GetParameters response on standard input.
value_of() { tr -d '\n' | sed 's/} *, *{/}\n{/g' | grep "\"Name\" *: *\"$1\"" | json_field Value; }

# speak: sets `Swarm` to the cluster's id. Exits when this node is not one of its managers: a swarm that was left
# behind by a recovery has the same id, so that the node has to be announced as well.
speak() {
  local id answer control swarm error
  { MetadataToken=$(metadata_token) && id=$(metadata instance-id); } || cannot_say "the metadata service does not answer"
  answer=$(ssm GetParameters "{\"Names\":[\"$Path/cluster\",\"$Path/managers/$id\"],\"WithDecryption\":true}") || cannot_say "cannot read the cluster's parameters"
  Swarm=$(value_of "$Path/cluster" <<<"$answer")
  [ -n "$Swarm" ] || { echo 'cluster none'; cannot_say "no swarm is founded yet"; }
  [ -n "$(value_of "$Path/managers/$id" <<<"$answer")" ] || cannot_say "is not announced as a manager"
  read -r control swarm error < <(engine info --format '{{.Swarm.ControlAvailable}} {{with .Swarm.Cluster}}{{or .ID "-"}}{{else}}-{{end}} {{.Swarm.Error}}')
  [ "$control" = true ] || cannot_say "is not a manager, or its engine does not answer"
  [ "$swarm" != - ] || swarm=$(own_swarm)
  [ "$swarm" = "$Swarm" ] || cannot_say "belongs to another swarm: $swarm"
  case $error in
    '') ;;
    *'does not have a leader'*) without_leader ;;
    *) cannot_say "$error" ;;
  esac
}

# survey: prints a line `node …` for each node, in the format of `swarm-look`. It adds `bind NODE VALUE` for each binding that is due, and
# `claim NODE INSTANCE` for each running node whose engine names an instance that is not its own.
#
# An engine sets its own labels. Only managers write a node's spec, and its address is that of its connection (moby/swarmkit,
# manager/dispatcher/dispatcher.go, register). So the node label `holdfast.instance`, the binding, overrides the engine's label.
#
# - An instance belongs to its bound node. Without a binding, a voter comes first, then a node that is not down, then the oldest.
# - A machine that joins again leaves a node that is down, with the same address. Both are the instance's, so a drain removes both.
# - Another worker that claims the instance is bound as `not-INSTANCE`, so that it does not inherit the ID later.
# - `urlquery` escapes spaces and line breaks, and `=` keeps an empty field in its column.
survey() {
  local ids
  ids=$(engine node ls -q) || return
  mapfile -t ids <<<"$ids"
  engine node inspect "${ids[@]}" --format '{{.ID}} {{.Spec.Role}} {{.Status.State}} {{.Spec.Availability}} {{with .ManagerStatus}}{{if .Leader}}leader{{else if eq .Reachability "unknown"}}-{{else}}{{.Reachability}}{{end}} ={{urlquery .Addr}}{{else}}- ={{.Status.Addr}}{{end}} {{.CreatedAt.Unix}} ={{urlquery (index .Spec.Labels "holdfast.instance")}} ={{urlquery (index .Description.Engine.Labels "instance")}}' |
    awk 'function id(text) { return text ~ /^=i-[0-9a-z]+$/ && length(text) < 44 ? substr(text, 2) : "" }
    { sub(/%3A[0-9]+$/, "", $6); line[NR] = $0
      it = of[NR] = id($8) ? id($8) : ($8 == "=not-" id($9) ? "" : id($9))
      rank = (id($8) ? 5 : 1) + 2 * ($5 != "-") + ($3 != "down") - $7 / 1e11
      if (rank > best[it]) { best[it] = rank; owner[it] = NR; address[it] = $6; state[it] = $3 } }
    END { for (n = 1; n <= NR; n++) {
      $0 = line[n]; it = of[n]; same = $6 == address[it]
      own = it && (n == owner[it] || same && ($3 == "down" || state[it] == "down")) ? it : "-"
      print "node", $1, own, $2, $3, $4, $5
      if (it && !id($8) && $3 == "ready" && (own == it || !same && $5 == "-")) print "bind", $1, (own == it ? "" : "not-") it
      if (id($9) && id($9) != own && $3 != "down") print "claim", $1, id($9) } }'
  [ "${PIPESTATUS[0]}" = 0 ]
}

# nodes: prints one line per node, in the format of `swarm-look`.
nodes() {
  local all
  all=$(survey) && grep '^node ' <<<"$all"
}

# manages NODE: succeeds if the node is a voting manager, whatever role it is changing to.
manages() { [ "$(engine node inspect "$1" --format '{{with .ManagerStatus}}yes{{end}}')" = yes ]; }

# remove NODE: removes the node from the swarm, running or not. A manager is demoted first.
remove() { retry 90 is_removed "$1" 2>/dev/null; }
is_removed() {
  local ids
  if manages "$1"; then engine node demote "$1" >/dev/null; fi
  engine node rm --force "$1" >/dev/null
  ids=$(engine node ls -q) && ! grep -qx "$1" <<<"$ids"
}

# forget INSTANCE: deletes the manager's parameter, so that no node contacts it any more.
forget() {
  lookup "$Path/managers/$1" >/dev/null
  [ $? = 3 ] || delete_parameter "$Path/managers/$1"
}
