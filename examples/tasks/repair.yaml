# yaml-language-server: $schema=../../schema/holdfast.schema.json
# One pet with a volume, which is replaced when its health check fails. See docs/tasks/repair.md.
groups:
  tickets:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.231] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1]
          Volumes:
            data: { Mount: /srv/tickets, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - printf '[Unit]\nStartLimitIntervalSec=10min\n[Service]\nRestart=always\n' | install -Dm644 /dev/stdin /etc/systemd/system/tickets.service.d/restart.conf
            - systemctl enable --now tickets
          HealthCheck: { HTTP: { Port: 8080, Path: / } }
      Repair: { UnhealthyTimeout: 2m }
