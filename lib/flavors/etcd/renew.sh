# needs: ../node/node.sh ../node/refound.sh etcdctl.sh member.sh return.sh snapshot-tool.sh supervise.sh
# Creates a one-member cluster from a snapshot. The cluster has a new id, so returning members of the old one cannot mix with it.

needs_tool() { Tool=$(snapshot_tool) || refuse 'has no etcdutl, which etcd 3.6 and newer needs to restore a snapshot: install it'; }

can_bump() { [[ $("$Tool" snapshot restore --help 2>&1) == *--bump-revision* ]]; }

# bump_for SNAPSHOT: prints how far to raise the revision, so that no client has seen a higher one (etcd's guide "Disaster
# recovery"). The target grows by 100,000 a second since 2025. A fixed amount would give the same revisions again when one backup
# is restored twice.
bump_for() {
  local revision target=$((($(date +%s) - 1735689600) * 100000))
  revision=$(in_time "$Tool" snapshot status "$1" -w fields | sed -n 's/^"Revision" : //p')
  [ -n "$revision" ] && echo $((target > revision ? target - revision : 1000000000))
}

warn_of_revision() {
  can_bump || say "warning: restart all clients of etcd: this version cannot raise the revision, so their watches may miss writes"
}

# renew FOLDER: restores FOLDER/snapshot to FOLDER/new, as the data of a new cluster, and deletes it.
renew() {
  local bump=''
  ! can_bump || bump=$(bump_for "$1/snapshot") || return
  in_time "$Tool" snapshot restore "$1/snapshot" ${bump:+--bump-revision "$bump" --mark-compacted} --data-dir "$1/new" --name "$Instance" --initial-cluster "$Instance=$(own_url)" --initial-advertise-peer-urls "$(own_url)" --initial-cluster-token "$Path/$Instance/$(date +%s)" &&
    rm -f "$1/snapshot"
}

# quorum_elsewhere CLUSTER ADDRESS...: prints the other members at which that cluster has a quorum.
quorum_elsewhere() (
  for peer in "${@:2}"; do
    [ "$peer" = "$Address" ] || { speaks "$peer" "$1" && echo "$peer"; } &
  done
  wait
)

# replace FOLDER: moves the new cluster's mark and data into place, or else changes nothing. The old data stays beside the new. The new data
# moves last, so that a second call can finish an interrupted one.
replace() {
  local lost mark
  lost=$DataDir/member.lost-$(date -u +%Y%m%dT%H%M%SZ) mark=$(cat "$DataDir/holdfast" 2>/dev/null)
  [ ! -e "$DataDir/member" ] || mv "$DataDir/member" "$lost" || return
  cp "$1/new/holdfast" "$DataDir/holdfast" && flush && mv "$1/new/member" "$DataDir/member" && { flush; return 0; }
  if [ -n "$mark" ]; then echo "$mark" >"$DataDir/holdfast"; else rm -f "$DataDir/holdfast"; fi
  [ ! -e "$lost" ] || mv "$lost" "$DataDir/member"
  return 1
}

# switch_to FOLDER OLD-CLUSTER: starts etcd on FOLDER/new, closed to clients, publishes its id, and only then moves the data. So after a
# failure the old data has its place and its mark, and the member starts from it. Sets `Why` if it knows the cause of a failure.
switch_to() {
  local new='' peers port=12379
  chown -R --reference="$DataDir" "$1" || return
  launch --data-dir "$1/new" --listen-client-urls "$(scheme)://127.0.0.1:$port"
  Trial=$port while_starting "$etcd" reads 127.0.0.1 && read -r new _ < <(Trial=$port status 127.0.0.1)
  end_etcd
  [ -n "$new" ] && echo "$new" >"$1/new/holdfast" && flush || return
  # shellcheck disable=SC2086
  peers=$(quorum_elsewhere "$2" $Members)
  [ -z "$peers" ] || { Why="${peers%%$'\n'*} has regained the quorum meanwhile"; return 1; }
  # From here on a signal must not delete the folder; see `find_unfinished`.
  trap - EXIT
  publish_cluster "$new" || return
  replace "$1" || { publish_cluster "$2"; return 1; }
}

# may_be_published: succeeds if `folder` has the data of a cluster that is the group's, or may be while Parameter Store does not answer.
may_be_published() {
  local named
  [ -d "$folder/new/member" ] && [ -s "$folder/new/holdfast" ] || return
  ! named=$(lookup "$Path/cluster") || grep -qxF "$named" "$folder/new/holdfast"
}

# with_etcd_stopped COMMAND...: runs COMMAND, which creates a new cluster in `folder`, and starts the member again. Exits after a failure.
# It holds the lock of `live` meanwhile, because a user may start the unit.
with_etcd_stopped() {
  local Why='see /var/log/holdfast.log' failure='' state='its data is unchanged'
  unsupervise || refuse 'cannot stop etcd'
  { flock -w 10 9 && "$@"; } 9>/run/holdfast-etcd.lock >>/var/log/holdfast.log 2>&1 || failure=$(reason_for "$DataDir" "$Why")
  if may_be_published; then state='a second recovery from this member can finish it'; else rm -rf "$folder"; fi
  supervise 8>&-
  [ -z "$failure" ] || { say "could not create a new cluster, and $state: $failure"; exit 1; }
}

# await_new_cluster: waits for the member's second start. Its etcd has served from this data once.
await_new_cluster() {
  retry "$(seconds_left 60)" speaks 127.0.0.1 "$(cat "$DataDir/holdfast")" ||
    { say 'has created a new cluster, but its etcd is not healthy yet: see "journalctl -u holdfast-etcd"'; exit 1; }
  warn_of_revision
}
