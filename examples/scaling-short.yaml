# yaml-language-server: $schema=../schema/holdfast.schema.json
groups:
  # An instance can take 3,000 requests a minute. A forecast finds the reserve at which 1 % of minutes have more.
  gallery:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          TargetGroupARNs:
            - arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/gallery/73e2d6bc24d8a067
      Flavor: { Plugin: vanilla }
      # The group has no headroom, so a rollout launches before it terminates.
      Updating: { MaxUnavailable: 0, MaxSurge: 50% }
      Repair: { Rebalance: true } # return to a zone after its outage
      Scaling:
        Min: 2
        Max: 40
        Short: 1%
        ScaleIn: { Most: 25% }
        Track:
          - TargetGroup: arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/gallery/73e2d6bc24d8a067
            RequestsPerMinute: 3000
