# needs: ../node/node.sh ../node/lookup.sh overlay.sh
# swarm-fence: stops the engine of a manager that a recovery has left out, and with it the node's containers. Its data stays. A recovered
# swarm keeps its id, so such a manager is one that has finished its boot, and is no longer announced.
[ -e /var/lib/holdfast/swarm ] || exit 0
Id=$(metadata instance-id) || exit
lookup "$Path/managers/$Id" >/dev/null
case $? in
  0) exit 0 ;;
  1) say "cannot read the cluster's parameters"; exit 1 ;;
esac
halt_engine || { say 'Docker does not stop'; exit 1; }
echo stopped
