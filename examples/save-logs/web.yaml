groups:
  web:
    Properties:
      Allocation: { Size: 3 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
      Repair: { Rebalance: true }
      Hooks:
        BeforeEnd:
          Timeout: 10m
          Function: arn:aws:lambda:eu-west-1:123456789012:function:save-logs
