# yaml-language-server: $schema=../../schema/holdfast.schema.json
# The first group of a repository. See docs/tasks/git.md.
groups:
  forum:
    Properties:
      Allocation: { Size: 2 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
      Flavor: { Plugin: vanilla }
