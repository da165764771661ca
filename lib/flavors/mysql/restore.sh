# Loads a backup, From, into the cluster, where that has no table: a server beside this member has the backup's data, and what it
# has is written through this member to all.
beside=$Scratch-restoring/socket

end_beside() {
  [ -z "${server:-}" ] || { kill "$server" && wait "$server"; } 2>/dev/null
  rm -rf "$folder"
}

# dump: all databases, and who may use them; root of this member stays as it is. Galera replicates no locks.
dump() {
  local names
  names=$(mariadb --socket="$beside" -u root -N -B -e "SELECT schema_name FROM information_schema.schemata WHERE schema_name $OWN") || return
  [ -n "$names" ] || return
  # shellcheck disable=SC2086
  mariadb-dump --socket="$beside" -u root --single-transaction --skip-add-locks --skip-disable-keys --routines --events --triggers --databases $names &&
    mariadb-dump --socket="$beside" -u root --system=users --insert-ignore
}

is_synced || refuse 'is not in sync with its cluster'
one_at_a_time
! is_restored /run/holdfast-restored "$From" || [ "$(tables)" = 0 ] || exit 0
[ "$(tables)" = 0 ] || refuse "the cluster holds $(tables) tables: a backup goes into an empty one only"
use_folder "${beside%/*}"
trap end_beside EXIT
{ download "$folder/file" && mkdir "$folder/data" && tar -xzf "$folder/file" -C "$folder/data" && rm "$folder/file"; } >>/var/log/holdfast.log 2>&1 || refuse "cannot read $From: its role may not, or it is no backup of MariaDB"
chown -R mysql: "$folder"
mariadbd --no-defaults --user=mysql --datadir="$folder/data" --socket="$beside" --pid-file="$folder/pid" --skip-networking >>/var/log/holdfast.log 2>&1 8>&- &
server=$!
retry 120 mariadb --socket="$beside" -u root -e 'SELECT 1' >/dev/null 2>&1 || refuse 'the data of the backup does not start'
[ "$(tables)" = 0 ] || refuse 'somebody has just written to the cluster'
dump 2>>/var/log/holdfast.log | mariadb -u root 2>>/var/log/holdfast.log
case ${PIPESTATUS[*]} in '0 0') ;; *) say "not all of it was loaded: $(tail -n 1 /var/log/holdfast.log)"; exit 1 ;; esac
echo "$From" >/run/holdfast-restored
say "loaded $(tables) tables"
