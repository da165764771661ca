# yaml-language-server: $schema=../../schema/holdfast.schema.json
# An unencrypted etcd cluster, to be encrypted step by step. See docs/tasks/encryption.md.
groups:
  locks:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.221, 10.0.2.221, 10.0.3.221] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: locks-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
      Updating: { Duration: 10s } # for the local cloud; the default of 3m suits AWS
      Flavor: { Plugin: etcd }
      Encryption: none
