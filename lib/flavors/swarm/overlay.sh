# needs: ../node/node.sh swarm.sh
# Stops a manager's engine, or repairs its overlay networking, after a recovery. Needs `Address`.

# has_network_agent: the agent listens for gossip, and lists at least this node as a peer. A swarm may have no network `ingress`.
has_network_agent() {
  local peers
  peers=$(engine network inspect --format '{{len .Peers}}' ingress 2>/dev/null)
  [ $? != 124 ] && [ "$peers" != 0 ] && answers "$Address" 7946
}

# halt_engine: stops Docker until a user starts it. Its socket would start it at the next health check.
halt_engine() {
  local pid
  if [ -d /run/systemd/system ]; then
    systemctl disable -q --now docker.socket 2>/dev/null
    timeout 100 systemctl disable -q --now docker.service
  else
    ! pid=$(cat /var/run/docker.pid 2>/dev/null) || { kill "$pid"; retry 60 test ! -e "/proc/$pid/exe"; }
  fi
}

restart_engine() {
  local pid
  if [ -d /run/systemd/system ]; then
    timeout 60 systemctl restart docker
  else
    pid=$(cat /var/run/docker.pid) && kill "$pid" && retry 60 test ! -e "/proc/$pid/exe" || return
    setsid dockerd >>/var/log/docker.log 2>&1 </dev/null &
  fi
}

# repair_overlay: a forced new cluster closes the old network agent in the background. If that happens after the new node has started,
# no agent runs until the engine restarts (moby, libnetwork/agent.go, agentClose). A restart stops the node's containers.
repair_overlay() {
  # The old agent keeps its port while it announces that it leaves.
  sleep 7
  ! retry 15 has_network_agent || return 0
  say "warning: restarts Docker, whose overlay networking has not returned"
  restart_engine && retry 60 engine node ls >/dev/null
}
