# Nomad servers, with the flavor `cluster` (docs/tasks/any-cluster.md). The image needs `nomad` and `jq`: `debian-image.sh nomad` builds one.
# Open ports 4647 and 4648 between members, 4648 also for UDP. The API on port 4646 needs no credentials: add ACLs and TLS.
groups:
  nomad:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.75, 10.0.2.75, 10.0.3.75] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-nomad-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: majority
          # Only the founder may bootstrap. Autopilot must not remove servers, because one with Volumes returns.
          Init: |
            set -e
            # An automatic update would change the version outside any rollout.
            [ ! -d /etc/apt ] || echo 'Unattended-Upgrade::Package-Blacklist { "nomad"; };' >/etc/apt/apt.conf.d/nomad.conf
            cat >/etc/nomad.hcl <<END
            name = "server-${HOLDFAST_ADDRESS//./-}"
            data_dir = "/data/nomad"
            disable_update_check = true
            leave_on_interrupt = true
            advertise { http = "$HOLDFAST_ADDRESS" rpc = "$HOLDFAST_ADDRESS" serf = "$HOLDFAST_ADDRESS" }
            consul { auto_advertise = false server_auto_join = false }
            autopilot { cleanup_dead_servers = false last_contact_threshold = "5s" }
            server {
              enabled = true
              bootstrap_expect = $HOLDFAST_FOUNDS
              raft_multiplier = 3
              server_join {
                retry_join = [$(for peer in $HOLDFAST_PEERS; do [ "$peer" = "$HOLDFAST_ADDRESS" ] || printf '"%s",' "$peer"; done)]
                retry_interval = "3s"
              }
            }
            END
            cat >/etc/systemd/system/nomad.service <<END
            [Unit]
            Wants=network-online.target
            After=network-online.target
            [Service]
            ExecStart=$(command -v nomad) agent -config /etc/nomad.hcl
            Restart=on-failure
            RestartSec=2
            [Install]
            WantedBy=multi-user.target
            END
            systemctl enable --now nomad
          Members: |
            health=$(curl -sS 127.0.0.1:4646/v1/operator/autopilot/health) || exit
            case $health in *'No cluster leader'*) echo '{"Quorum": false}'; exit ;; esac
            jq -c '{Quorum: true, Members: [.Servers[] | {Name: .ID, Address: (.Address | split(":")[0]), Votes: .Voter, Healthy, Leader}]}' <<<"$health"
          # Refuses if the other healthy voters are no majority. SIGINT makes a server leave Raft and the gossip pool.
          Leave: |
            needed=$(holdfast_members | jq '.Members // empty | map(select(.Votes))
              | 2 * (map(select(.Healthy and .Address != env.HOLDFAST_ADDRESS)) | length) <= length')
            [ "$needed" != true ] || exit 65
            systemctl kill -s INT nomad
            while systemctl -q is-active nomad; do sleep 1; done
            systemctl stop nomad
          Remove: |
            for id in $MEMBERS; do
              answer=$(curl -sS --fail-with-body -X DELETE "127.0.0.1:4646/v1/operator/raft/peer?id=$id") || [[ $answer == *'not found'* ]] || exit 1
            done
          # Nomad's documented outage recovery: at its next start, peers.json replaces the Raft configuration.
          Recover: |
            set -e
            systemctl stop nomad
            echo "[{\"id\": \"$(cat /data/nomad/server/node-id)\", \"address\": \"$HOLDFAST_ADDRESS:4647\"}]" >/data/nomad/server/raft/peers.json
            systemctl start nomad
