# needs: ../node/node.sh ../node/certificates.sh ../node/lookup.sh etcdctl.sh member.sh renew.sh supervise.sh
# Creates a new cluster from this member's data. A member of the old cluster does not start after a reboot. The old data stays
# beside the new as member.lost-<time>.
refuse() {
  say "$*"
  exit 65
}

# rescue FOLDER: saves a snapshot of the data copy in FOLDER, including entries that etcd has not written to its database yet.
# Runs in its own network namespace, so no peer sees the forced one-member cluster and no encryption is needed.
rescue() {
  local etcd code Tls=/none
  ip link set lo up || return
  etcd --name "$Instance" --data-dir "$1/old" --force-new-cluster ${QuotaBytes:+--quota-backend-bytes "$QuotaBytes"} --listen-peer-urls http://127.0.0.1:2380 --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 &
  etcd=$!
  retry 60 reads 127.0.0.1 && etcdctl --endpoints=http://127.0.0.1:2379 snapshot save "$1/snapshot"
  code=$?
  kill -KILL "$etcd"
  return "$code"
}

recover() {
  local folder=$DataDir/recovering
  rm -rf "$folder"
  mkdir "$folder" "$folder/old" && cp -a "$DataDir/member" "$folder/old/member" || return
  export -f rescue retry reads health ctl way port_of scheme encryption
  export Instance QuotaBytes
  # shellcheck disable=SC2016
  unshare --net bash -c 'rescue "$0"' "$folder" && renew "$folder" && replace "$folder" && announce refound
}

[ -e "$Settings" ] || refuse 'is not a member'
Instance='' Address='' DataDir='' Members='' Encryption='' Owner='' Join='' QuotaBytes='' CompactionMode='' Retention=''
# shellcheck source=/dev/null
. "$Settings"
cluster=$(lookup "$Path/cluster") || refuse "cannot read $Path/cluster"
! speaks 127.0.0.1 "$cluster" || { say 'has a quorum: there is nothing to recover'; exit 0; }
for peer in $Members $(members 127.0.0.1 | awk '{ print $4 }'); do
  [ "$peer" = "$Address" ] || ! speaks "$peer" "$cluster" || refuse "$peer reads through a quorum: this member has to be replaced, not the cluster"
done
has_data || refuse "has no data in $DataDir"
stored=$(cat "$DataDir/holdfast" 2>/dev/null)
[ -z "$stored" ] || [ "$stored" = "$cluster" ] || refuse "has data of cluster $stored, and its group's is $cluster"
needs_tool
unsupervise || refuse 'cannot stop etcd'
recover >>/var/log/holdfast.log 2>&1
code=$?
supervise
if [ "$code" != 0 ] || ! retry 60 speaks 127.0.0.1 "$(cat "$DataDir/holdfast")"; then
  say 'could not create a new cluster'
  exit 1
fi
warn_of_revision
say "created a new cluster, $(cat "$DataDir/holdfast"), from this member alone"
