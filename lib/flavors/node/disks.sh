# Mounts the volumes that follow this instance's place, before anything else runs. Settings: Disks, a word for each: the
# volume, the letter of its device name, where it is mounted, and `new` when it may be formatted.
State=/var/lib/holdfast

# No data, no service: the machine goes off, and whoever takes its place has the same disks.
give_up() {
  say "$*"
  sync
  shutdown -h now
  exit 1
}

# device_of VOLUME LETTER: the disk with that serial number, which is the volume's id without its hyphen. Names and links say
# nothing: they come in any order, and may be stale. Machines without NVMe have no serial numbers, and keep the letter.
device_of() {
  local name serial nvme=''
  while read -r name serial; do
    case $name in nvme*) nvme=1 ;; esac
    [ "$serial" != "${1/-/}" ] || { echo "/dev/$name"; return; }
  done < <(lsblk -dnro NAME,SERIAL)
  [ -z "$nvme" ] && [ -b "/dev/xvd$2" ] && echo "/dev/xvd$2"
}

# Only a disk that could be read can be blank.
is_blank() { cmp -s -n 1048576 "$1" /dev/zero; }

mount_disk() {
  local volume=$1 letter=$2 path=$3 state=$4 disk kind id
  disk=$(device_of "$volume" "$letter") || say "waits for $volume"
  until [ -n "$disk" ]; do
    sleep 1
    disk=$(device_of "$volume" "$letter")
  done
  if is_blank "$disk"; then
    [ "$state" = new ] || give_up "$volume reads as zeros, and is no new volume: nothing was written to it"
    say "formats $volume"
    mkfs.ext4 -q "$disk" || give_up "$volume cannot be formatted"
  fi
  kind=$(blkid -p -s TYPE -o value "$disk") || give_up "$volume has no file system that can be read: nothing was written to it"
  case $kind in
    ext?)
      fsck -p "$disk"
      [ "$?" -lt 4 ] || give_up "the file system of $volume needs a person to repair it"
      ;;
  esac
  # Where a disk is missing after a reboot, nobody may write into the folder below.
  mkdir -p "$path" && chattr +i "$path" 2>/dev/null
  mount "$disk" "$path" || give_up "$volume cannot be mounted at $path"
  id=$(blkid -p -s UUID -o value "$disk")
  sed -i "\\| $path |d" /etc/fstab
  echo "UUID=$id $path $kind defaults,nofail,x-systemd.before=basic.target,x-systemd.device-timeout=90s 0 2" >>/etc/fstab
  echo "$path" >>"$State/mounts"
}

mkdir -p "$State"
: >"$State/mounts"
# By default user data runs at the first boot only (EC2 User Guide, user data of Linux instances). A machine that is stopped or
# rebooted before it has its disks would come up without them, and look healthy.
: >"$State/unmounted"
if [ -d /run/systemd/system ]; then
  printf '[Unit]\nConditionPathExists=%s\n[Service]\nType=oneshot\nExecStart=/bin/sh -c "%s"\nStandardOutput=journal+console\n[Install]\nWantedBy=multi-user.target\n' \
    "$State/unmounted" 'echo holdfast: the first boot did not mount the volumes; shutdown -h now' >/etc/systemd/system/holdfast-unmounted.service
  systemctl enable holdfast-unmounted.service
fi
for one in $Disks; do
  IFS=: read -r volume letter path state <<<"$one"
  mount_disk "$volume" "$letter" "$path" "$state"
done
rm "$State/unmounted"
sync

# A volume grows in use; its file system follows.
cat >"$State/grow" <<'GROW'
#!/bin/bash
while read -r path; do
  read -r disk kind < <(findmnt -nro SOURCE,FSTYPE "$path")
  case $kind in
    ext?) resize2fs "$disk" ;;
    xfs) xfs_growfs "$path" ;;
  esac
done </var/lib/holdfast/mounts
GROW
chmod 755 "$State/grow"
"$State/grow" >/dev/null 2>&1
if [ -d /run/systemd/system ]; then
  printf '[Service]\nType=oneshot\nExecStart=%s\nStandardOutput=null\nStandardError=null\n' "$State/grow" >/etc/systemd/system/holdfast-grow.service
  printf '[Timer]\nOnActiveSec=1min\nOnUnitActiveSec=1min\n[Install]\nWantedBy=timers.target\n' >/etc/systemd/system/holdfast-grow.timer
  systemctl daemon-reload
  systemctl enable --now holdfast-grow.timer
fi
true
