# needs: ../node/node.sh member.sh
# Functions that remove the server at ADDRESS from the configuration, through the server at THROUGH.
refuse() { say "$*"; exit 65; }

# read_list ADDRESS THROUGH: sets `list` to the servers, and `leaving` to the id of ADDRESS if it is listed.
read_list() {
  list=$(servers "$2")
  [ -n "$list" ] || refuse 'is not serving requests, so its quorum is unknown'
  leaving=$(awk -v address="$1" '$2 == address { print $1 }' <<<"$list")
}

# keep_out INSTANCE ADDRESS THROUGH: stops a server from joining, since it would count as a voter after its termination. The wait
# covers a join that has already begun.
keep_out() {
  retry 30 put_parameter "$Path/ids/$1" leaving String || { say "cannot tell $1 not to join"; exit 1; }
  sleep 21
  read_list "$2" "$3"
}

# take_out ADDRESS THROUGH LEAST: removes the server that `read_list` found, if a majority of the remaining voters is healthy, and
# no fewer than LEAST.
take_out() {
  local voters voter serving=0 majority
  [ -n "$leaving" ] || { say "$1 is not in the configuration"; return 0; }
  voters=$(awk -v address="$1" '$2 != address && $3 == "participant" { print $2 }' <<<"$list")
  for voter in $voters; do
    case $(mode "$voter") in leader | follower) serving=$((serving + 1)) ;; esac
  done
  majority=$(($(grep -c . <<<"$voters") / 2 + 1))
  [ "$majority" -ge "$3" ] || majority=$3
  [ "$serving" -ge "$majority" ] || refuse "without $1 $serving servers would be healthy, fewer than the majority of $majority"
  retry 90 removed "$2" "$leaving" || { say "cannot remove server $leaving ($1) from the configuration"; return 1; }
  say "removed server $leaving ($1) from the configuration"
}
