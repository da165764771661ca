# needs: nothing
# Prints whether this instance has written to the volumes of its logical ID:
#   volumes <written|unwritten|unknown>
#   end 1
# A write is a file or folder whose content was modified since the instance's first boot. A new owner or mode is none, and neither
# is anything in `lost+found`, where `disks.sh` saves files of the root disk.
folder=$(readlink -e /var/lib/cloud/instance) || folder=''

# report VERDICT: prints the answer, and ends. `written` is remembered, so that a migration's disk is searched only once.
report() {
  [ "$1" != written ] || : 2>/dev/null >"$folder/holdfast-written"
  printf 'volumes %s\nend 1\n' "$1"
  exit 0
}

# first_boot: prints the time of the first boot. cloud-init creates the instance's folder before any user data runs, and a reboot
# keeps it. Process 1 is older, unless the instance has rebooted.
first_boot() {
  local born booted
  born=$(stat -c %W "$folder") && ((born > 0)) || born=$(find "$folder" -printf '%Ts\n' | sort -n | head -n 1)
  booted=$(($(date +%s) - $(ps -o etimes= -p 1 2>/dev/null || echo 0)))
  echo $((born < booted ? born : booted))
}

# search PATH...: prints the first file that was modified since the first boot. A time in the future comes from an archive or a wrong
# clock, and would count at every boot. The search stays on each volume.
search() {
  local path
  for path; do
    timeout -s KILL 21 find -H "$path" -xdev -path "$path/lost+found" -prune -o \
      -newermt "@$since" ! -newermt "@$(($(date +%s) + 60))" -print -quit || echo incomplete
  done
}

[ -n "$folder" ] && mapfile -t paths </var/lib/holdfast/mounts || report unknown
[ ! -e "$folder/holdfast-written" ] || report written
since=$(first_boot)
mounted=()
for path in "${paths[@]}"; do
  if grep -qF " $path " /proc/self/mounts; then
    mounted+=("$path")
  elif grep -qF " $path " /etc/fstab; then
    # The volume has been mounted, and its files cannot be seen now.
    report unknown
  fi
done
# A search of over 20 seconds counts as a write. A process that waits for a hung disk cannot be killed, so it is left behind.
read -r -t 20 _ < <(
  exec 2>/dev/null </dev/null
  search "${mounted[@]}"
)
(($? == 1)) && report unwritten
report written
