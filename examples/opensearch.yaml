# OpenSearch on volumes, with `Quorum: shards` (docs/tasks/shards.md). Give every index a replica, or no rollout can stop its member.
# Needs Debian 13 with the SSM agent, jq, and OpenSearch in /opt/opensearch: `bash debian-image.sh opensearch` builds it.
#
# Authentication and encryption: the volumes are encrypted, and the network is not. The image has no security plugin, so whoever reaches
# port 9200 or 9300 can read and delete everything. Open 9300 between members only, and 9200 to members and trusted clients.
# To add the plugin, configure it in Init, and give `request` below its CA, its credentials and https.
groups:
  opensearch:
    Properties:
      # All five vote, so a majority survives the loss of any zone. Of four, OpenSearch would pick three without regard to zones.
      Allocation: { LogicalIDs: [10.0.1.80, 10.0.2.80, 10.0.3.80, 10.0.1.81, 10.0.2.81] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.medium
            IamInstanceProfile: { Name: node-opensearch-member }
            SecurityGroupIds: [sg-2] # its own: the VPC's default group admits every other instance in it
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: shards
          Init: |
            set -e
            id opensearch || useradd -r opensearch
            mkdir -p /data/opensearch /var/log/opensearch /opt/opensearch/{logs,config/jvm.options.d}
            # OpenSearch advises half of the memory. Above about 30 GB, Java needs pointers of twice the size.
            heap=$(awk '/^MemTotal/ { mb = int($2 / 2048); print (mb < 30720 ? mb : 30720) }' /proc/meminfo)
            printf '%s\n' "-Xms${heap}m" "-Xmx${heap}m" >/opt/opensearch/config/jvm.options.d/heap.options
            # Another image may give the user another ID.
            chown -R opensearch: /data/opensearch /var/log/opensearch /opt/opensearch/{config,logs}
            token=$(curl -sf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' 169.254.169.254/latest/api/token)
            zone=$(curl -sf -H "X-aws-ec2-metadata-token: $token" 169.254.169.254/latest/meta-data/placement/availability-zone)
            cat >/opt/opensearch/config/opensearch.yml <<END
            cluster.name: $HOLDFAST_GROUP
            node.name: $HOLDFAST_ADDRESS
            node.attr.member: $HOLDFAST_ADDRESS
            node.attr.zone: $zone
            cluster.routing.allocation.awareness.attributes: zone
            path.data: /data/opensearch
            path.logs: /var/log/opensearch
            network.host: $HOLDFAST_ADDRESS
            discovery.seed_hosts: [${HOLDFAST_PEERS// /, }]
            END
            [ "$HOLDFAST_FOUNDS" != 1 ] ||
              echo "cluster.initial_cluster_manager_nodes: [$HOLDFAST_ADDRESS]" >>/opt/opensearch/config/opensearch.yml

            echo "export me=$HOLDFAST_ADDRESS" >/usr/local/lib/opensearch.sh
            cat >>/usr/local/lib/opensearch.sh <<'END'
            set -o pipefail
            # request HOST METHOD PATH [BODY]
            request() { curl -sf -m "${LIMIT:-20}" -H content-type:application/json -X "$2" "http://$1:9200/$3" ${4:+-d "$4"}; }
            # api METHOD PATH [BODY]: asks this member, and then those in $others.
            api() { for host in $me $others; do request "$host" "$@" && return; done; }
            state() { api GET '_cluster/state/nodes,cluster_manager_node,routing_table?cluster_manager_timeout=2s'; }
            # For jq: each shard, as the names of the members that have a current copy.
            SHARDS='def shards: .nodes as $nodes | .routing_table.indices[].shards[]
              | map(select(.state == "STARTED" or .state == "RELOCATING") | $nodes[.node].name);'
            # These exclusions use an attribute of their own, so yours by _name or _ip stay as they are.
            KEY=cluster.routing.allocation.exclude.member
            excluded() { api GET '_cluster/settings?flat_settings' | jq -c --arg key $KEY '(.persistent[$key] // "") / ","'; }
            # exclude + adds this member to the exclusions, and exclude - removes it.
            exclude() {
              local before after
              before=$(excluded) && after=$(jq -c ". $1 [env.me] | unique" <<<"$before") || return
              [ "$after" = "$before" ] || api PUT _cluster/settings \
                "$(jq -c --arg key $KEY '{persistent: {($key): (if . == [] then null else join(",") end)}}' <<<"$after")"
            }
            # Removes the delay that Stop has set, once it is over. The odd value tells it from an index's own.
            end_delay() {
              export DELAY=index.unassigned.node_left.delayed_timeout UNTIL=cluster.metadata.delayed_until
              api GET '_cluster/settings?flat_settings' | jq -e '(.persistent[env.UNTIL] // empty | tonumber) < now' >/dev/null || return 0
              api GET "_all/_settings/$DELAY?flat_settings" | jq -r 'to_entries[] | select(.value.settings[env.DELAY] == "901s").key | @uri' | {
                while read -r index; do api PUT "$index/_settings" "{\"$DELAY\": null}" || failed=1; done
                [ -z "$failed" ]
              } && api PUT _cluster/settings "{\"persistent\": {\"$UNTIL\": null}}"
            }
            END

            cd /etc/systemd/system
            cat >opensearch.service <<'END'
            [Unit]
            Wants=network-online.target
            After=network-online.target
            RequiresMountsFor=/data
            [Service]
            User=opensearch
            ExecStart=/opt/opensearch/bin/opensearch
            LimitNOFILE=65535
            SuccessExitStatus=143
            Restart=always
            RestartSec=5
            [Install]
            WantedBy=multi-user.target
            END
            # No command runs when a scale-in is reverted. So a member takes shards again when Leave has not run for 15 minutes.
            install /dev/stdin /usr/local/bin/opensearch-stay <<'END'
            #!/bin/bash
            . /usr/local/lib/opensearch.sh
            [ -n "$(find /run/opensearch-leaving -mmin -15 2>/dev/null)" ] || exclude -
            end_delay
            END
            printf '%s\n' '[Service]' Type=oneshot ExecStart=/usr/local/bin/opensearch-stay >opensearch-stay.service
            printf '%s\n' '[Timer]' OnCalendar=minutely '[Install]' WantedBy=timers.target >opensearch-stay.timer
            systemctl daemon-reload
            systemctl enable --now opensearch opensearch-stay.timer
          # OpenSearch forgets a dead node, so every listed member is healthy. Only a leaving member is Copying: after one loss, all copy.
          Members: |
            . /usr/local/lib/opensearch.sh
            LIMIT=3
            state=$(state) || { [ $? = 22 ] && echo '{"Quorum": false}'; exit; }
            excluded=$(excluded) || exit
            jq -c --argjson excluded "$excluded" "$SHARDS"'
              .cluster_manager_node as $manager | ($excluded - env.HOLDFAST_PEERS / " ") as $leaving
              | [.routing_table.indices[].shards[][] | select(.state == "RELOCATING").node] as $sources
              | {Quorum: true, Complete: all(shards; . != []), Members: [.nodes | to_entries[] | .value.name as $name | {
                  Name: $name, Address: $name, Votes: true, Healthy: true, Leader: (.key == $manager),
                  Copying: (IN($name; $leaving[]) and IN(.key; $sources[]))}]}' <<<"$state"
          # Refuses unless every shard has a current copy elsewhere.
          Stop: |
            . /usr/local/lib/opensearch.sh
            others=$HOLDFAST_PEERS
            # For 15 minutes, the others do not copy this member's shards. An index with its own delay keeps that.
            api PUT _cluster/settings '{"persistent": {"cluster.metadata.delayed_until": '$((EPOCHSECONDS + 901))'}}' &&
              api PUT '_all/_settings?preserve_existing=true' '{"index.unassigned.node_left.delayed_timeout": "901s"}'
            api POST _flush
            state | jq -en "$SHARDS"'input | all(shards; . - [env.me] != [])' || exit 65
            systemctl stop opensearch
          # Starts the move, and refuses until it is over. It fails if this server is down; Complete then decides.
          Leave: |
            . /usr/local/lib/opensearch.sh
            touch /run/opensearch-leaving
            exclude + && state=$(state) || exit 1
            jq -e "$SHARDS"'all(shards; . != [] and all(. != env.me))' <<<"$state" || exit 65
            # This hands over the vote, and the role of cluster manager.
            api POST "_cluster/voting_config_exclusions?node_names=$me"
            systemctl stop opensearch
            others=$HOLDFAST_PEERS
            api DELETE _cluster/voting_config_exclusions
            exclude - || true
          Remove: 'true'
