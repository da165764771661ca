# needs: member.sh
# nodes ADDRESS: prints the number of znodes in the ensemble. A new ensemble has only ZooKeeper's own, which EMPTY counts.
nodes() { ask "$1" srvr | sed -n 's/^Node count: //p'; }
EMPTY=5
