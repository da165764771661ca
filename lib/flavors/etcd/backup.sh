# needs: ../node/node.sh ../node/backup.sh ../node/lookup.sh etcdctl.sh keys.sh snapshot-tool.sh supervise.sh
# Saves a snapshot on a member that has just read through a quorum, so the snapshot has every earlier write.

# snapshot FOLDER: saves FOLDER/file, and verifies it by the checksum at its end, and by `snapshot status` where the node has a
# tool for that.
snapshot() {
  local file=$1/file tool
  way 127.0.0.1
  etcdctl "${Way[@]}" snapshot save "$file" >/dev/null || { say 'etcd cannot save a snapshot'; return 1; }
  [ "$(head -c -32 "$file" | sha256sum | cut -c -64)" = "$(tail -c 32 "$file" | od -An -v -tx1 | tr -d ' \n')" ] || { say 'the snapshot is truncated'; return 1; }
  tool=$(snapshot_tool) || return 0
  "$tool" snapshot status "$file" >/dev/null || { say 'the snapshot is damaged'; return 1; }
}

DataDir=/var/lib/etcd
# shellcheck source=/dev/null
[ ! -e "$Settings" ] || . "$Settings"
cluster=$(lookup "$Path/cluster") || { say "cannot read $Path/cluster"; exit 66; }
speaks 127.0.0.1 "$cluster" || { say 'cannot read through a quorum'; exit 66; }
# An empty cluster is not backed up, so that after a loss the backup of the old cluster stays the newest.
[ "$(keys 127.0.0.1)" != 0 ] || { say 'the cluster holds nothing yet'; exit 66; }
back_up "$cluster.db" "$DataDir/saving" snapshot
