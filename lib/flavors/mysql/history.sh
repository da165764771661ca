# needs: ../node/node.sh galera.sh
# Shared by the boot script, the drain and recovery, so that a member's data is used in one cluster only.

# undisturbed COMMAND...: runs COMMAND under a lock, so that the boot script and a recovery never start or stop the server at once.
undisturbed() { { flock 7 && "$@"; } 7>/run/holdfast-mysql.lock; }

# belong CLUSTER: durably records the cluster that this member's data belongs to.
belong() { mkdir -p "${Belongs%/*}" && echo "$1" >"$Belongs" && sync -f "$Belongs"; }

# withdraw: clears this member's published write position. Call it before the server starts; see return.sh.
withdraw() { put_parameter "$Path/ids/$Address" - String && rm -f "$Waits"; }

# last_write CLUSTER: prints the seqno of this member's last write. Fails if the data is incomplete or belongs to another cluster.
last_write() {
  local at
  grep -qs "^uuid: *${1:0:36}" "$Data/grastate.dat" || return
  at=$(sed -n 's/^seqno: *\([0-9]\+\)$/\1/p' "$Data/grastate.dat")
  # After a crash, only InnoDB has the position.
  if [ -n "$at" ]; then echo "$at"; else innodb_write "$1"; fi
}

# open_innodb: prints InnoDB's position as an option of the server. Fails if InnoDB cannot open the data. The server must be stopped.
open_innodb() { install -d -o mysql -g mysql /run/mysqld && galera_recovery 2>/dev/null; }

# innodb_write CLUSTER: prints the seqno that InnoDB has stored. Fails if it has none of that cluster.
innodb_write() { open_innodb | sed -n "s/.*=${1:0:36}:\([0-9]\+\).*/\1/p" | grep .; }
