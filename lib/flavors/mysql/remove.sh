# needs: ../node/node.sh galera.sh history.sh
# Functions that remove this member from its cluster.

# publish_position: stores this member's final position, so that a later restart of the whole cluster does not wait for an address
# that has left the group (return.sh). A drain has no parameter `Path`, so it reads the settings of the boot script.
publish_position() {
  local Path='' Address='' cluster at
  eval "$(grep -sE '^declare -. (Path|Address)=' /usr/local/lib/holdfast/mysql)"
  [ -n "$Path" ] && rm -f "$Allowed" && stop && is_down && cluster=$(cat "$Belongs") && at=$(last_write "$cluster") &&
    put_in_time "$Path/ids/$Address" "$cluster $at" String
}

# put_in_time ARGUMENT...: an unreachable Parameter Store would take two minutes, and the drain could then time out after a clean stop.
put_in_time() { timeout 15 bash -c "$(declare -f)"'; put_parameter "$@"' - "$@"; }

stop_for_good() {
  stop
  ! is_down || undisturbed publish_position || say 'has not published its position'
}

# gets_turn: sets `values` to the server's status, or to the client's error. Fails if the server has no free connection (error 1040).
gets_turn() { values=$(timeout 10 mariadb --skip-ssl -u root -N -B -e "SHOW GLOBAL STATUS LIKE 'wsrep_%'" 2>&1) || [[ $values != *'ERROR 1040'* ]]; }

# read_status: sets `values`, and fails if the server stays without a free connection.
read_status() { retry 10 gets_turn; }

value_of() { sed -n "s/^$1\t//p" <<<"$values"; }

# take_out: stops the server, if at least `Majority` members remain. Call `read_status` first.
take_out() {
  local left
  if [ "$(value_of wsrep_cluster_status)" != Primary ]; then
    say "is not in a primary component"
    stop_for_good
    exit 0
  fi
  left=$(($(value_of wsrep_cluster_size) - 1))
  if [ "$left" -lt "$Majority" ]; then
    say "$left members would be left, fewer than $Majority"
    exit 65
  fi
  if [ "$(value_of wsrep_local_state_comment)" = Donor/Desynced ]; then
    say "a joining member is copying its data"
    exit 65
  fi
  stop_for_good
  is_down || {
    say "mariadbd does not stop"
    exit 1
  }
}
