# needs: ../node/drain-time.sh move-services.sh retire.sh
# swarm-drain-planned: moves the services off the node of `Instance`, then drains and removes it like swarm-drain. It ends by `Until`,
# and within `Left` seconds even if this node's clock is behind. Its last message names the services that it could not move.

# watch_over NODE: returns the node to service if its drain is still unfinished after its end, because no further command has arrived.
watch_over() {
  local label errors=0
  while sleep 15 && [ $((errors++)) -lt 20 ]; do
    label=$(leaving "$1") || continue
    [ -n "$label" ] || break
    errors=0
    [ "$(date +%s)" -le $((${label#* } + 15)) ] || reinstate "$1"
  done
}

# move_first NODE: sets `Report`, or exits so that the command is sent again.
move_first() {
  outliving watch_over "$1"
  Report=$(move_services "$1" "$End" "$Timeout")
  case $? in
    0) ;;
    "$STILL_WAITING") exit "$STILL_WAITING" ;;
    *) Report='drained without waiting: the script that moves the services has failed' ;;
  esac
}

set_end
retire_instance move_first
