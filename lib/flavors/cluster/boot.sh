# needs: ../node/node.sh ../node/kept.sh ../node/lookup.sh state.sh
# Runs the user's Init once this member may start: it has returned with its data, its address takes part in the founding, or the
# control plane has admitted it. Settings: Path, Peers, DataDir, SecretsKey, and the file `Init`.
exec >>/var/log/holdfast.log 2>&1
needs_curl
# `metadata` retries for eight minutes. An instance without that service has no credentials either, and needs a replacement.
Instance=$(metadata instance-id) || exit
Address=$(metadata local-ipv4) || exit

run_init() {
  export_variables
  export HOLDFAST_STALE=0
  [ "$Origin $Release" != 'returned stale' ] || HOLDFAST_STALE=1
  local name=${Path#/holdfast/}
  HOLDFAST_STACK_TAG=${name%/*} HOLDFAST_GROUP=${name##*/} HOLDFAST_SECRETS_KEY_ARN=${SecretsKey-} HOLDFAST_FOUNDS=$1 HOLDFAST_RESTORED=${2:-0} "$Init" </dev/null
}

# Data of a member that was interrupted while founding belongs to no cluster yet.
may_found() { [ -z "$Mark" ] || [ "$Mark" = founding ]; }

# name_cluster: writes `cluster`, if this member may. A destroyed group keeps its volumes, but not its parameters.
name_cluster() {
  if [[ $Mark == *:* ]]; then
    create_parameter "$Path/first" "$Instance"
    create_parameter "$Path/cluster" "${Mark%:*}"
  elif may_found; then
    create_parameter "$Path/first" "$Instance" || [ "$(lookup "$Path/first")" = "$Instance" ] || return
    create_parameter "$Path/cluster" "$Instance,${Peers// /,}"
  fi
}

# cannot_read: an admission expires, because the quorum may be lost by the time that the parameters can be read.
cannot_read() {
  rm -f "$Admitted" "$Released"
  stage "booting cannot use the parameters under $Path: its instance profile needs the cluster role \"member\""
  return 1
}

# is_held: the setting `Stale` says that another member's volume had newer data at the launch.
is_held() {
  [ -n "${Stale:-}" ] && [ -z "$Release" ] || return
  stage "held$Old" || :
}

has_command() { [ -e "$Admitted" ] || [ "$Release" != "$(cat "$Released" 2>/dev/null)" ]; }

# may_start: sets `Cluster` and `Origin`.
may_start() {
  local named seat
  Release=$(cat "$Released" 2>/dev/null)
  if [ "$Release" = chosen ]; then
    Origin=returned
    return
  fi
  named=$(lookup "$Path/cluster") || { [ "$?" = 3 ] && { ! is_held || return; name_cluster; named=$(lookup "$Path/cluster"); }; }
  case $?:$Mark in
    0:*) ;;
    3:left) stage "waiting$Old"; return 1 ;;
    3:*) stage 'booting waits for the cluster to be founded'; return 1 ;;
    *) cannot_read; return ;;
  esac
  Cluster=${named%%,*}
  seat=$(lookup "$(seat_of "$Address")") || [ "$?" = 3 ] || cannot_read || return
  if [[ $Mark == "$Cluster":* && ${seat:-$Mark} == "$Mark" ]]; then
    ! is_held || return
    Origin=returned
    return
  elif [ -e "$Admitted" ]; then
    Origin=admitted
  elif may_found && [[ $named, == *,"$Address",* && ($seat != "$Cluster":* || $seat == *:"$Instance") ]]; then
    Origin=founding
  else
    stage "waiting$Old"
    return 1
  fi
  put_parameter "$(seat_of "$Address")" "$Cluster:$Instance" String || cannot_read
}

# DataDir may be a mount point, so old data moves into a folder inside it.
clear_data() {
  local to
  [ -n "$Mark" ] || return 0
  to=$DataDir/.holdfast-old-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -m 700 "$to" && find "$DataDir" -mindepth 1 -maxdepth 1 ! -name '.holdfast*' ! -name lost+found -exec mv -t "$to" {} + || return
  say "has moved old data to $to"
}

fail() {
  stage "failed $*"
  exit 1
}

# A machine without cloud-init runs this script at every boot. An image of a member has the state of another instance.
if grep -qsx "Instance='$Instance'" "$Started"; then
  run_init 0
  exit
fi
rm -f "$Started" "$Admitted" "$Released"
has_disk "$DataDir" && mkdir -p "$DataDir" || fail "cannot use $DataDir"
Mark=''
[ -z "$Kept" ] || [ ! -e "$DataDir/.holdfast" ] || Mark=$(cat "$DataDir/.holdfast") || fail "cannot read $DataDir/.holdfast"

# A recovery can use the data of any member that has started.
[[ $Mark == left || $Mark == *:* ]] && Old=' old' || Old=''
SECONDS=0
until may_start; do
  sleep 1
  retry "$((SECONDS < 10 ? 1 : 9))" has_command
done
# The wait has used up some of the time that a new instance has to become healthy. Extend the grace by up to ten minutes.
GraceUntil=$(($(date +%s) + (SECONDS < 600 ? SECONDS : 600)))
stage "starting $GraceUntil"
founds=0 restored=0
[ "$Origin $Cluster" != "founding $Instance" ] || founds=1
if [ "$Origin" != returned ]; then
  mark_data "$Origin" && clear_data || fail "cannot write to $DataDir"
  Mark=$Cluster:$Instance
elif [[ $Mark == *:restored ]]; then
  founds=1 restored=1 Mark=$Cluster:founder
fi
run_init "$founds" "$restored" || fail "Init exited with $?; see /var/log/holdfast.log"
[ "$Origin $restored" = "returned 0" ] || mark_data "$Mark" || fail "cannot write to $DataDir"
for name in Instance Address DataDir Kept Origin Cluster GraceUntil Release; do echo "$name='${!name}'"; done | write_durably "$Started"
rm -f "$Stage"
