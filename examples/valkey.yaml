# Valkey with Sentinel, with `Quorum: leader` (docs/tasks/leader.md). It needs three members or more.
# Needs Debian 13. On its stock AMI, set `InstallSsmAgent: true` beside `RunInstancesInput`.
# Nothing asks for credentials: open 6379 and 26379 to members and trusted clients only, or add ACLs and TLS.
groups:
  valkey:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.95, 10.0.2.95, 10.0.3.95] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-valkey-member }
            SecurityGroupIds: [sg-2] # its own: the VPC's default group admits every other instance in it
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: leader
          Init: |
            set -e
            # The config files name the old primary and its Sentinels, so a restored copy would join them.
            [ "$HOLDFAST_RESTORED" != 1 ] || { echo 'refuses restored data, which would join its old cluster' >&2; exit 1; }
            # An automatic update would change the version outside any rollout.
            echo 'Unattended-Upgrade::Package-Blacklist { "valkey-"; };' >/etc/apt/apt.conf.d/valkey.conf
            type valkey-server valkey-sentinel jq || until apt-get update; apt-get install -y valkey-server valkey-sentinel jq; do sleep 5; done
            systemctl disable --now valkey-server valkey-sentinel
            dpkg --compare-versions "$(valkey-server -v | grep -oP 'v=\K[0-9.]+')" ge 8 || { echo 'needs Valkey 8 or newer: use Debian 13' >&2; exit 1; }
            install -d -o valkey /data/valkey
            cd /data/valkey
            # Both programs record the primary in their config files, so these stay with the data.
            if [ ! -e sentinel.conf ]; then
              primary=$HOLDFAST_ADDRESS
              : >server.conf
              until [ "$HOLDFAST_FOUNDS" = 1 ] || [ -s server.conf ]; do
                for peer in $HOLDFAST_PEERS; do
                  primary=$(timeout 2 valkey-cli -h "$peer" -p 26379 sentinel get-primary-addr-by-name valkey 2>/dev/null | head -n 1)
                  [ -n "$primary" ] && [ "$(timeout 2 valkey-cli -h "$primary" role | head -n 1)" = master ] || continue
                  # Sentinel never promotes a replica with priority 0.
                  printf 'replicaof %s 6379\nreplica-priority 0\n' "$primary" >server.conf
                  break
                done
                [ -s server.conf ] || sleep 2
              done
              printf 'sentinel %s\n' "monitor valkey $primary 6379 2" 'down-after-milliseconds valkey 10000' 'failover-timeout valkey 30000' >sentinel.conf
              chown valkey ./*.conf
            fi
            unit() {
              cat >"/etc/systemd/system/$1.service" <<END
            [Unit]
            RequiresMountsFor=/data
            Wants=network-online.target
            After=network-online.target
            [Service]
            User=valkey
            ExecStart=$2 --dir /data/valkey --protected-mode no
            Restart=always
            RestartSec=2
            [Install]
            WantedBy=multi-user.target
            END
            }
            # A primary that restarted empty would erase its replicas, and one without replicas may be cut off from a newer primary.
            unit store '/usr/bin/valkey-server /data/valkey/server.conf --appendonly yes --min-replicas-to-write 1 --min-replicas-max-lag 5'
            unit sentinel '/usr/bin/valkey-sentinel /data/valkey/sentinel.conf'
            # Sentinel skips a replica that has missed its primary for long (sentinel.c, sentinelSelectSlave), and would promote
            # a stale one that has just started. So that one only votes, until it has caught up.
            [ "$HOLDFAST_STALE" != 1 ] || echo 'replica-priority 0' >>server.conf
            cat >/etc/systemd/system/electable.service <<END
            [Unit]
            RequiresMountsFor=/data
            [Service]
            ExecStart=sh -c 'while grep -q "^replica-priority 0" /data/valkey/server.conf; do sleep 1; \
              valkey-cli info replication | grep -q master_link_status:up && valkey-cli config set replica-priority 100 && valkey-cli config rewrite; done'
            [Install]
            WantedBy=multi-user.target
            END
            sync
            systemctl daemon-reload
            systemctl enable --now store sentinel electable
            # A new member has no data until its first copy has ended.
            while [ -n "$primary" ] && grep -q '^replica-priority 0' server.conf; do sleep 1; done
          # Sentinel never forgets a replica, so the list comes from the primary.
          Members: |
            info() { timeout 3 valkey-cli -h "$1" info replication | tr -d '\r' | grep .; }
            own=$(info 127.0.0.1) || exit
            leader=$(sed -n 's/^master_host://p' <<<"$own")
            leader=${leader:-$HOLDFAST_ADDRESS}
            list=$(info "$leader") && grep -qx role:master <<<"$list" || { echo '{"Quorum": false}'; exit; }
            jq -Rsc --arg leader "$leader" '(capture("master_repl_offset:(?<at>[0-9]+)").at | tonumber) as $newest
              | {Quorum: true, Members: ([{Name: $leader, Address: $leader, Votes: true, Leader: true, Healthy: true}] + [
                  capture("ip=(?<ip>[^,]+),port=[0-9]+,state=(?<state>[^,]+),offset=(?<at>[0-9]+),lag=(?<lag>[0-9]+)"; "g")
                  | (.lag | tonumber <= 5) as $answers
                  | (.state == "online" and $answers and (.at | tonumber | . > 0 and . > $newest - 1e6)) as $healthy
                  | {Name: .ip, Address: .ip, Votes: true, Leader: false, Healthy: $healthy,
                     Copying: (($healthy | not) and ($answers or .state != "online"))}])}' <<<"$list"
          # SENTINEL FAILOVER does not wait for the replicas. So the primary first refuses writes, and lets them catch up.
          Leave: &leave |
            within() { for try in $(seq $(($1 * 10))); do "${@:2}" && return; sleep 0.1; done; return 1; }
            replication() { valkey-cli info replication | tr -d '\r'; }
            caught_up() { replication | awk -F '[=,]' -v at="$1" '/state=online/ { n++; if ($8 < at) late = 1 } END { exit late || !n }'; }
            moved() { valkey-cli -p 26379 sentinel get-primary-addr-by-name valkey | head -n 1 | grep -qvxF "$HOLDFAST_ADDRESS"; }
            if replication | grep -qx role:master && ! moved; then
              valkey-cli config set min-replicas-to-write 99
              within 5 caught_up "$(replication | sed -n 's/^master_repl_offset://p')" &&
                [ "$(valkey-cli -p 26379 sentinel failover valkey)" = OK ] && within 40 moved ||
                { valkey-cli config set min-replicas-to-write 1; exit 65; }
              # This Sentinel leads the failover, and still has to point the other replicas at the new primary.
              finished() { valkey-cli -p 26379 sentinel primary valkey | sed -n 4p | grep -qvxF "$HOLDFAST_ADDRESS"; }
              within 40 finished
            fi
            systemctl stop store sentinel
            # The others would count this Sentinel towards their majority for good.
            [[ " $HOLDFAST_PEERS " == *" $HOLDFAST_ADDRESS "* ]] || for peer in $HOLDFAST_PEERS; do
              timeout 2 valkey-cli -h "$peer" -p 26379 sentinel reset valkey
              sleep 5
            done
          Stop: *leave
          Remove: 'true'
          Recover: |
            set -e
            systemctl start store sentinel
            until [ "$(valkey-cli replicaof no one)" = OK ]; do sleep 1; done
            valkey-cli config rewrite
            for command in 'remove valkey' "monitor valkey $HOLDFAST_ADDRESS 6379 2" 'set valkey down-after-milliseconds 10000 failover-timeout 30000'; do
              valkey-cli -p 26379 sentinel $command
            done
