# yaml-language-server: $schema=../../schema/holdfast.schema.json
# An etcd cluster whose rollouts wait for an approval after the first member. See docs/tasks/upgrade-cluster.md.
groups:
  leases:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.224, 10.0.2.224, 10.0.3.224] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: leases-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 20 } }
      Flavor: { Plugin: etcd }
      Updating:
        Duration: 3m
        Checkpoints: [{ At: 33%, Wait: approval }]
        OnFailure: pause
