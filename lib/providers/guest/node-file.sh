# needs: nothing
# The guest's /etc/holdfast/node.sh, after the two functions that agent.sh writes first. It replaces EC2's metadata service and the
# endpoint of Parameter Store. Flavors copy functions into programs of their own, so these read no global variable.

metadata_token() { echo none; }

metadata() {
  case $1 in
    instance-id) holdfast_member ;;
    local-ipv4) holdfast_address ;;
    placement/availability-zone | placement/region | mac) echo local ;;
    network/interfaces/macs/*/vpc-ipv4-cidr-blocks) holdfast_address | sed 's|[0-9]*$|0/24|' ;;
    *) return 22 ;;
  esac
}

# ssm_once OPERATION JSON: hands the call to agent.sh. Only short lines go through the pipes, because only those are written atomically.
ssm_once() (
  calls=/run/holdfast-agent/calls
  [ -p "$calls" ] || { echo 'holdfast: the local cloud is not connected' >&2; exit 1; }
  call=$(mktemp -d "${calls%/*}/call.XXXXXXXX") || exit
  trap 'rm -rf "$call"' EXIT
  printf %s "$2" >"$call/request" && mkfifo "$call/status" && exec 3<>"$call/status" || exit
  # Avoid `1<>`, which `declare -f` prints without its 1.
  echo "${call##*.} $1" 4<>"$calls" >&4
  read -r -t 30 status <&3 || exit 1
  cat "$call/answer"
  [ "$status" = 200 ]
)
