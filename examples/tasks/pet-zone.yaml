# yaml-language-server: $schema=../../schema/holdfast.schema.json
# One pet with a volume, which can be restored in a second zone. See docs/tasks/backup.md.
groups:
  builds:
    Properties:
      Allocation: { LogicalIDs: [10.0.1.232] }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          Volumes:
            home: { Mount: /var/lib/jenkins, Ebs: { VolumeSize: 20 } }
      Flavor: { Plugin: vanilla, Properties: { HealthCheck: { HTTP: { Port: 8080, Path: /login } } } }
