# yaml-language-server: $schema=../../schema/holdfast.schema.json
# An encrypted etcd cluster whose certificates have DNS names. See docs/tasks/encryption.md.
groups:
  tokens:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.228, 10.0.2.228, 10.0.3.228] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: tokens-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: etcd
        Properties: { DnsNames: [tokens.example.internal, "*.tokens.example.internal"] }
      Updating: { Duration: 3m }
