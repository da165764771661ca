# needs: retire.sh
# kubernetes-drain: gives the pods on the node of `Instance` 160 seconds to move, and removes the node from the cluster.

evict_briefly() { evict "$1" 160; }

retire_instance drain evict_briefly
