# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Three web servers and a stopped fourth that has already booted. See docs/tasks/capacity.md#warm-pool.
groups:
  portal:
    Properties:
      Allocation: { Size: 3 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - until apt-get update; apt-get install -y nginx; do sleep 5; done
          HealthCheck: { HTTP: { Port: 80, Path: / } }
      Warm: { Size: 1 }
