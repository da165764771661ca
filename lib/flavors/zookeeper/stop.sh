# needs: ../node/node.sh member.sh supervise.sh
# Stops the local server. It stays in the configuration, and a replacement instance gets its volume. Refuses unless the other
# healthy voters are a majority of all voters, and at least Least. A Least of 0 skips the check.
refuse() { say "$*"; exit 65; }
is_member || { say 'not set up as a member of this ensemble'; exit 0; }
id=$(cat "$Home/myid")
if [ "$Least" != 0 ] && [ ! -e "$Home/stopped" ]; then
  list=$(servers 127.0.0.1)
  # An unhealthy server can be stopped if the others are healthy, so their list is used.
  for address in $(fields <"$(own_file)" | cut -d ' ' -f 2); do [ -n "$list" ] || list=$(servers "$address"); done
  [ -n "$list" ] || refuse 'no server is healthy, so the quorum is unknown'
  listed=$(grep -c ' participant$' <<<"$list")
  serving=0
  while read -r other address role; do
    if [ "$other" = "$id" ] || [ "$role" != participant ]; then continue; fi
    case $(mode "$address") in leader | follower) serving=$((serving + 1)) ;; esac
  done <<<"$list"
  least=$((listed / 2 + 1))
  [ "$least" -ge "$Least" ] || least=$Least
  [ "$serving" -ge "$least" ] || refuse "without it $serving of $listed servers would be healthy, fewer than $least"
fi
stop_server
sync
say "stopped server $id"
