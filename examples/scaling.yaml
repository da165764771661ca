# yaml-language-server: $schema=../schema/holdfast.schema.json
# One group for each way to scale. docs/tasks/scaling.md explains them.
groups:
  # Four instances during working hours, otherwise two.
  office:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
      Updating: { MaxUnavailable: 25% }
      Scaling:
        Min: 2
        Max: 8
        Schedules:
          - { Cron: 0 7 * * MON-FRI, Duration: 12h, TimeZone: Europe/Berlin, Min: 4 }

  # One instance for each 100 messages, and none while the queue is empty.
  mailers:
    Properties:
      Allocation: { Size: 0 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
      Updating: { MaxUnavailable: 25% }
      Scaling:
        Min: 0
        Max: 20
        Track:
          - Queue: https://sqs.eu-west-1.amazonaws.com/123456789012/mails
            PerInstance: 100

  # One instance for each 400 sessions.
  chat:
    Properties:
      Allocation: { Size: 1 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
      Updating: { MaxUnavailable: 25% }
      Scaling:
        Min: 1
        Max: 20
        Track:
          - Metric: { Namespace: Chat, Name: Sessions, Stat: Sum }
            PerInstance: 400

  # An instance can take 3,000 requests a minute. The target is lower, which leaves a reserve.
  storefront:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          TargetGroupARNs:
            - arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/storefront/73e2d6bc24d8a067
      Flavor: { Plugin: vanilla }
      Repair: { Rebalance: true } # return to a zone after its outage
      Updating: { MaxUnavailable: 25% }
      Scaling:
        Min: 2
        Max: 40
        Track:
          - TargetGroup: arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/storefront/73e2d6bc24d8a067
            RequestsPerMinute: 2400

  # The average CPU use stays at or below 60 %.
  encoders:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
      Updating: { MaxUnavailable: 25% }
      Scaling:
        Min: 2
        Max: 20
        Track:
          - CPU: 60
