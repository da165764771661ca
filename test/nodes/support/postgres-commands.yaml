# `examples/postgres.yaml` of 0.9.0: PostgreSQL with the flavor `cluster`. Users' copies must keep working, and move to the flavor `postgres`.
groups:
  postgres-etcd:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.91, 10.0.2.92, 10.0.3.93] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-postgres-etcd-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 8, Encrypted: true } }
      # Patroni writes all the time, and never compacts. A full etcd allows no failover.
      Flavor: { Plugin: etcd, Properties: { Cluster: postgres-etcd, Compaction: { KeepFor: 1h } } }
  postgres:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.90, 10.0.2.90, 10.0.3.90] }
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-postgres-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20, Encrypted: true } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: leader
          Init: |
            set -eo pipefail
            etcd='10.0.1.91:2379,10.0.2.92:2379,10.0.3.93:2379'
            # Names for clients with sslmode=verify-full, such as a load balancer's: 'db.example.internal' or several, with spaces.
            dns_names=''
            etcd_keys=/holdfast/$HOLDFAST_STACK_TAG/postgres-etcd/ids
            secrets=/postgres/$HOLDFAST_STACK_TAG/$HOLDFAST_GROUP
            type patroni pg_lsclusters jq || until apt-get update && apt-get install -y patroni python3-etcd postgresql jq; do sleep 5; done
            # The package's own empty database would hold the port.
            systemctl disable --now postgresql
            [ "$HOLDFAST_RESTORED" != 1 ] || [ -s /data/postgres/data/PG_VERSION ] || { echo 'the snapshot has no database in /data/postgres/data' >&2; exit 1; }
            install -d -o postgres -m 700 /data/postgres
            # Another image may give the user another ID.
            chown -R postgres: /data/postgres
            cd /etc/patroni

            cat >member.yml <<END
            name: "$HOLDFAST_ADDRESS"
            etcd3: { hosts: "$etcd", protocol: https, cacert: $PWD/etcd-ca.crt, cert: $PWD/etcd-client.crt, key: $PWD/etcd-client.key }
            restapi:
              listen: 0.0.0.0:8008
              connect_address: $HOLDFAST_ADDRESS:8008
              certfile: $PWD/member.pem
              cafile: $PWD/ca.crt
              authentication: { username: patroni, password: *password }
            postgresql:
              listen: 0.0.0.0:5432
              connect_address: $HOLDFAST_ADDRESS:5432
              bin_dir: $(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
              data_dir: /data/postgres/data
              use_unix_socket: true
              parameters: { unix_socket_directories: /run/postgresql, ssl: 'on', ssl_cert_file: $PWD/member.pem, ssl_key_file: $PWD/member.pem }
              basebackup: { checkpoint: fast }
              use_pg_rewind: true
              authentication:
                superuser: { username: postgres }
                replication: { username: replicator, password: *password, sslmode: verify-ca, sslrootcert: $PWD/ca.crt }
                rewind: { username: rewinder, password: *password, sslmode: verify-ca, sslrootcert: $PWD/ca.crt }
              pg_hba:
                - local all postgres peer
                - hostssl replication replicator all scram-sha-256
                - hostssl all all all scram-sha-256
            END
            # Without this section a member never creates a database, even if etcd has lost its data.
            [ "$HOLDFAST_FOUNDS" != 1 ] || cat >>member.yml <<END
            bootstrap:
              initdb: [data-checksums, { encoding: UTF8 }]
              dcs: { ttl: 20, loop_wait: 5, retry_timeout: 5, synchronous_mode: true, failsafe_mode: true }
            END

            install /dev/stdin /usr/local/bin/patroni-api <<'END'
            #!/bin/bash
            exec curl -sf -m 3 --cacert /etc/patroni/ca.crt "https://${MEMBER:-127.0.0.1}:8008/$1" "${@:2}"
            END

            # This runs each minute. It also follows etcd's client certificate, which lasts 90 days, and changes with a new etcd.
            declare -p secrets etcd_keys dns_names HOLDFAST_ADDRESS HOLDFAST_SECRETS_KEY_ARN >secrets.env
            install /dev/stdin /usr/local/bin/patroni-secrets <<'END'
            #!/bin/bash
            set -eo pipefail
            . /etc/patroni/secrets.env
            umask 077
            work=$(mktemp -d -p /run)
            trap 'rm -r "$work"' EXIT
            cd "$work"
            token=$(curl -sSf -m 5 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' 169.254.169.254/latest/api/token)
            metadata() { curl -sSf -m 5 -H "X-aws-ec2-metadata-token: $token" "169.254.169.254/latest/meta-data/$1"; }
            region=$(metadata placement/region)
            metadata "iam/security-credentials/$(metadata iam/security-credentials/)" |
              jq -r '"user = \(.AccessKeyId):\(.SecretAccessKey)", "header = X-Amz-Security-Token:\(.Token)"' >role
            ssm() {
              curl -sS --fail-with-body -m 10 -K role --aws-sigv4 "aws:amz:$region:ssm" -H 'Content-Type: application/x-amz-json-1.1' \
                -H "X-Amz-Target: AmazonSSM.$1" -d @- -o "$1" "${AWS_ENDPOINT_URL_SSM:-https://ssm.$region.amazonaws.com}/" || { cat "$1" >&2; return 1; }
            }
            jq -n '{Names: $ARGS.positional, WithDecryption: true}' --args "$secrets"/{password,ca.pem,ca.crt} "$etcd_keys"/{ca.crt,client.crt,client.key} | ssm GetParameters
            value() { jq -er --arg name "$1" '.Parameters[] | select(.Name == $name).Value | rtrimstr("\n")' GetParameters; }
            # secret NAME TYPE COMMAND: if two members create it at once, one fails, and reads it in its next run.
            secret() {
              value "$secrets/$1" >"$1" || "${@:3}" | tee "$1" | jq -Rs --arg Name "$secrets/$1" --arg Type "$2" '{$Name, $Type, Value: rtrimstr("\n")} + if $Type == "String" then {} else {KeyId: env.HOLDFAST_SECRETS_KEY_ARN} end' | ssm PutParameter
            }
            issue() { openssl req -quiet -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout - "$@"; }
            secret password SecureString openssl rand -hex 24
            secret ca.pem SecureString issue -days 10950 -subj "/CN=PostgreSQL CA $(date +%s)" -addext keyUsage=critical,keyCertSign
            secret ca.crt String openssl x509 -in ca.pem

            read -ra names <<<"$dns_names"
            trusts() { openssl verify -no-CApath -no-CAstore -CAfile "$@" member.pem >/dev/null; }
            { cp /etc/patroni/member.pem . && trusts ca.pem -partial_chain -attime "$(date -d '60 days' +%s)"; } 2>/dev/null ||
              issue -CA ca.pem -days 90 -subj "/CN=$HOLDFAST_ADDRESS" -addext basicConstraints=CA:false \
                -addext "subjectAltName=IP:$HOLDFAST_ADDRESS,IP:127.0.0.1$(printf %s "${names[@]/#/,DNS:}")" >member.pem
            trusts ca.crt || { echo "add the certificate of $secrets/ca.pem to $secrets/ca.crt" >&2; exit 1; }
            for name in ca.crt client.crt client.key; do value "$etcd_keys/$name" >"etcd-$name" || echo "$etcd_keys/$name is missing" >&2; done
            { jq -Rrn '"password: &password \(input | @json)"' password; cat /etc/patroni/member.yml; } >config.yml
            jq -Rrn '"user = \("patroni:" + input | @json)"' password >api-user
            for file in ca.crt member.pem etcd-* api-user config.yml; do
              [ -s "$file" ] && ! cmp -s "$file" "/etc/patroni/$file" || continue
              install -o postgres -m 600 "$file" /etc/patroni/new
              sync /etc/patroni/new
              mv /etc/patroni/new "/etc/patroni/$file"
              changed=1
            done

            IFS= read -r PGPASSWORD <password
            export PGPASSWORD
            logs_in() { psql -Xq "host=127.0.0.1 dbname=postgres connect_timeout=5 user=$1" -c ''; }
            cd /
            # The replicas cannot confirm this write if their password is wrong.
            ! patroni-api primary -o /dev/null || { logs_in replicator && logs_in rewinder; } || runuser -u postgres -- psql -Xq <<'SQL'
            set synchronous_commit = local; set log_statement = none; set log_min_error_statement = panic; set log_min_duration_statement = -1;
            \getenv password PGPASSWORD
            alter role replicator password :'password'; alter role rewinder password :'password';
            SQL
            # A reload that finds a changed config.yml ignores a new certificate (`reload_config` in Patroni's __main__.py).
            if [ -n "$changed" ] && systemctl -q is-active patroni; then systemctl reload patroni; sleep 10; systemctl reload patroni; fi
            END
            until patroni-secrets && [ -e etcd-client.crt ]; do sleep 3; done

            # Patroni's keys in etcd outlive a destroy, so each founding has its own scope. The scope is stored beside the data,
            # and an empty member asks its peers. Data without that file has the group's name as its scope.
            scope=$(cat /data/postgres/scope 2>/dev/null) || [ ! -s /data/postgres/data/PG_VERSION ] || scope=$HOLDFAST_GROUP
            [ "$HOLDFAST_FOUNDS" != 1 ] || scope=$HOLDFAST_GROUP-$(openssl rand -hex 6)
            until [ -n "$scope" ]; do
              for peer in $HOLDFAST_PEERS; do scope=$(MEMBER=$peer patroni-api patroni | jq -er '.patroni.scope // empty') && break 2; done
              echo 'waits for a peer that knows the scope'
              sleep 3
            done
            echo "$scope" >/data/postgres/scope.new
            sync /data/postgres/scope.new
            mv /data/postgres/scope{.new,}
            echo "scope: \"$scope\"" | tee -a member.yml >>config.yml

            unit() { printf '%s\n' "${@:2}" | install -D -m 644 /dev/stdin "/etc/systemd/system/$1"; }
            unit patroni.service.d/data.conf '[Unit]' RequiresMountsFor=/data
            unit patroni-secrets.service '[Service]' Type=oneshot TimeoutStartSec=2min ExecStart=/usr/local/bin/patroni-secrets
            unit patroni-secrets.timer '[Timer]' OnActiveSec=1min OnUnitInactiveSec=1min AccuracySec=5s '[Install]' WantedBy=timers.target
            sync
            systemctl daemon-reload
            systemctl enable --now patroni patroni-secrets.timer
            # Restored data has the password of its time, and of its group.
            [ "$HOLDFAST_RESTORED" != 1 ] || until patroni-api primary -o /dev/null && systemctl start patroni-secrets; do sleep 3; done
          # The list in etcd names the holder of the leader's lease. Only that member can say whether it accepts writes.
          Members: |
            cluster=$(patroni-api cluster) || exit
            leader=$(jq -r '.members[] | select(.role == "leader").name' <<<"$cluster")
            [ -n "$leader" ] && primary=$(MEMBER=$leader patroni-api primary) || { echo '{"Quorum": false}'; exit; }
            # A replica is "running" until it has found a new or restarted leader, and "starting" while it replays its log after a crash.
            settled=true
            if jq -e 'all(.members[]; .state != "streaming")' <<<"$cluster" >/dev/null; then
              since=$({ jq -r .postmaster_start_time <<<"$primary"; patroni-api history | jq -r '.[-1][3] // empty'; } | date -f - +%s | sort -n | tail -n 1)
              ((EPOCHSECONDS > since + 300)) || settled=false
            fi
            jq -c --argjson settled "$settled" '{Quorum: true, Members: [.members[]
              | (.role == "leader" or (.state == "streaming" and .lag < 16e6)) as $healthy
              | {Name: .name, Address: .name, Votes: true, Leader: (.role == "leader"), Healthy: $healthy,
                 Copying: (($healthy | not) and (.state | IN("streaming", "creating replica", "starting") or (. == "running" and ($settled | not))))}]}' <<<"$cluster"
          # Patroni hands over to the synchronous standby, and refuses while there is none.
          Leave: &leave |
            if patroni-api primary -o /dev/null && [ "$HOLDFAST_PEERS" != "$HOLDFAST_ADDRESS" ]; then
              patroni-api switchover -S -m 60 -K /etc/patroni/api-user -d "{\"leader\": \"$HOLDFAST_ADDRESS\"}" || exit 65
            fi
            systemctl stop patroni
          Stop: *leave
          # A member's key in etcd expires.
          Remove: 'true'
          Recover: |
            systemctl start patroni
            for try in $(seq 30); do
              patroni-api primary -o /dev/null && exit
              patronictl -c /etc/patroni/config.yml failover --force --candidate "$HOLDFAST_ADDRESS" || sleep 5
            done
            exit 1
