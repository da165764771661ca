# An etcd cluster of three. Each member keeps its address and its volume when its instance is replaced.
groups:
  etcd:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.230, 10.0.2.230, 10.0.3.230] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: etcd-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: etcd
        Properties:
          Compaction: { KeepFor: 1h } # otherwise etcd keeps every version of its keys until it is full
      Repair: { UnhealthyTimeout: 2m } # a reboot that takes longer costs the instance, but not its volume
      Updating: { Duration: 3m } # a new member must stay healthy this long before the next one is replaced
