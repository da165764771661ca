# plug-in.sh NAME LINK ADDRESS/BITS NETWORK…: creates an instance's network: one link to the bridge, no default route.
set -euo pipefail
name=$1 link=$2 address=$3
shift 3
# Each boot starts with a new network stack. The hardware address follows the IP address, so no neighbour has a stale one.
ip link del "$link" 2>/dev/null || true
[ ! -e "/run/netns/$name" ] || ip netns del "$name"
IFS=./ read -r a b c d _ <<<"$address"
ip netns add "$name"
ip link add "$link" type veth peer name eth0 address "$(printf '06:00:%02x:%02x:%02x:%02x' "$a" "$b" "$c" "$d")" netns "$name"
ip link set "$link" master lan up
ip -n "$name" link set lo up
ip -n "$name" addr add "$address" dev eth0
ip -n "$name" link set eth0 up
ip -n "$name" route replace 169.254.169.254/32 dev eth0
for network; do
  ip route replace "$network" dev lan src 169.254.169.254
  ip -n "$name" route replace "$network" dev eth0
done
