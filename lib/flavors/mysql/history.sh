# needs: ../node/node.sh galera.sh
# Shared by the boot script and recovery, so that a member's data is used in one cluster only.

# undisturbed COMMAND...: runs COMMAND under a lock, so that the boot script and a recovery never start or stop the server at once.
undisturbed() { { flock 7 && "$@"; } 7>/run/holdfast-mysql.lock; }

# belong CLUSTER: durably records the cluster that this member's data belongs to.
belong() { mkdir -p "${Belongs%/*}" && echo "$1" >"$Belongs" && sync "$Belongs"; }

# withdraw: clears this member's published write position. Call it before the server starts; see return.sh.
withdraw() { put_parameter "$Path/ids/$Address" - String && rm -f "$Waits"; }
