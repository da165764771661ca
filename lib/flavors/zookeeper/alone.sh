# needs: ../node/node.sh ../node/refound.sh member.sh supervise.sh
# Starts a single-server ensemble. The ensemble has a new id, so a server that returns with a disk of the previous ensemble is not a member.

# know_self: sets the `data`, `id` and `address` of this server.
know_self() { data=$(sed -n 's/^dataDir=//p' "$Home/zoo.cfg") && id=$(cat "$Home/myid") && address=$(metadata local-ipv4); }

alone() { [ "$(servers 127.0.0.1)" = "$id $address participant" ]; }

# start_alone EPOCH: starts the server with a configuration newer than any of this epoch. The server must be stopped.
start_alone() {
  local file
  file=$Home/zoo.cfg.dynamic.$(printf '%x' $((($1 << 32) + 0xffffffff)))
  # A successor returns to the former configuration if this id is never published.
  [ -e "$Home/cluster.new" ] || cp -p "$Home"/zoo.cfg{,.old}
  openssl rand -hex 8 >"$Home/cluster.new"
  flush
  rm -f "$Home/zoo.cfg.dynamic.next"
  entry "$id" "$address" participant >"$file"
  sed -i "s|^dynamicConfigFile=.*|dynamicConfigFile=$file|" "$Home/zoo.cfg"
  chown zookeeper: "$Home"/zoo.cfg*
  start_server 8>&-
  # The supervisor starts the server again after each failure, so only the first minute allows for another process.
  retry 60 alone || while_starting "$(server_pid)" alone ||
    { say "did not start as a single-server ensemble: $(reason_for "$data" 'see "journalctl -u holdfast-zookeeper"')"; exit 1; }
}

# tell_all: publishes this ensemble as the group's. The volume keeps the old id until then, because a successor sets aside data whose id
# is not the group's.
tell_all() {
  local file=$Home/cluster.new
  [ -s "$file" ] || file=$Home/cluster
  [ ! -s "$file" ] || publish_cluster "$(cat "$file")" || { say "runs alone, but cannot write $Path/cluster"; exit 1; }
  [ "$file" = "$Home/cluster" ] || { mv "$file" "$Home/cluster" && flush; } || exit 1
  retry 30 put_parameter "$Path/first" "$(metadata instance-id)" String || exit 1
}
