# needs: node.sh
# Functions for members whose data may be on a volume that belongs to their logical ID, and so outlives the instance.

# has_disk FOLDER: sets `Kept` to the mount point of the folder's volume, if it has one. Fails while that volume is not mounted,
# so that nothing writes to the root disk instead.
has_disk() {
  local path
  Kept=''
  while read -r path; do
    case $1/ in "$path"/*) Kept=$path ;; esac
  done 2>/dev/null </var/lib/holdfast/mounts
  [ -z "$Kept" ] || mountpoint -q "$Kept"
}

# set_aside FOLDER...: renames obsolete data to FOLDER.old-<time>. The data is never deleted.
set_aside() {
  local one to
  for one; do
    [ -e "$one" ] || continue
    to=$one.old-$(date -u +%Y%m%dT%H%M%SZ)
    mv "$one" "$to" || return
    say "has moved old data to $to"
  done
}
