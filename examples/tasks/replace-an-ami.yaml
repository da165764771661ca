# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Two pets that are updated one at a time, with a canary. See docs/tasks/update.md#replace-an-ami.
groups:
  blog:
    Properties:
      Allocation: { LogicalIDs: [a, b] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          Volumes:
            data: { Mount: /srv/blog, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - printf '[Unit]\nStartLimitIntervalSec=10min\n[Service]\nRestart=always\n' | install -Dm644 /dev/stdin /etc/systemd/system/blog.service.d/restart.conf
            - systemctl enable --now blog
          HealthCheck: { HTTP: { Port: 8080, Path: / } }
      Updating:
        Duration: 10s
        Canary: { Size: 1, Bake: 30s }
