# A web server with a health check of its own, and a command that stops its work before it is terminated.
groups:
  catalog:
    Properties:
      Allocation:
        Size: 3
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
          Subnets: [subnet-1, subnet-2, subnet-3]
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - until apt-get update; apt-get install -y nginx; do sleep 5; done
          HealthCheck:
            # The check runs on the node, so no port has to be open for it.
            HTTP: { Port: 80, Path: / }
          StopCommand:
            Command: systemctl stop nginx
            Timeout: 1m
      Repair:
        UnhealthyTimeout: 2m
        Rebalance: true
