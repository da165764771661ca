# yaml-language-server: $schema=../../schema/holdfast.schema.json
# Three web servers in a target group. See docs/tasks/traffic.md#load-balancers.
groups:
  site:
    Properties:
      Allocation: { Size: 3 }
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: { ImageId: ami-0abc, InstanceType: t3.small }
          Subnets: [subnet-1, subnet-2]
          TargetGroupARNs:
            - arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/site/0123456789abcdef
      Flavor:
        Plugin: vanilla
        Properties:
          Init: ["#!/bin/bash", "until dnf install -y nginx; do sleep 5; done", "systemctl enable --now nginx"]
      Repair: { Rebalance: true } # return to a zone after its outage
      Updating:
        MaxUnavailable: 0
        MaxSurge: 1
        DrainTimeout: 2m
