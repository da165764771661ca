# Ten web servers over three zones, the cheaper type first, with a careful roll.
groups:
  shop:
    Properties:
      Allocation:
        Size: 10
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: resolve:ssm:/aws/service/canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id
            SecurityGroupIds: [sg-2]
            BlockDeviceMappings:
              # Ubuntu's root device. Amazon Linux and Debian have /dev/xvda.
              - DeviceName: /dev/sda1
                Ebs: { VolumeSize: 20, VolumeType: gp3, DeleteOnTermination: true }
          InstanceTypes: [t3.small, t3.medium]
          Subnets: [subnet-1, subnet-2, subnet-3]
          Tags:
            Name: shop
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - until apt-get update; apt-get install -y nginx; do sleep 5; done
          HealthCheck:
            HTTP: { Port: 80, Path: / }
          Tags:
            tier: web
      Updating:
        MaxUnavailable: 20%
        MaxSurge: 1
        Duration: 30s
        Canary: { Size: 1, Bake: 10m }
        OnFailure: rollback
        MaintenanceWindows:
          - { Cron: "0 2 * * MON-FRI", Duration: 3h, TimeZone: Europe/Berlin }
      Repair:
        UnhealthyTimeout: 5m
        MaxUnhealthy: 20%
        Rebalance: true
      Alarm: true
