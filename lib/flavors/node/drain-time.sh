# needs: node.sh
# Shared by the drains that wait.

EXPIRED=69
STILL_WAITING=70

# set_end: sets `End` to `Until`, or to `Left` seconds from now if this node's clock is behind. Exits if the drain is over.
set_end() {
  local now
  now=$(date +%s)
  # The member may have been kept meanwhile. `expiryOf` parses this line.
  [ "$now" -le "$Until" ] || { say "the command expired at $Until, and the time on this node is $now"; exit "$EXPIRED"; }
  End=$((now + Left < Until ? now + Left : Until))
}

# outliving COMMAND NODE: runs COMMAND NODE in the background, unless it runs already. A process group of its own outlives the
# script, even if the agent kills that.
outliving() {
  local lock=/run/holdfast-drain.$2
  (set -m; { exec 9>"$lock"; flock -n 9 && { "$@"; rm -f "$lock"; }; } >/dev/null 2>&1 &)
}
