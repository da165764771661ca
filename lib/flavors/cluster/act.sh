# needs: ../node/node.sh load-member.sh state.sh
# Admits or releases this member, or runs one of the user's commands on it. Exit 65: the member has to stay. Exit 66: another member has to
# run the command.

# The user's commands may call this.
# shellcheck disable=SC2317
holdfast_members() { bash -c "$HOLDFAST_MEMBERS_COMMAND"; }

# run_command: runs the user's command. Its output may hold secrets, so it stays in the node's log.
run_command() {
  local code
  export -f holdfast_members
  HOLDFAST_MEMBERS_COMMAND=$(base64 -d <<<"$Members") MEMBERS=$Names \
    timeout -k 1 "$Timeout" bash -c "$(base64 -d <<<"$Text")" </dev/null >>/var/log/holdfast.log 2>&1 9>&-
  code=$?
  case $code in
    0) return ;;
    65)
      say "$Action refused with exit code 65"
      exit 65
      ;;
    124 | 137) say "$Action timed out; its limit is $Timeout s" ;;
    *) say "$Action exited with $code; see /var/log/holdfast.log on $Address" ;;
  esac
  exit 1
}

must_put() {
  put_parameter "$1" "$2" String && return
  say "cannot write parameter $1"
  exit 1
}

# others_in_quorum: prints the other members' addresses if Members shows a quorum, which may have returned since the request.
others_in_quorum() {
  local work list
  work=$(mktemp -p /run) || return
  timeout -k 1 7 bash -c "$(base64 -d <<<"$Members")" </dev/null >"$work" 2>/dev/null 9>&- && list=$(tr -d '[:space:]\000' <"$work")
  rm -f "$work"
  [[ $list != *'"Quorum":true'* ]] || grep -o '"Address":"[0-9.]*' <<<"$list" | cut -d '"' -f 4 | grep -vxF "$Address" | paste -sd ' '
}

# recover: a new ID makes the data of all other members stale, so they join as new ones. No member is admitted before that.
recover() {
  local id others=''
  # With one leader, the control plane can count a quorum as lost that Members still shows.
  [[ $Subjects == *overrule ]] || others=$(others_in_quorum) || exit
  if [ -n "$others" ]; then
    say "Recover was not run: Members shows a quorum that includes $others"
    exit 65
  fi
  trap 'rm -f "$Stage"' EXIT
  stage 'booting is running Recover'
  run_command
  id=r$(date +%s)-$RANDOM
  must_put "$Path/cluster" "$id"
  must_put "$(seat_of "$Address")" "$id:survivor"
  mark_data "$id:survivor" || exit
  echo "Origin=returned Release='' Cluster=$id Abandoned='$Subjects'" | cat "$Started" - | write_durably "$Started"
}

release() { echo "$1" >"$Released.$$" && mv "$Released.$$" "$Released"; }

has_run_init() { [ ! -e "$Stage" ] || grep -qs ^failed "$Stage"; }

# start_survivor: lets a waiting member run Init with its old data. The cluster keeps its ID until Recover has succeeded.
start_survivor() {
  release chosen || exit
  retry "$Timeout" has_run_init
  rm -f "$Released"
  if ! load_member; then
    say "Recover was not run, because Init has not succeeded: $(cat "$Stage")"
    exit 1
  fi
  # A destroy has deleted this parameter.
  create_parameter "$Path/first" "$Instance"
}

if [ "$Action" = Admit ]; then
  if [ -z "$Subjects" ]; then
    : >"$Admitted"
  elif [ ! -e "$Released" ]; then
    release "$Subjects"
  fi
  exit
fi
if [ "$Action" = Recover ] && grep -qsxE '(held|waiting) old' "$Stage"; then start_survivor; fi
if ! load_member; then
  case $Action in Leave | Stop) exit 0 ;; esac
  say 'has not started, and has no data of the cluster'
  exit 66
fi
# A command may be delivered twice.
exec 9>"/run/holdfast-cluster.$Action"
flock -w "$Timeout" 9 || exit 1
case $Action in
  Leave)
    run_command
    mark_data left
    ;;
  Stop) run_command ;;
  Remove)
    for address in $Subjects; do must_put "$(seat_of "$address")" "$Cluster:removed"; done
    run_command
    ;;
  Recover) recover ;;
esac
