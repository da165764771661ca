# needs: ../node/node.sh ../node/certificates.sh ../node/data-folder.sh ../node/lookup.sh ../node/restore-notes.sh ../node/server-error.sh etcdctl.sh supervise.sh unfinished.sh
# Prints, line by line:
#   self <hex id>
#   health <true|false> [reason]     true: this member has just read through a quorum
#   member <hex id> <address> <voter|learner> <leader|follower|unstarted|unreachable>   one per listed member; a learner has no
#                                    list. unreachable: a voter fails a quorum read, or a learner does not answer
#   end <number of lines before this one>
# Exit 0 normally. Exit 67: this member sees no quorum; the output is as above, or empty. Exit 66: unknown, as this node is not (yet) in its
# group's cluster; the output is `unfounded` and `end 1` if that cluster does not exist yet.
# Each active alarm is a line `holdfast: alarm <name>` on standard error. So is, without a
# quorum, `holdfast: data <voter|learner|none> [index=<committed> revision=<n>]`.
DataDir=/var/lib/etcd Address=127.0.0.1
# shellcheck source=/dev/null
[ ! -e "$Settings" ] || . "$Settings"

# report_data ROLE: a recovery keeps the committed entries only (etcdserver, `restartAsStandaloneNode`), so their index is the position.
report_data() {
  say "data $1$(ctl 127.0.0.1 endpoint status -w fields 2>/dev/null | awk '/^"Revision"/ { r = $3 } /^"RaftIndex"/ { print " index=" $3, "revision=" r }')"
}

# memory_trouble: prints the reason if etcd has not served since it ran out of memory. It replays its log at each start, and so dies again.
memory_trouble() {
  ran_out_of_memory holdfast-etcd /var/log/holdfast-etcd.log 'holdfast: etcd exited with code 137|fatal error: .*out of memory' '^holdfast: is a voter' &&
    echo 'etcd was killed, probably out of memory: use an instance type with more memory'
}

tell_ends
report_disk "$DataDir"
report_restore
own=$(cat "$DataDir/holdfast" 2>/dev/null)
# A pass waits ten seconds for this script. While Parameter Store does not answer, a member's own mark stands in for it.
if [ -n "$own" ]; then founded=$(briefly 4 lookup "$Path/cluster"); else founded=$(lookup "$Path/cluster"); fi
code=$?
[ "$code" != 1 ] || founded=$own
if ! read -r cluster self leader learner alarms < <(status 127.0.0.1 with-alarms); then
  if ! is_restoring && find_unfinished "$founded"; then
    say 'data voter'
    say 'has not finished its new cluster: recover from this member'
    exit 67
  fi
  role=voter
  [ ! -e "$DataDir/holdfast-learner" ] || role=learner
  compgen -G "$DataDir/member/wal/*.wal" >/dev/null && [[ $code != 0 || $own == "$founded" ]] || role=none
  say "data $role"
  if [ -n "$own" ] && [ "$own" = "$founded" ] && has_port "$Address"; then
    say "$(memory_trouble || echo 'is running, but has no quorum')"
    exit 67
  fi
  [ "$code" != 3 ] || [ -n "$own" ] || printf 'unfounded\nend 1\n'
  step=$(lack || cat /run/holdfast-etcd.stage 2>/dev/null || echo 'has not started')
  [ "$step" != 'is a voter' ] || step='etcd does not answer'
  [[ $step != etcd* && $step != 'is joining'* ]] || step+=$(server_error holdfast-etcd /var/log/holdfast-etcd.log '( C \| |^panic: |"level":"(fatal|panic)".*?"msg":")\K.*')
  ! is_restoring || step='is restoring or recovering the cluster'
  say "$(memory_trouble || echo "$step")"
  exit 66
fi
[ "$code" = 0 ] || founded=${own:-'not founded yet'}
[ "$cluster" = "$founded" ] || { say 'data none'; say "is in cluster $cluster, and its group's is $founded"; exit 66; }
for alarm in $alarms; do say "alarm $alarm"; done
echo "self $self"
if [ "$learner" = true ]; then
  report_data learner
  printf 'health false a learner\nend 2\n'
  exit
fi
list=$(members 127.0.0.1)
voters=$(awk '$2 == "started" && $5 == "voter" { printf "%s,", $4 }' <<<"$list")
probed=$(health "${voters}127.0.0.1")
reads_here() { grep -q "//$1:237[89] is healthy" <<<"$probed"; }
is_up() { if [ "$1" = voter ]; then reads_here "$2"; else status "$2" >/dev/null; fi; }

lost=''
if reads_here 127.0.0.1; then
  echo 'health true'
else
  report_data voter
  why=$(sed -n 's#^https*://127.0.0.1:237[89] is unhealthy: \(failed to commit proposal: \)\{0,1\}##p' <<<"$probed")
  [ "$leader" != 0 ] || grep -q ' is healthy' <<<"$probed" || lost=yes why='no leader'
  echo "health false ${why:-no answer}"
fi
while read -r id state _ address role; do
  if [ "$state" = started ]; then
    if [ "$id" = "$leader" ]; then state=leader; else state=follower; fi
    is_up "$role" "$address" || state=unreachable
  fi
  echo "member $id $address $role $state"
done <<<"$list"
echo "end $(($(grep -c '' <<<"$list") + 2))"
[ -z "$lost" ] || { say 'has no leader, and no voter can read'; exit 67; }
