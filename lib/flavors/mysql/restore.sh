# needs: ../node/node.sh ../node/refound.sh ../node/restore.sh data.sh galera.sh
# Loads the backup From into the cluster, if the cluster has no table. A temporary server runs on the backup's data, and its dump
# is written through this member to all others.
beside=$Scratch-restoring/socket
Restored=/run/holdfast-restored
# This document has twelve hours.
WaitsEnd=$((EPOCHSECONDS + 43200))
# The largest max_allowed_packet that MariaDB accepts. The backup does not say which limit its rows were written under.
MOST_PACKET=1073741824

end_beside() {
  [ -z "${packet:-}" ] || sql "SET GLOBAL max_allowed_packet = $packet"
  [ -z "${server:-}" ] || { kill "$server" && wait "$server"; } 2>/dev/null
  rm -rf "$folder"
}

# ask_beside QUERY: runs a query on the temporary server.
ask_beside() { mariadb --socket="$beside" -u root --default-character-set=utf8mb4 -N -B -r -e "$1"; }

# dump_beside ARGUMENT...: Galera replicates no locks, and no transaction above 2 GB, so each INSERT commits by itself.
dump_beside() { mariadb-dump --socket="$beside" -u root --max-allowed-packet="$MOST_PACKET" --single-transaction --skip-add-locks --skip-disable-keys --skip-no-autocommit "$@"; }

has_option() { [[ $(mariadb-dump --help) == *"$1"* ]]; }

# by_transaction: prints the database and name of each table that is versioned by transaction id. mariadb-dump refuses to dump
# their history.
by_transaction() { ask_beside "SELECT table_schema, table_name FROM information_schema.columns WHERE table_schema $OWN AND generation_expression = 'ROW START' AND data_type = 'bigint'"; }

# dump: prints all user databases, accounts and grants as SQL. This member's root account stays unchanged.
dump() {
  local names list database table quoted options=()
  list=$(ask_beside "SELECT schema_name FROM information_schema.schemata WHERE schema_name $OWN") && [ -n "$list" ] || return
  mapfile -t names <<<"$list"
  # --update-history converts the end timestamp of current rows in a backup from before MariaDB 11.5.
  ! has_option --dump-history || options+=(--dump-history)
  ! has_option --update-history || options+=(--update-history)
  list=$(by_transaction) || return
  while IFS=$'\t' read -r database table; do
    [ -n "$table" ] || continue
    quoted=\`${database//\`/\`\`}\`
    echo "SET NAMES utf8mb4; $(ask_beside "SHOW CREATE DATABASE IF NOT EXISTS $quoted" | cut -f 2-); USE $quoted;"
    dump_beside -- "$database" "$table" || return
    options+=(--ignore-table="$database.$table")
  done <<<"$list"
  dump_beside "${options[@]}" --routines --events --triggers --databases -- "${names[@]}" &&
    mariadb-dump --socket="$beside" -u root --system=users --insert-ignore
}

# warn_of_history: names the tables whose old row versions `dump` leaves out.
warn_of_history() {
  local lost
  if has_option --dump-history; then lost=$(by_transaction); else lost=$(ask_beside "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'SYSTEM VERSIONED' AND table_schema $OWN"); fi
  [ -z "$lost" ] || say "warning: mariadb-dump cannot copy the history of $(tr '\t' . <<<"$lost" | paste -sd ' '): only the current rows were restored"
}

# load_error LOG: prints the number and the line of this load's last error. Every reader sees it, and MariaDB's own text can quote a row.
load_error() {
  local error
  error=$(tail -c "+$((LoggedBytes + 1))" "$1" | grep -aoE '^ERROR [0-9]+( \([0-9A-Z]{5}\))?( at line [0-9]+)?' | tail -n 1)
  echo "${error:+$error; }see $1 on that member"
}

is_synced || refuse 'is not in sync with its cluster: if it is still booting, try again'
one_at_a_time
count=$(tables) || refuse 'cannot count the tables of its cluster: try again'
[ "$count" = 0 ] || [ "$(unfinished_restores)" != 1 ] || refuse "the cluster holds $count tables of an unfinished restore: drop their databases, and try again"
! is_restored "$Restored" "$From" || [ "$count" = 0 ] || { cat "$Restored.warning" >&2 2>/dev/null; exit 0; }
[ "$count" = 0 ] || refuse "the cluster holds $count tables: a backup can be restored only into an empty one; $GO_BACK"
use_folder "${beside%/*}"
trap end_beside EXIT
{ download "$folder/file" && mkdir "$folder/data" && tar -xzf "$folder/file" -C "$folder/data" && rm "$folder/file"; } >>/var/log/holdfast.log 2>&1 ||
  refuse "$(reason_for "$folder" "cannot read $From: the node role lacks access, or it is not a backup of MariaDB")"
chown -R mysql: "$folder"
mariadbd --no-defaults --user=mysql --datadir="$folder/data" --socket="$beside" --pid-file="$folder/pid" --skip-networking --max-allowed-packet="$MOST_PACKET" >>/var/log/holdfast.log 2>&1 8>&- &
server=$!
WaitsEnd=$((EPOCHSECONDS + 3300)) while_starting "$server" mariadb --socket="$beside" -u root -e 'SELECT 1' >/dev/null 2>&1 ||
  refuse "$(reason_for "$folder" 'MariaDB does not start on the data of the backup')"
# A member refuses schema changes during the last stage of its own backup (https://github.com/MariaDB/server/pull/1877).
exec 9>/run/holdfast-backup.lock
flock 9
[ "$(tables)" = 0 ] || refuse 'a client has just written to the cluster'
packet=$(sql 'SELECT @@GLOBAL.max_allowed_packet') && sql "SET GLOBAL max_allowed_packet = $MOST_PACKET" || refuse 'cannot raise max_allowed_packet for the load'
rm -f "$Restored"
sql "CREATE TABLE IF NOT EXISTS mysql.$RESTORING (n INT PRIMARY KEY) ENGINE = InnoDB" || refuse 'cannot create a table: try again'
# Without the last two options the client strips comments and carriage returns from routines and triggers.
dump 2>>/var/log/holdfast.log | mariadb -u root --max-allowed-packet="$MOST_PACKET" --comments --binary-mode 2>>/var/log/holdfast.log
case ${PIPESTATUS[*]} in
  '0 0') ;;
  *) say "not all of it was loaded; drop the databases that it created before you try again: $(reason_for "$Data" "$(load_error /var/log/holdfast.log)")"; exit 1 ;;
esac
# Tables of engines other than InnoDB are not synced at a commit.
sync -f "$Data"
retry 60 sql "DROP TABLE IF EXISTS mysql.$RESTORING" || { say "all of it was loaded, but backups are paused until you run DROP TABLE mysql.$RESTORING"; exit 1; }
warn_of_history 2>&1 | tee "$Restored.warning" >&2
echo "$From" >"$Restored"
say "loaded $(tables) tables"
