# yaml-language-server: $schema=../schema/holdfast.schema.json
# Spot workers over three subnets. In each, the first of three types with capacity is used.
groups:
  render:
    Properties:
      Allocation:
        Size: 6
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceMarketOptions: { MarketType: spot }
            MetadataOptions: { HttpTokens: required }
          InstanceTypes: [c6i.large, m6i.large, t3.large]
          Subnets: [subnet-1, subnet-2, subnet-3]
          Tags: { Name: render }
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - echo render > /etc/role
      # Spot instances vanish without being asked: launch the next ones first, and let more of them go at once.
      Repair:
        UnhealthyTimeout: 2m
        MaxUnhealthy: 50%
        LaunchFirst: true
      Updating:
        MaxUnavailable: 2
        MaxSurge: 2
