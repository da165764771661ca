# needs: ../node/node.sh ../node/refound.sh alone.sh member.sh supervise.sh
# Creates an ensemble of this server alone, from its data. The new configuration is newer than any that the lost servers may have
# had in this epoch: a server that comes back follows it.
is_member || { say 'not set up as a member of this ensemble'; exit 66; }
know_self || exit 1
refuse_second
if ! alone; then
  if serves 127.0.0.1; then say 'the ensemble is healthy: there is nothing to recover'; exit 0; fi
  epoch=$(cat "$data/version-2/acceptedEpoch") || exit 1
  note_wait
  stop_server
  start_alone "$epoch"
fi
tell_all
say "runs alone as server $id"
