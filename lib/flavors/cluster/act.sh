# needs: ../node/node.sh ../node/lookup.sh halt.sh load-member.sh state.sh
# Admits or releases this member, or runs one of the user's commands on it. Exit 65: the member has to stay. Exit 66: another member has to
# run the command.

# run_command: runs the user's command, and returns this script's exit code.
run_command() {
  local code
  run_text "$Timeout" "$Text"
  code=$?
  case $code in
    0) return ;;
    65)
      say "$Action refused with exit code 65"
      return 65
      ;;
    124 | 137) say "$Action timed out; its limit is $Timeout s" ;;
    *) say "$Action exited with $code; see /var/log/holdfast.log on $Address" ;;
  esac
  return 1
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

# put_back NAME VALUE: returns a parameter to its value before the recovery.
put_back() {
  if [ -n "$2" ]; then retry 30 put_parameter "$1" "$2" String; else delete_parameter "$1"; fi
}

# halt_survivor: stops the server after a failed Recover, which may have made it a leader. The last line of Recover carries the user's Stop.
halt_survivor() { halt_server "$(base64 -d <<<"$Text" | sed -n 's/^#holdfast-stop //p')"; }

# recover: a new ID makes the data of all other members stale, so they join as new ones. No member is admitted before Recover has ended.
# The ID is published first, because the server accepts writes as soon as Recover has changed it. A failure puts the old ID back.
recover() {
  local id named seat why code others=''
  # With one leader, the control plane can count a quorum as lost that Members still shows.
  [[ $Subjects == *overrule ]] || others=$(others_in_quorum) || exit
  if [ -n "$others" ]; then
    say "Recover was not run: Members shows a quorum that includes $others"
    exit 65
  fi
  trap 'rm -f "$Stage"' EXIT
  stage 'booting is running Recover'
  { named=$(lookup "$Path/cluster") || [ $? = 3 ]; } && { seat=$(lookup "$(seat_of "$Address")") || [ $? = 3 ]; } ||
    { say "cannot read the parameters under $Path"; exit 1; }
  id=r$(date +%s)-$RANDOM
  if put_parameter "$Path/cluster" "$id" String && put_parameter "$(seat_of "$Address")" "$id:survivor" String; then
    [ ! -e "$Halted" ] || { xargs -r systemctl enable -q --now <"$Halted" 9>&-; rm "$Halted"; }
    why=$(run_command 2>&1)
    code=$?
    if [ "$code" = 1 ]; then
      if halt_survivor; then why+="; its server is stopped. If Recover has changed nothing, start it again to return its vote$(xargs -r echo ': systemctl enable --now' <"$Halted")"; else why+='; stop its server, which may accept writes'; fi
    fi
  else
    code=1 why="Recover was not run: cannot write the parameters under $Path"
  fi
  if [ "$code" != 0 ]; then
    [ "$(lookup "$Path/cluster")" = "$named" ] || { put_back "$(seat_of "$Address")" "$seat"; put_back "$Path/cluster" "$named"; }
    say "${why#holdfast: }"
    exit "$code"
  fi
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
    run_command || exit
    mark_data left
    ;;
  Stop) run_command ;;
  Remove)
    for address in $Subjects; do must_put "$(seat_of "$address")" "$Cluster:removed"; done
    run_command
    ;;
  Recover) recover ;;
esac
