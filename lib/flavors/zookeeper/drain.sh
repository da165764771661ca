# needs: ../node/node.sh member.sh remove.sh
# Removes the server at Address from the configuration; runs on another member. The healthy servers that remain must be a majority
# of both the remaining voters and the declared Members, so a second server is not removed before the first is replaced.
if ! is_member; then
  known "$Path/cluster"
  [ $? != 3 ] || { say 'no ensemble was founded yet'; exit 0; }
  refuse 'not set up as a member of this ensemble'
fi
read_list "$Address" 127.0.0.1
[ -n "$leaving" ] || keep_out "$Instance" "$Address" 127.0.0.1
least=0
[ "$Members" -le 2 ] || least=$((Members / 2 + 1))
take_out "$Address" 127.0.0.1 "$least" || exit 1
