# Two relays whose addresses others have on their lists: each is launched on a network interface that stays.
groups:
  relays:
    Properties:
      Allocation: { LogicalIDs: [north, south] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          NetworkInterfaceIds: { north: eni-0abc, south: eni-0def }   # subnet, security groups and addresses are theirs
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - printf '[Unit]\nStartLimitIntervalSec=10min\n[Service]\nRestart=always\n' | install -Dm644 /dev/stdin /etc/systemd/system/relay.service.d/restart.conf
            - systemctl enable --now relay
