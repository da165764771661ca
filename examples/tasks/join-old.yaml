# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Stands in for a cluster that was set up by hand. See docs/tasks/migrate.md.
groups:
  old-directory:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.222, 10.0.2.222, 10.0.3.222] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: old-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
      Flavor: { Plugin: etcd }
      Encryption: none
