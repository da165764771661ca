# Vault with integrated storage, with the flavor `cluster` (docs/tasks/any-cluster.md). The image needs `vault` and `jq`:
# `debian-image.sh vault` builds one. Open ports 8200 and 8201 between members.
# The unseal key and the root token are in the SSM parameter /holdfast/CONTROL_PLANE/vault/ids/vault-keys, which a destroy keeps.
# Before you store real secrets, add TLS and backups, unseal with KMS, and give `vault-api` a token with only the rights that it needs.
groups:
  vault:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.85, 10.0.2.85, 10.0.3.85] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-vault-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: cluster
        Properties:
          Quorum: majority
          Init: |
            set -eo pipefail
            # An automatic update would change the version outside any rollout.
            [ ! -d /etc/apt ] || echo 'Unattended-Upgrade::Package-Blacklist { "vault"; };' >/etc/apt/apt.conf.d/vault.conf
            mkdir -p /data/vault
            cat >/etc/vault.hcl <<END
            disable_mlock = true
            api_addr = "http://$HOLDFAST_ADDRESS:8200"
            cluster_addr = "https://$HOLDFAST_ADDRESS:8201"
            listener "tcp" { address = "0.0.0.0:8200" tls_disable = true }
            storage "raft" {
              path = "/data/vault"
              $([ "$HOLDFAST_FOUNDS" = 1 ] || printf 'retry_join { leader_api_addr = "http://%s:8200" }\n' $HOLDFAST_PEERS)
            }
            END

            # vault-keys ACTION: calls Parameter Store for the keys, with the request on standard input. The role `member` may write below ids/.
            echo "name=/holdfast/$HOLDFAST_STACK_TAG/$HOLDFAST_GROUP/ids/vault-keys endpoint=$AWS_ENDPOINT_URL_SSM" >/etc/vault-keys.env
            install /dev/stdin /usr/local/bin/vault-keys <<'END'
            #!/bin/bash
            . /etc/vault-keys.env
            token=$(curl -sSf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 600' 169.254.169.254/latest/api/token)
            about() { curl -sSf -H "X-aws-ec2-metadata-token: $token" "169.254.169.254/latest/meta-data/$1"; }
            region=$(about placement/region)
            jq --arg name "$name" '.Name = $name' |
              curl -sSf -m 10 --aws-sigv4 "aws:amz:$region:ssm" -H "X-Amz-Target: AmazonSSM.$1" -H 'Content-Type: application/x-amz-json-1.1' -d @- \
                -K <(about "iam/security-credentials/$(about iam/security-credentials/)" |
                  jq -r '"user = \(.AccessKeyId):\(.SecretAccessKey)\nheader = X-Amz-Security-Token:\(.Token)"') \
                "${endpoint:-https://ssm.$region.amazonaws.com}/"
            END
            install /dev/stdin /usr/local/bin/vault-api <<'END'
            #!/bin/bash
            exec curl -sSL -m 5 --fail-with-body -H @<(jq -r '"X-Vault-Token: \(.root_token)"' /run/vault-keys) "127.0.0.1:8200/v1/$1" "${@:2}"
            END
            # Each attempt reads the keys again, because the parameter may still have those of a destroyed cluster.
            install /dev/stdin /usr/local/bin/vault-unseal <<'END'
            #!/bin/bash
            set -o pipefail
            umask 077
            until keys=$(vault-keys GetParameter <<<'{"WithDecryption": true}' | jq -er .Parameter.Value) && echo "$keys" >/run/vault-keys &&
              jq '{key: .keys[0]}' /run/vault-keys | vault-api sys/unseal -d @- | grep -q '"sealed":false'; do sleep 3; done
            END
            unit() { printf '[Service]\nExecStart=%s\nRestart=on-failure\nRestartSec=2\n[Install]\nWantedBy=%s\n' "$2" "$3" >"/etc/systemd/system/$1.service"; }
            unit vault "$(command -v vault) server -config /etc/vault.hcl" multi-user.target
            unit vault-unseal /usr/local/bin/vault-unseal vault.service
            systemctl enable --now vault vault-unseal

            [ "$HOLDFAST_FOUNDS" = 1 ] || exit 0
            keys=$(curl -sSf --retry 60 --retry-delay 1 --retry-connrefused -d '{"secret_shares": 1, "secret_threshold": 1}' 127.0.0.1:8200/v1/sys/init)
            until jq '{Type: "SecureString", KeyId: env.HOLDFAST_SECRETS_KEY_ARN, Overwrite: true, Value: tojson}' <<<"$keys" | vault-keys PutParameter; do sleep 2; done
          Members: |
            leader=$(vault-api sys/leader) || exit
            [ -n "$(jq -r .leader_address <<<"$leader")" ] || { echo '{"Quorum": false}'; exit; }
            vault-api sys/storage/raft/autopilot/state | jq -ce '{Quorum: true, Members: [.data.servers[]
              | {Name: .id, Address: (.address | split(":")[0]), Votes: (.status != "non-voter"), Healthy: .healthy, Leader: (.status == "leader")}]}'
          # Refuses if the other healthy voters are no majority. Vault stays listed when it stops, so Stop is the same command.
          Leave: &leave |
            needed=$(holdfast_members | jq '.Members // empty | map(select(.Votes))
              | 2 * (map(select(.Healthy and .Address != env.HOLDFAST_ADDRESS)) | length) <= length')
            [ "$needed" != true ] || exit 65
            systemctl stop vault
          Stop: *leave
          Remove: |
            for id in $MEMBERS; do vault-api sys/storage/raft/remove-peer -d "{\"server_id\": \"$id\"}" || exit; done
