# Copies a volume's file as of one moment: its file system is frozen meanwhile, if an instance has mounted it.
# Arguments: the file, the copy, the loop device, process 1 of the instance.
set -e
file=$1 copy=$2 device=$3 pid=$4
if [ -n "$device" ] && [ -n "$pid" ]; then
  number=$(mountpoint -x "$device")
  folder=/proc/$pid/root$(awk -v number="$number" '$3 == number { print $5; exit }' "/proc/$pid/mountinfo")
  # The descriptor still reaches the file system if the instance ends during the copy.
  exec 9<"$folder"
  if [ "$(stat -Lc %d /dev/fd/9)" = "$(stat -Lc %r "$device")" ]; then
    fsfreeze -f /dev/fd/9
    trap 'fsfreeze -u /dev/fd/9' EXIT
  fi
fi
cp --sparse=always "$file" "$copy.new"
mv "$copy.new" "$copy"
