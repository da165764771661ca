# needs: ../node/node.sh member.sh supervise.sh
# Starts a single-server ensemble. The ensemble has a new id, so a server that returns with a disk of the previous ensemble is not a member.

# know_self: sets the `data`, `id` and `address` of this server.
know_self() { data=$(sed -n 's/^dataDir=//p' "$Home/zoo.cfg") && id=$(cat "$Home/myid") && address=$(metadata local-ipv4); }

alone() { [ "$(servers 127.0.0.1)" = "$id $address participant" ]; }

# start_alone EPOCH: starts the server with a configuration newer than any of this epoch. The server must be stopped.
start_alone() {
  local file
  file=$Home/zoo.cfg.dynamic.$(printf '%x' $((($1 << 32) + 0xffffffff)))
  rm -f "$Home"/zoo.cfg.dynamic*
  entry "$id" "$address" participant >"$file"
  sed -i "s|^dynamicConfigFile=.*|dynamicConfigFile=$file|" "$Home/zoo.cfg"
  openssl rand -hex 8 >"$Home/cluster"
  chown zookeeper: "$Home"/zoo.cfg*
  start_server
  retry 60 alone || { say 'did not start as a single-server ensemble'; exit 1; }
}

# tell_all: publishes this ensemble as the group's.
tell_all() {
  [ ! -s "$Home/cluster" ] || retry 30 put_parameter "$Path/cluster" "$(cat "$Home/cluster")" String || exit 1
  retry 30 put_parameter "$Path/first" "$(metadata instance-id)" String || exit 1
}
