# NATS JetStream on Debian 13, with the flavor `cluster` (docs/tasks/any-cluster.md). Give each stream three replicas.
# Needs Debian 13. On its stock AMI, set `InstallSsmAgent: true` beside `RunInstancesInput`.
# Open ports 6222 and 8222 between members only. Clients on port 4222 need no credentials: add accounts and TLS.
#
# NATS itself can lose acknowledged messages when a membership change coincides with crashes or partitions
# (https://github.com/nats-io/nats-server/issues/7545). `sync_interval: always` costs throughput. By default NATS syncs every two
# minutes, and loses the later messages when several hosts fail at once (https://github.com/nats-io/nats-server/issues/7564).
groups:
  nats:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.70, 10.0.2.70, 10.0.3.70] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-nats-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: majority
          Init: |
            set -e
            # An automatic update would restart all members on one morning.
            echo 'Unattended-Upgrade::Package-Blacklist { "nats-server"; };' >/etc/apt/apt.conf.d/nats.conf
            type nats-server jq || until apt-get update; apt-get install -y nats-server jq; do sleep 5; done
            # In Debian 12's 2.9.10, a stream leader that returns from a partition lacks acknowledged messages, and reports no lag.
            dpkg --compare-versions "$(nats-server -v | sed 's/.*: v//')" ge 2.10.27 || { echo 'needs NATS 2.10.27 or newer: use Debian 13' >&2; exit 1; }
            # NATS bars the name of a removed server, so the name belongs to the data. It also carries the address.
            [ -s /data/name ] || echo "n_${HOLDFAST_ADDRESS//./-}_$(openssl rand -hex 4)" >/data/name
            install -d -o nats /data/nats
            openssl rand -hex 16 | install -m 600 /dev/stdin /etc/nats-password
            install -m 600 -o nats /dev/stdin /etc/nats-server.conf <<END
            server_name: "$(cat /data/name)"
            http_port: 8222
            jetstream { store_dir: /data/nats, sync_interval: always }
            accounts { \$SYS { users: [{ user: sys, password: "$(cat /etc/nats-password)" }] } }
            cluster { name: nats, listen: "$HOLDFAST_ADDRESS:6222", routes: [$(printf '"nats://%s:6222",' $HOLDFAST_PEERS)] }
            END
            cat >/etc/systemd/system/nats-server.service <<END
            [Unit]
            Wants=network-online.target
            After=network-online.target
            [Service]
            User=nats
            ExecStart=/usr/sbin/nats-server -c /etc/nats-server.conf
            KillSignal=SIGINT
            Restart=always
            RestartSec=2
            [Install]
            WantedBy=multi-user.target
            END
            sync
            systemctl daemon-reload
            systemctl enable nats-server
            systemctl restart nats-server
          # Only the leader of a Raft group knows its replicas' progress, and each stream is a group. A server is healthy if it has
          # caught up in the metadata and in all its streams, and no stream that lacks a replica is waiting for it.
          Members: |
            set -o pipefail
            defs='def address: split("_")[1] | gsub("-"; ".");
              def servers: [.leader, .replicas[]?.name];
              def current: [.leader, (.replicas[]? | select((.offline | not) and (.current or (.lag > 0 and .lag < 100 and .active < 3e9))).name)];'
            leader=$(curl -sf -m 2 127.0.0.1:8222/jsz | jq -r "$defs"'.meta_cluster.leader // empty | address') || exit
            [ -n "$leader" ] || { echo '{"Quorum": false}'; exit; }
            meta=$(curl -sf -m 2 "$leader:8222/jsz" | jq -ce '.meta_cluster | select(.leader and .replicas)') || exit
            cd "$(mktemp -d -p /run)" && trap 'rm -r "$PWD"' EXIT || exit
            curl -sfZ --parallel-immediate -m 2 -o '#1' "{$(jq -r "$defs"'servers | map(address) | join(",")' <<<"$meta")}:8222/jsz?streams=1&config=1" 2>/dev/null
            jq -nc --argjson meta "$meta" "$defs"'
              [inputs | .account_details[]? | .name as $account | .stream_detail[]? | . + {$account, at: input_filename}]
              | [group_by([.account, .name])[] | (map(select((.cluster.leader // empty | address) == .at))[0].cluster // {}) as $raft
                | {wants: .[0].config.num_replicas, holders: map(.at), servers: ($raft | servers - [null]), current: ($raft | current - [null])}] as $streams
              | {Quorum: true, Members: [$meta | servers[] | . as $name | address as $address | {
                  Name: $name, Address: $address, Votes: true, Leader: ($name == $meta.leader),
                  Healthy: (IN($meta | current[]) and all($streams[];
                    if .servers == [] then true
                    elif .servers | index($name) then (.current | index($name)) and (.holders | index($address))
                    else (.servers | length) >= .wants end)),
                  Needed: any($streams[]; (.holders | index($address)) and 2 * (.current - [$name] | length) <= .wants)}]}' *
          # Refuses while a stream needs this server for its majority. A server that is down or partitioned has no list, and may go.
          Leave: &leave |
            for try in 1 2 3 4 5; do
              needed=$(holdfast_members | jq '.Members[]? | select(.Address == env.HOLDFAST_ADDRESS).Needed')
              [ "$needed" != false ] || break
              sleep 3
            done
            [ "$needed" != true ] || exit 65
            systemctl stop nats-server
          Stop: *leave
          Remove: |
            for name in $MEMBERS; do
              request="{\"peer\":\"$name\"}"
              exec 3<>/dev/tcp/127.0.0.1/4222
              printf 'CONNECT {"verbose":false,"user":"sys","pass":"%s"}\r\nSUB reply 1\r\nPUB $JS.API.SERVER.REMOVE reply %d\r\n%s\r\n' \
                "$(cat /etc/nats-password)" "${#request}" "$request" >&3
              timeout 4 grep -qE '"success": ?true|not a member' <&3 || exit 1
            done
