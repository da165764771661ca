# needs: ../node/node.sh ../node/refound.sh ../node/restore.sh alone.sh member.sh nodes.sh supervise.sh
# Creates an ensemble of this server alone from the backup From, if its ensemble is empty. The others are not members of it.
is_member || refuse 'waits for an ensemble to join: if it is still booting, try again; otherwise found a new one first, with "holdfast flavor recover"'
know_self || exit 1
one_at_a_time

is_empty() { [ "$(nodes 127.0.0.1)" -le "$EMPTY" ]; }

! is_restored "$Home/restored" "$From" || [[ $(nodes 127.0.0.1) -le $EMPTY ]] || exit 0
serves 127.0.0.1 || refuse 'is not serving requests, so the contents of its ensemble are unknown'
is_empty || refuse "the ensemble holds $(nodes 127.0.0.1) nodes: a backup can be restored only into an empty one; $GO_BACK"
use_folder "$data/restoring"
note_wait
{ download "$folder/file" && tar -xzf "$folder/file" -C "$folder" --no-same-owner && compgen -G "$folder/version-2/snapshot.*"; } >>/var/log/holdfast.log 2>&1 ||
  refuse "$(reason_for "$data" "cannot read $From: the node role lacks access, or it is not a backup of ZooKeeper")"
rm "$folder/file"
sync -f "$folder" || refuse "cannot write to $folder"
is_empty || refuse 'a client has just written to the ensemble'
for other in $(servers 127.0.0.1 | awk -v id="$id" '$1 != id { print $1 }'); do
  retry 60 removed 127.0.0.1 "$other" || refuse "cannot remove server $other"
done

# The new configuration must be newer than any in the backup.
epoch=0
for file in "$folder"/version-2/*; do
  one=$((16#${file##*.} >> 32))
  [ "$one" -le "$epoch" ] || epoch=$one
done
stop_server
if ! { mv "$data/version-2" "$data/version-2.lost-$(date -u +%Y%m%dT%H%M%SZ)" && mv "$folder/version-2" "$data/"; }; then
  say "cannot put the backup into $data"
  exit 1
fi
chown -R zookeeper: "$data/version-2"
try_alone "$epoch"
open_ensemble
echo "$From" >"$Home/restored"
flush
say "runs alone as server $id, restored from $From: $(nodes 127.0.0.1) nodes"
