# needs: ../node/node.sh ../node/refound.sh alone.sh member.sh supervise.sh
# Creates an ensemble of this server alone, from its data. The new configuration is newer than any that the lost servers may have
# had in this epoch: a server that comes back follows it.
is_member || { say 'not set up as a member of this ensemble'; exit 66; }
know_self || exit 1
refuse_second
if ! alone; then
  if serves 127.0.0.1; then say 'the ensemble is healthy: there is nothing to recover'; exit 0; fi
  epoch=$(cat "$data/version-2/acceptedEpoch") || exit 1
  # After an unfinished recovery, the other servers are in the former configuration, unless they have joined this one since.
  # ZooKeeper writes these files without a final newline, which grep adds.
  old=.old
  [ -e "$Home/cluster.new" ] || old=''
  peers=$(sed -n 's/^dynamicConfigFile=//p' "$Home"/zoo.cfg{,"$old"} | uniq | xargs grep -h . | fields | cut -d ' ' -f 2 | grep -vxF "$address")
  note_wait
  stop_server
  try_alone "$epoch"
  # The others can regain their quorum during a long start, and may have taken writes. Holdfast then replaces this stopped server, and
  # its successor joins them.
  ! is_published || peers=''
  for peer in $peers; do
    [ "$(mode "$peer")" = leader ] || continue
    # With these files, a reboot or a successor could start this server alone, and the others would follow it and lose their writes.
    rm -f "$Home"/{cluster,zoo.cfg.dynamic}*
    flush
    refuse "$peer leads the ensemble again: this member has to be replaced, not the ensemble"
  done
fi
open_ensemble
say "runs alone as server $id"
