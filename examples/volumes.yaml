# Two machines of a journal that keep their data: each address has a disk of its own, whichever instance is behind it.
groups:
  journal:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.210, 10.0.2.210] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: m6i.large }
          Subnets: [subnet-1, subnet-2]
          Volumes:
            data:
              Mount: /srv/journal
              Ebs: { VolumeSize: 100, MaxVolumeSize: 1000 }   # gp3; it grows by itself, in place
      Flavor:
        Plugin: vanilla
        Properties:
          Init:   # runs when the disk is mounted
            - "#!/bin/sh"
            - printf '[Unit]\nStartLimitIntervalSec=10min\n[Service]\nRestart=always\n' | install -Dm644 /dev/stdin /etc/systemd/system/journal.service.d/restart.conf
            - systemctl enable --now journal
          HealthCheck: { Command: systemctl is-active journal }   # without it, a dead service is never replaced
      Repair:
        # A failed pet is down until this timeout ends; the default is 10m. A reboot that takes longer then costs the instance
        # and its root disk, but not the volume. A StopCommand, or the Stop of a cluster with a leader, can add
        # Updating.DrainTimeout to the repair of a failed host, because the command waits for the dead node.
        UnhealthyTimeout: 2m
