# needs: ../node/drain-time.sh retire.sh
# kubernetes-drain-planned: like kubernetes-drain, but the pods have until shortly before `Until`. The node stays cordoned from one
# command to the next, and the cordon's mark is the end of the drain.

# watch_over NODE: uncordons the node if its drain is still unfinished after its end, because no further command has arrived.
watch_over() {
  local mark errors=0
  while sleep 15 && [ $((errors++)) -lt 20 ]; do
    mark=$(mark_of "$1") || continue
    # A kubelet can annotate its own node, so the mark is checked before any arithmetic.
    [[ $mark =~ ^[1-9][0-9]*$ ]] || break
    errors=0
    [ "$(date +%s)" -le $((mark + 15)) ] || set_cordon "$1" null null
  done
}

# evict_until_end NODE: exits after 30 s while 90 s remain, so that the command is sent again: an agent runs five commands at a time,
# and health checks need their turn. The last 10 s are for reporting the result. kubectl retries only what a budget refuses, and gives
# up on any other error (kubernetes/kubectl, pkg/drain/drain.go, evictPods).
evict_until_end() {
  local left=$((End - $(date +%s))) stop
  stop=$((SECONDS + (left >= 120 ? 30 : left - (Timeout < 60 ? Timeout / 6 : 10))))
  outliving watch_over "$1"
  until evict "$1" $((stop - SECONDS > 3 ? stop - SECONDS : 3)); do
    if [ $((stop - SECONDS)) -le 5 ]; then
      [ "$left" -lt 120 ] || exit "$STILL_WAITING"
      return 1
    fi
    sleep 5
  done
}

set_end
retire_instance "$End" evict_until_end
