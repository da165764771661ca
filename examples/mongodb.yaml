# A MongoDB replica set on volumes, with the flavor `cluster` (docs/tasks/any-cluster.md). It has no backups.
# Clients must write with `w: majority`, which is the default. Declare at most seven members, because no more can vote.
# The image needs Debian 13 with the SSM agent, jq, python3-pymongo, and MongoDB 8.0 in /opt/mongodb, where no package updates it.
# Open port 27017 between members and to clients. Clients need a password, but the network is not encrypted: add TLS.
# Create the first user in `holdfast shell mongodb`:
#   sudo python3 -c 'from replica_set import *; primary().command("createUser", "app", pwd=input(), roles=["readWriteAnyDatabase"])'
groups:
  mongodb:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.60, 10.0.2.60, 10.0.3.60] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Repair: { UnhealthyTimeout: 2m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-mongodb-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: majority
          Init: |
            set -eo pipefail
            id mongodb || useradd -r mongodb
            mkdir -p /data/mongodb
            chown -R mongodb: /data/mongodb

            # Members trust each other by one key. The role `member` may write below ids/, and the first PutParameter wins.
            token=$(curl -sSf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 600' 169.254.169.254/latest/api/token)
            about() { curl -sSf -H "X-aws-ec2-metadata-token: $token" "169.254.169.254/latest/meta-data/$1"; }
            region=$(about placement/region)
            parameters() {
              curl -sS -m 10 --aws-sigv4 "aws:amz:$region:ssm" -H "X-Amz-Target: AmazonSSM.$1" -H 'Content-Type: application/x-amz-json-1.1' -d @- \
                -K <(about "iam/security-credentials/$(about iam/security-credentials/)" |
                  jq -r '"user = \(.AccessKeyId):\(.SecretAccessKey)\nheader = X-Amz-Security-Token:\(.Token)"') \
                "${AWS_ENDPOINT_URL_SSM:-https://ssm.$region.amazonaws.com}/"
            }
            export name=/holdfast/$HOLDFAST_STACK_TAG/$HOLDFAST_GROUP/ids/mongodb-key
            until key=$(jq -n '{Name: env.name, WithDecryption: true}' | parameters GetParameter | jq -er .Parameter.Value); do
              openssl rand -hex 48 | jq -R '{Name: env.name, Type: "SecureString", KeyId: env.HOLDFAST_SECRETS_KEY_ARN, Value: .}' | parameters PutParameter || true
              sleep 2
            done
            install -o mongodb -m 400 /dev/null /etc/mongod.key
            echo "$key" >/etc/mongod.key

            cat >/etc/systemd/system/mongod.service <<END
            [Unit]
            Wants=network-online.target
            After=network-online.target
            RequiresMountsFor=/data
            [Service]
            User=mongodb
            ExecStart=/opt/mongodb/bin/mongod --replSet $HOLDFAST_GROUP --bind_ip $HOLDFAST_ADDRESS --dbpath /data/mongodb --keyFile /etc/mongod.key --quiet
            LimitNOFILE=64000
            Restart=on-failure
            RestartSec=2
            [Install]
            WantedBy=multi-user.target
            END

            # A change here replaces the members, so this has only what all commands share.
            cat >/usr/lib/python3/dist-packages/replica_set.py <<'END'
            import json, os, sys, time
            from pymongo import MongoClient
            from pymongo.errors import PyMongoError, OperationFailure
            ME = os.environ.get('HOLDFAST_ADDRESS') or os.popen('hostname -I').read().split()[0]
            def server(host=ME, seconds=2):
                return MongoClient(host, directConnection=True, timeoutMS=seconds * 1000, username='__system', authSource='local',
                                   password=open('/etc/mongod.key').read().strip()).admin
            def primary(via=ME, seconds=2):
                host = server(via).command('hello').get('primary')
                return server(host, seconds) if host else None
            def address(member): return (member.get('host') or member['name']).split(':')[0]
            def reconfigure(on, change, force=False):
                config = on.command('replSetGetConfig')['config']
                members = change(config['members'], config['version'])
                if members != config['members']:
                    config.pop('term', None)
                    on.command('replSetReconfig', {**config, 'members': members, 'version': config['version'] + 1}, force=force)
            END
            systemctl daemon-reload
            systemctl enable mongod
            sync
            systemctl start mongod

            # A member's _id is its name. It is never used again, so a late Remove cannot hit the successor at that address.
            python3 -u - <<'END'
            from replica_set import *
            def add(members, version):
                return members if ME in map(address, members) else members + [{'_id': version, 'host': f'{ME}:27017'}]
            while True:
                for peer in os.environ['HOLDFAST_PEERS'].split():
                    try:
                        if 'setName' in server().command('hello'): sys.exit()
                        if os.environ['HOLDFAST_FOUNDS'] == '1':
                            server(seconds=30).command('replSetInitiate', {'_id': os.environ['HOLDFAST_GROUP'], 'members': add([], 0)})
                        elif (leader := primary(peer, 10)) is not None: reconfigure(leader, add)
                    except PyMongoError as error: print('not joined yet:', str(error)[:160])
                    time.sleep(1)
            END
          Members: |
            python3 - <<'END'
            from replica_set import *
            leader = primary()
            try: members = leader.command('replSetGetStatus')['members'] if leader is not None else []
            except PyMongoError: members = []
            head = next((m['optimeDate'] for m in members if m.get('self') and m['stateStr'] == 'PRIMARY'), None)
            def entry(m):
                state = m['stateStr']
                healthy = state == 'PRIMARY' or state == 'SECONDARY' and (head - m['optimeDate']).total_seconds() <= 15
                return {'Name': f"m{m['_id']}", 'Address': address(m), 'Votes': state != 'STARTUP2', 'Leader': state == 'PRIMARY', 'Healthy': healthy,
                        'Copying': not healthy and state in ('STARTUP2', 'SECONDARY', 'ROLLBACK')}
            print(json.dumps({'Quorum': True, 'Members': [entry(m) for m in members]} if head else {'Quorum': False}))
            END
          # Refuses if the others are no majority, or if none of them can take over. A member without a list is stopped.
          Leave: &leave |
            list=$(holdfast_members | jq -c '.Members // empty')
            if [ -n "$list" ]; then
              jq -e 'map(select(.Votes)) | 2 * (map(select(.Healthy and .Address != env.HOLDFAST_ADDRESS)) | length) > length' <<<"$list" || exit 65
              python3 - <<'END' || exit 65
            from replica_set import *
            if server().command('hello')['isWritablePrimary']: server(seconds=30).command('replSetStepDown', 120, secondaryCatchUpPeriodSecs=10)
            END
            fi
            systemctl stop mongod
          Stop: *leave
          Remove: |
            python3 - <<'END'
            from replica_set import *
            for name in os.environ['MEMBERS'].split():
                reconfigure(primary(seconds=5), lambda members, _: [m for m in members if f"m{m['_id']}" != name])
            END
          # MongoDB's forced reconfiguration. Writes that only the other members had are lost.
          Recover: |
            systemctl start mongod
            python3 - <<'END'
            from replica_set import *
            here = server(seconds=120)
            reconfigure(here, lambda members, _: [m for m in members if address(m) == ME], force=True)
            while not here.command('hello')['isWritablePrimary']: time.sleep(1)
            END
