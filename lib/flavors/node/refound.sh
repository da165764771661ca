# needs: node.sh lookup.sh restore-notes.sh
# Shared by the documents that restore or recover a cluster.
refuse() { say "$*"; exit 65; }

# A server's start takes longer the more data it has. All waits end after 55 minutes, so that the script can start the server again
# before the SSM agent kills it at the end of the document's hour.
WaitsEnd=$((EPOCHSECONDS + 3300))
LoggedBytes=$(stat -c %s /var/log/holdfast.log 2>/dev/null)

# take_lock FLOCK-OPTION...: takes the lock on file descriptor 8. A process that outlives the script must not inherit it.
take_lock() { exec 8>>"$RestoreLock" && flock "$@" 8 && : >"$RestoreLock" && rm -f "$NoRoom"; }

# refuse_second: a repeated recovery must not wait for the first, because it would find the server starting and recover again. A health
# check holds the lock for an instant.
refuse_second() { take_lock -w 2 || refuse 'a recovery or restore is still running on it: wait for that'; }

# note_wait: makes `holdfast status` say to wait for this script.
note_wait() { echo "$WaitsEnd" >"$RestoreLock"; }

# seconds_left MINIMUM: prints the time to the end of the waits.
seconds_left() { echo $((WaitsEnd - EPOCHSECONDS > $1 ? WaitsEnd - EPOCHSECONDS : $1)); }

# in_time PROGRAM ARGUMENT...: runs a program until the end of the waits, in this script's process group.
in_time() { timeout --foreground -k 10 "$(seconds_left 1)" "$@"; }

# while_starting PID COMMAND...: repeats COMMAND until it succeeds. Fails when that process has exited, or at the end of the waits.
while_starting() { until "${@:2}"; do kill -0 "$1" 2>/dev/null && ((EPOCHSECONDS < WaitsEnd)) && sleep 1 || return; done; }

# publish_cluster ID: makes that cluster the group's, or sets `Why`. The last attempt is for AWS's error. A write may succeed although its
# answer is lost, so a failure is read back.
publish_cluster() {
  local named answer
  retry 30 put_parameter "$Path/cluster" "$1" String && return
  answer=$(ssm PutParameter "{\"Name\":\"$Path/cluster\",\"Value\":\"$1\",\"Type\":\"String\",\"Overwrite\":true}") && return
  answer=$(json_field __type <<<"$answer")
  Why="cannot write $Path/cluster: ${answer:-Parameter Store does not answer}"
  until named=$(lookup "$Path/cluster"); do [ $? = 1 ] && ((EPOCHSECONDS < WaitsEnd)) && sleep 1 || return; done
  [ "$named" = "$1" ]
}

# reason_for FOLDER WORDS: prints why a step has failed: for lack of space or time, or else WORDS. Call it before FOLDER is cleaned up. curl
# does not name a full disk, and other programs delete their partial files, so it checks both the disk and the log.
reason_for() {
  local size free mount
  read -r size free mount < <(df -m --output=size,avail,target "$1" 2>/dev/null | sed 1d)
  if [ -n "$mount" ] && { ((free < 64)) || tail -c "+$((LoggedBytes + 1))" /var/log/holdfast.log | grep -aqiE 'no space left on device|table .* is full'; }; then
    echo "$size $mount" >"$NoRoom"
    echo "it ran out of space on $mount: raise the VolumeSize of that disk, and try again"
  elif ((EPOCHSECONDS >= WaitsEnd)); then
    echo 'it ran out of time: use an instance type with more memory, or a faster volume'
  else
    echo "$2"
  fi
}

# use_folder FOLDER: creates an empty folder that is deleted at exit. Only root can read it, because it holds a backup.
use_folder() {
  folder=$1
  rm -rf "$folder"
  mkdir -m 700 "$folder" || refuse "$(reason_for "${folder%/*}" "cannot write to $folder")"
  trap 'rm -rf "$folder"' EXIT
}
