# needs: ../node/node.sh galera.sh
# Stops this member when its group is destroyed and the Old members remain. After a graceful stop, their quorum no longer counts it.
stop || { say 'mariadbd does not stop'; exit 65; }
