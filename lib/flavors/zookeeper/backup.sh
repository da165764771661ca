# needs: ../node/node.sh ../node/backup.sh member.sh nodes.sh
# Saves the newest complete snapshot of this server and the log from there on: ZooKeeper rebuilds all data from these.

# whole FILE: applies ZooKeeper's own test for a complete snapshot.
whole() { [ "$(tail -c 5 "$1" | od -An -tx1 | tr -d ' \n')" = 000000012f ]; }

# begins FILE: prints the zxid in the file's name: the first change in a log, or the last change before a snapshot.
begins() { echo $((16#${1##*.})); }

# needed: prints the names of the snapshot and the logs to back up.
needed() {
  local file snapshot='' from=0
  for file in "$data"/version-2/snapshot.*; do
    if whole "$file" && { [ -z "$snapshot" ] || [ "$(begins "$file")" -gt "$(begins "$snapshot")" ]; }; then snapshot=$file; fi
  done
  [ -n "$snapshot" ] || return
  echo "version-2/${snapshot##*/}"
  # Without changes there is no log.
  compgen -G "$data/version-2/log.*" >/dev/null || return 0
  for file in "$data"/version-2/log.*; do
    if [ "$(begins "$file")" -le "$(begins "$snapshot")" ] && [ "$(begins "$file")" -gt "$from" ]; then from=$(begins "$file"); fi
  done
  for file in "$data"/version-2/log.*; do
    [ "$(begins "$file")" -lt "$from" ] || echo "version-2/${file##*/}"
  done
}

# pack FOLDER: archives the files to FOLDER/file. The server keeps writing its log meanwhile; ZooKeeper ignores a truncated last entry.
pack() {
  local files
  # After `sync`, this server has every write that its leader had.
  printf '%s\n' 'sync /' quit | timeout 30 java -Xmx64m -XX:TieredStopAtLevel=1 -cp "$(classpath)" org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:2181 >/dev/null 2>&1
  sleep 1
  files=$(needed) || { say 'has no complete snapshot'; return 1; }
  tar -czf "$1/file" -C "$data" --warning=no-file-changed -T - <<<"$files"
  [ $? -le 1 ] && gzip -t "$1/file"
}

is_member || { say 'not set up as a member of this ensemble'; exit 66; }
data=$(sed -n 's/^dataDir=//p' "$Home/zoo.cfg")
cluster=$(parameter "$Path/cluster")
[ -n "$cluster" ] || { say "cannot read $Path/cluster"; exit 66; }
servers 127.0.0.1 | grep -q "^$(cat "$Home/myid") .* participant$" || { say 'is not a healthy voting member'; exit 66; }
# An empty ensemble is not backed up, so that after a loss the backup of the old ensemble stays the newest.
[ "$(nodes 127.0.0.1)" -gt "$EMPTY" ] || { say 'the ensemble holds nothing yet'; exit 66; }
back_up "$cluster.tar.gz" "$data/saving" pack
