# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Two pets whose failed rollout is rolled back automatically. See docs/tasks/update.md#roll-back.
groups:
  checkout:
    Properties:
      Allocation: { LogicalIDs: [a, b] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          Volumes:
            data: { Mount: /srv/checkout, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - printf '[Unit]\nStartLimitIntervalSec=10min\n[Service]\nRestart=always\n' | install -Dm644 /dev/stdin /etc/systemd/system/checkout.service.d/restart.conf
            - systemctl enable --now checkout
          HealthCheck: { HTTP: { Port: 8080, Path: / } }
      Updating:
        HealthTimeout: 2m # enough for the local cloud; allow about 10m on AWS
        OnFailure: rollback
