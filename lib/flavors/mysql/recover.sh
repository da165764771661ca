# needs: ../node/node.sh ../node/lookup.sh ../node/refound.sh galera.sh history.sh
# Creates a cluster from this member's data, after all others were lost. Members that join get a copy of it.
{ Id=$(metadata instance-id) && Address=$(metadata local-ipv4); } || {
  say "the metadata service does not answer"
  exit 66
}

# name UUID: renames the cluster, so that no member continues from a disk with writes that this member never saw.
name() {
  Cluster=$1-$(date +%s)
  publish_cluster "$Cluster" || return
  belong "$Cluster" || { Why="cannot write $Belongs"; return 1; }
}

# fail: exits with `Why`. A server that is still starting would accept writes later, so it is stopped.
fail() {
  rm -f "$Allowed"
  stop
  say "cannot create a cluster from this member, and has stopped its server: $Why"
  exit 1
}

# found_patiently: founds the cluster, and waits while its server is starting. MariaDB's unit would end a start after 15 minutes.
found_patiently() {
  local limit=/run/systemd/system/mariadb.service.d/holdfast-recover.conf
  if [ -d /run/systemd/system ]; then
    mkdir -p "${limit%/*}" && printf '[Service]\nTimeoutStartSec=%s\n' "$(seconds_left 60)" >"$limit" && systemctl daemon-reload
  fi
  found 8>&- || while_starting "$(pgrep -xo mariadbd)" is_synced
  [ ! -e "$limit" ] || { rm "$limit" && systemctl daemon-reload; }
}

# go_on_alone: publishes the new name, and only then makes this member a primary component. Exits if a step before that fails.
go_on_alone() {
  is_primary && return
  name "${Cluster:0:36}" || { say "cannot create a cluster from this member: $Why"; exit 1; }
  IsRenamed=yes
  retry 30 withdraw || { Why="cannot write $Path/ids/$Address"; fail; }
  if sql 'SELECT 1' >/dev/null; then
    # MariaDB 11.8 loads the plugin wsrep_provider. Each option is then a variable, and the old form fails with error 1210.
    sql "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'" || sql 'SET GLOBAL wsrep_provider_pc_bootstrap = ON'
  else
    stop
    found_patiently
  fi
}

IsRenamed=''
refuse_second
# A start that fails after the renaming would leave the other members out, and they would no longer report their positions.
! is_on_full_disk || grep -qs ' up to write ' "$Waits" || sql 'SELECT 1' >/dev/null ||
  refuse 'its disk is full: free space or raise its VolumeSize. Then recover again, unless the cluster returns by itself'
note_wait
Cluster=$(lookup "$Path/cluster")
[ $? != 1 ] || { say "cannot read $Path/cluster"; exit 66; }
# A member that can reach the others rejoins the primary component by itself.
retry 20 is_primary || undisturbed go_on_alone
if ! retry 60 is_synced; then
  # A member that has rejoined the others may still be copying their data.
  [ -n "$IsRenamed" ] || { say 'has rejoined its cluster, and is not in sync yet: there is nothing to recover'; exit 1; }
  Why=$(reason_for "$Data" 'see "journalctl -u mariadb"')
  undisturbed fail
fi
own=$(status wsrep_cluster_state_uuid)
[ "$own" = "${Cluster:0:36}" ] || undisturbed name "$own" || undisturbed fail
put_parameter "$Path/first" "$Id" String || say "warning: cannot write $Path/first"
