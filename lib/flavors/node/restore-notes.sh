# needs: node.sh
# The state of a restore or recovery, for health checks.

# A running command holds this lock. If the cluster is down until the command ends, the file has its latest end in Unix seconds.
RestoreLock=/run/holdfast-restore.lock
# This file has the size in MiB and the mount point of the file system that the last command has filled.
NoRoom=/run/holdfast-restore.full

is_restoring() { [ -s "$RestoreLock" ] && ! flock -sn "$RestoreLock" true; }

# report_restore: prints `holdfast: restoring <seconds left>` and `holdfast: disk too-small <mount point>` on standard error. The second note
# ends when the file system has grown, with the next attempt, or after a day.
report_restore() {
  local size mount
  ! is_restoring || say "restoring $(($(cat "$RestoreLock") - EPOCHSECONDS))"
  [ -e "$NoRoom" ] && [ -n "$(find "$NoRoom" -mmin -1440)" ] && read -r size mount <"$NoRoom" || return 0
  [ "$(df -m --output=size "$mount" | sed 1d | tr -dc 0-9)" != "$size" ] || say "disk too-small $mount"
}
