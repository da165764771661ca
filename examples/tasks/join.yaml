# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Three etcd members that join a running cluster. See docs/tasks/migrate.md.
groups:
  directory:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.223, 10.0.2.223, 10.0.3.223] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: directory-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
      Updating: { Duration: 10s } # for the local cloud; the default of 3m suits AWS
      Flavor:
        Plugin: etcd
        Properties:
          Cluster: directory
          Join: [10.0.1.222, 10.0.2.222, 10.0.3.222]
