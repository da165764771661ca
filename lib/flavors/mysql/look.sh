# needs: ../node/node.sh ../node/certificates.sh ../node/data-folder.sh ../node/lookup.sh ../node/restore-notes.sh ../node/server-error.sh galera.sh
# Prints this member's view of its cluster:
#   cluster <uuid>
#   status <Primary|non-Primary|Disconnected>
#   state <Synced|Donor/Desynced|Joining...|Joined|...>
#   ready <ON|OFF>
#   member <uuid or -> <address>, one line each
#   end <number of lines before>
# Exit 66: the server does not answer; the output is `cluster none` if no cluster is founded yet. Exit 67: the member has data, and
# finds no healthy member.
# On standard error:
#   holdfast: data <voter|none> [seqno=<last write>]   outside a primary component
#   holdfast: stalled                                  the server was Synced, copies no data, and now hangs
#   holdfast: silent <address>                         that member has reported itself stalled, and does not answer from here

# A pass waits ten seconds for this script.
SqlSeconds=5

# may_be_complete: data without a UUID can have the last writes, unless it is half a copy (return.sh). A full disk hides its position.
may_be_complete() { has_uuid || { is_on_full_disk && ! grep -qs . "$Belongs.start"; }; }

tell_ends
report_disk "$Data"
report_restore
values=$(sql "SHOW GLOBAL STATUS WHERE Variable_name LIKE 'wsrep_%'") || {
  code=$?
  if grep -qs ' up to write ' "$Waits" || { may_be_complete && ! grep -qsE 'is incomplete|before a recovery' "$Waits"; }; then
    say "data voter$(sed -n 's/.* up to write \([0-9]*\),.*/ seqno=\1/p' "$Waits" 2>/dev/null)"
  else
    say 'data none'
  fi
  if [ "$code" = 124 ] && pgrep -x mariadbd | grep -qsxFf "$WasSynced" && ! pgrep -f 'wsrep_sst_.* --rol[e]' >/dev/null; then
    briefly 2 put_parameter "$Path/ids/stalled" "$(date +%s) $(sed -n 's/^wsrep_node_address = //p' "$Config")" String
    ! grep -qs '^State:.D' "/proc/$(head -n 1 "$WasSynced")"/task/*/status || say "disk stalled $(findmnt -nro TARGET -T "$Data")"
    say stalled
    say "mariadbd runs, but does not answer within $SqlSeconds s"
    exit 66
  fi
  [ ! -s "$Waits" ] || { say "$(cat "$Waits")"; exit 67; }
  # A server that waits for a primary component does not answer. After all members reboot, a node without `$Waits` shows no other sign.
  if has_uuid; then
    Peers=$(sed -n 's|^wsrep_cluster_address = gcomm://||p' "$Config" 2>/dev/null) Address=$(sed -n 's/^wsrep_node_address = //p' "$Config" 2>/dev/null)
    [ -z "$Peers" ] || others_answer || { say 'has data, and no member is healthy'; exit 67; }
  fi
  lookup "$Path/cluster" >/dev/null
  [ $? != 3 ] || echo 'cluster none'
  error=$(server_error mariadb /var/log/holdfast-mariadb.log '\[ERROR\] (?!Aborting|.* got signal 6|Plugin .InnoDB|Unknown/unsupported|InnoDB: Plugin init)\K.*')
  if pgrep -x mariadbd >/dev/null; then say "mariadbd runs, but does not answer yet$error"; else say "$(lack || echo "mariadbd is not running$error")"; fi
  exit 66
}
# A member that joined while this one copied its data stays missing from wsrep_incoming_addresses (seen with Galera 26.4.23). The
# table lists all members.
if awk -F '\t' '{ value[$1] = $2 } END { exit value["wsrep_local_state_comment"] != "Synced" || split(value["wsrep_incoming_addresses"], all, ",") == value["wsrep_cluster_size"] }' <<<"$values"; then
  values+=$'\n'$(sql "SELECT 'wsrep_incoming_addresses', GROUP_CONCAT(node_incoming_address) FROM mysql.wsrep_cluster_members HAVING COUNT(*) > 0")
fi
lines=$(awk -F '\t' '
  { value[$1] = $2 }
  END {
    if (value["wsrep_cluster_status"] == "") exit 1
    print "cluster " value["wsrep_cluster_state_uuid"]
    print "status " value["wsrep_cluster_status"]
    print "state " value["wsrep_local_state_comment"]
    print "ready " value["wsrep_ready"]
    count = split(value["wsrep_incoming_addresses"], members, ",")
    for (i = 1; i <= count; i++) if (sub(/:[0-9]+$/, "", members[i]) && members[i] ~ /^[0-9.]+$/) print "member - " members[i]
  }' <<<"$values") || {
  say "mariadbd runs without Galera"
  exit 66
}
if [[ $lines == *'state Synced'* ]]; then pgrep -x mariadbd; fi 2>/dev/null >"$WasSynced"
if [[ $lines == *'status Primary'* ]]; then
  # A member is contacted only at its own request: it logs each contact as a failed login.
  if [[ $(briefly 2 lookup "$Path/ids/stalled") =~ ^([1-9][0-9]{9})\ ([0-9.]+)$ ]] && ((BASH_REMATCH[1] > $(date +%s) - 300)); then
    peer=${BASH_REMATCH[2]}
    ! grep -qxF "member - $peer" <<<"$lines" || responds "$peer" || say "silent $peer"
  fi
else
  say "data voter$(sed -n 's/^wsrep_last_committed\t\([0-9]\{1,15\}\)$/ seqno=\1/p' <<<"$values")"
fi
printf '%s\nend %s\n' "$lines" "$(grep -c . <<<"$lines")"
