# yaml-language-server: $schema=../schema/holdfast.schema.json
# Runs as it stands in an account with a default VPC: no subnet, security group or key pair has to be named.
# Two t3.micro with public addresses: some $12 a month each until `holdfast group destroy web`.
groups:
  web:
    Properties:
      Allocation:
        Size: 2
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            # The newest Amazon Linux 2023, looked up at each commit that changes Instance or Flavor.
            ImageId: resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64
            InstanceType: t3.micro
            # Without IamInstanceProfile instances get the control plane's own, for Systems Manager and nothing else.
          # Default subnets of the region, to be sure of two zones:
          # Subnets: [subnet-…, subnet-…]
          Tags:
            Name: holdfast-web
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/bash"
            - set -e
            # The SSM agent may hold the package lock while it updates itself (amazonlinux/amazon-linux-2023, issue 397).
            - until dnf install -y nginx; do sleep 5; done
            - systemctl enable --now nginx
      Updating:
        # One more runs during a roll, so that there are always two.
        MaxUnavailable: 0
        MaxSurge: 1
        Duration: 1m
        OnFailure: rollback
