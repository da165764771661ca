# A copy of the group `postgres` of ../postgres.yaml, restored from its archive (docs/tasks/postgres-restore.md).
groups:
  postgres-drill:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.94] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-postgres-drill-member }
          Subnets: [subnet-1]
          Volumes:
            data: { Mount: /data, Ebs: { VolumeSize: 20 } }
      Flavor:
        Plugin: postgres
        Properties:
          Version: 17
          Etcd: { Cluster: postgres-etcd, Addresses: [10.0.1.91, 10.0.2.92, 10.0.3.93] }
          Database: shop
          Restore: { From: 's3://shop-backups/holdfast/prod/postgres/postgres-3f9a1c07b2de', Time: '2027-01-05T13:45:00Z' }
