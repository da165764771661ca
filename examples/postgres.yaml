# PostgreSQL with Patroni, and the etcd in which Patroni elects its primary (docs/tasks/postgres.md).
# Needs Debian 13. On its stock AMI, set `InstallSsmAgent: true` beside `RunInstancesInput`.
groups:
  postgres-etcd:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.91, 10.0.2.92, 10.0.3.93] }
      # A new member must stay healthy this long, so that a release that crashes late stops after one member.
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-postgres-etcd-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 8 } }
      # Patroni writes all the time, and never compacts. A full etcd allows no failover.
      Flavor: { Plugin: etcd, Properties: { Cluster: postgres-etcd, Compaction: { KeepFor: 1h } } }
  postgres:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.90, 10.0.2.90, 10.0.3.90] }
      Updating: { Duration: 3m }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            InstanceType: t3.small
            IamInstanceProfile: { Name: node-postgres-member }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            # It grows by itself. Before a restore, set VolumeSize to what `holdfast volume ls` shows.
            data: { Mount: /data, Ebs: { VolumeSize: 20, MaxVolumeSize: 1000 } }
      Flavor:
        Plugin: postgres
        Properties:
          Version: 17
          Etcd: { Cluster: postgres-etcd, Addresses: [10.0.1.91, 10.0.2.92, 10.0.3.93] }
          Database: shop
      # Archives the WAL all the time, and takes a base backup each day.
      Backup: { Every: 1d, Keep: 14, Bucket: shop-backups }
