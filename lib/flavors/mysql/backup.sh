# needs: ../node/node.sh ../node/backup.sh ../node/lookup.sh data.sh galera.sh mariabackup.sh
# Backs up this member's data with mariabackup. The backup is prepared, so a server can start from it.

# copy FOLDER: writes the backup to FOLDER/file. Needs disk space for both a copy of the data and its archive.
copy() {
  { command -v mariabackup || install_mariabackup; } >/dev/null 2>&1 || { say 'mariabackup cannot be installed'; return 1; }
  mariabackup --backup --user=root --target-dir="$1/data" 2>"$1/log" >&2 && mariabackup --prepare --target-dir="$1/data" 2>>"$1/log" >&2 ||
    { say "mariabackup: $(tail -n 1 "$1/log")"; return 1; }
  [ ! -e "$1/data/mysql/$RESTORING.frm" ] || { say 'a restore began during the backup'; return 66; }
  (cd "$1/data" && find . -name '*.frm' ! -path './mysql/*' ! -path './sys/*' ! -path './performance_schema/*' -print -quit) | grep -q . ||
    { say 'all tables were dropped during the backup'; return 66; }
  tar -czf "$1/file" -C "$1/data" . && rm -rf "$1/data"
}

is_synced || { say 'is not in sync with its cluster'; exit 66; }
cluster=$(lookup "$Path/cluster") || { say "cannot read $Path/cluster"; exit 66; }
# An empty cluster is not backed up, so that after a loss the backup of the old cluster stays the newest.
[ "$(tables)" != 0 ] || { say 'the cluster holds no table yet'; exit 66; }
[ "$(unfinished_restores)" != 1 ] || { say "a restore is running or has failed; to keep the data of a failed one, run DROP TABLE mysql.$RESTORING"; exit 66; }
back_up "$cluster.tar.gz" "$Scratch-saving" copy
