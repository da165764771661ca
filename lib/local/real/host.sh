# host.sh NETWORK…: sets up the host of all instances, as process 1 of its own namespaces. It exits with all its processes when
# standard input closes, which happens however its parent exits.
set -euo pipefail
mount -t tmpfs tmpfs /run
ip link set lo up
# The bridge needs a fixed MAC address. Otherwise it borrows an instance's, which is stale in the others' ARP caches once that one
# terminates.
ip link add lan address 02:00:00:00:00:01 type bridge
ip addr add 169.254.169.254/32 dev lan
ip link set lan up
for network; do ip route replace "$network" dev lan src 169.254.169.254; done
# Print the process id as the host's /proc shows it.
read -r pid _ </proc/self/stat
echo "$pid"
exec tini -- cat >/dev/null
