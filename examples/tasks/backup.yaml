# yaml-language-server: $schema=../../schema/holdfast.schema.json
# An etcd cluster that is backed up every six hours. See docs/tasks/backup.md.
groups:
  settings:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.220, 10.0.2.220, 10.0.3.220] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small, IamInstanceProfile: { Name: settings-member } }
          Subnets: [subnet-1, subnet-2, subnet-3]
          Volumes:
            data: { Mount: /var/lib/etcd, Ebs: { VolumeSize: 20 } }
      Flavor: { Plugin: etcd }
      Backup: { Every: 6h, Keep: 28, Bucket: shop-backups }
      Protect: true
      Updating: { Duration: 3m }
      Repair: { UnhealthyTimeout: 2m } # also the wait before a restore's removed members are replaced
