# needs: ../node/node.sh ../node/refound.sh member.sh supervise.sh
# Starts a single-server ensemble. The ensemble has a new id, so a server that returns with a disk of the previous ensemble is not a member.

# know_self: sets the `data`, `id` and `address` of this server.
know_self() { data=$(sed -n 's/^dataDir=//p' "$Home/zoo.cfg") && id=$(cat "$Home/myid") && address=$(metadata local-ipv4); }

alone() { [ "$(servers 127.0.0.1)" = "$id $address participant" ]; }

# hold_server: keeps systemd from starting the server while `cluster.new` exists, also at a reboot or a user's request.
hold_server() {
  local units=/etc/systemd/system/holdfast-zookeeper.service.d
  [ -d /run/systemd/system ] || return 0
  mkdir -p "$units" && printf '[Unit]\nConditionPathExists=!%s\n' "$Home/cluster.new" >"$units/holdfast-recover.conf" &&
    sync -f "$units" && systemctl daemon-reload
}

# run_trial: runs the server until it serves alone. It needs a network namespace of its own, in which neither a client nor a former peer
# reaches it. A peer would follow this server, and forward its clients' writes.
run_trial() {
  local server code
  ip link set lo up && ip address add "$address/32" dev lo || return
  setpriv --reuid zookeeper --regid zookeeper --init-groups --pdeathsig KILL "$Home/run" &
  server=$!
  while_starting "$server" alone
  code=$?
  kill -KILL "$server"
  wait "$server"
  return "$code"
}

# try_alone EPOCH: writes a configuration newer than any of this epoch, and proves that the server starts with it. The server must be
# stopped, and stays so.
try_alone() {
  local file
  file=$Home/zoo.cfg.dynamic.$(printf '%x' $((($1 << 32) + 0xffffffff)))
  hold_server || { say 'cannot change the unit holdfast-zookeeper'; exit 1; }
  # A successor returns to the former configuration if this id is never published. An earlier attempt may have published its id.
  [ -s "$Home/cluster.new" ] || { cp -p "$Home"/zoo.cfg{,.old}; openssl rand -hex 8 >"$Home/cluster.new"; }
  flush
  rm -f "$Home/zoo.cfg.dynamic.next"
  entry "$id" "$address" participant >"$file"
  sed -i "s|^dynamicConfigFile=.*|dynamicConfigFile=$file|" "$Home/zoo.cfg"
  chown zookeeper: "$Home"/zoo.cfg*
  unshare --net bash -c "$(declare -f; declare -p Home Tls WaitsEnd id address); run_trial" </dev/null >>/var/log/holdfast.log 2>&1 ||
    { say "did not start as a single-server ensemble, and stays stopped: $(reason_for "$data" 'see /var/log/holdfast.log')"; exit 1; }
}

# is_published: succeeds if the id of an unfinished recovery is the group's.
is_published() { [ -s "$Home/cluster.new" ] && grep -qxF "$(lookup "$Path/cluster")" "$Home/cluster.new"; }

# open_ensemble: publishes this ensemble as the group's, and only then starts the server for clients. The volume keeps the old id until
# then, because a successor sets aside data whose id is not the group's.
open_ensemble() {
  local file=$Home/cluster.new Why
  [ -s "$file" ] || file=$Home/cluster
  [ ! -s "$file" ] || publish_cluster "$(cat "$file")" || { stop_server; say "its server stays stopped: $Why"; exit 1; }
  [ "$file" = "$Home/cluster" ] || { mv "$file" "$Home/cluster" && flush; } || exit 1
  start_server 8>&-
  retry 30 put_parameter "$Path/first" "$(metadata instance-id)" String || say "warning: cannot write $Path/first"
  # The supervisor starts the server again after each failure, so only the first minute allows for another process.
  retry 60 alone || while_starting "$(server_pid)" alone && return
  server_pid >/dev/null || { say 'has created a new ensemble, but its server exits: see "journalctl -u holdfast-zookeeper"'; exit 1; }
  say 'warning: the server is still loading its data'
}
