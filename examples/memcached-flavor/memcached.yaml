groups:
  memcached:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor:
        Plugin: acme/memcached
        Properties: { Megabytes: 512 }
      Repair: { UnhealthyTimeout: 30s }
