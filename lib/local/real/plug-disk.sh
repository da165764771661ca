# plug-disk.sh ROOT NAME SERIAL DEVICE: exposes a block device of the host to an instance, under this name and serial number.
set -euo pipefail
root=$1 name=$2 serial=$3 device=$4
[ ! -b "$root/dev/$name" ] || exit 0
cp -a "$device" "$root/dev/$name"
echo "$name $serial" >>"$root/run/holdfast/disks"
