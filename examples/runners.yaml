# Runners of a CI system: each does one job and shuts itself down. A new one takes its place.
groups:
  runners:
    Properties:
      Allocation:
        Size: 4
      Ephemeral: true
      # A smaller size is reached as runners finish. Only those left after this time are terminated.
      ScaleInTimeout: 2h
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput:
            ImageId: ami-0abc
            # Its role may set the tag below: see docs/tasks/capacity.md#ephemeral-instances.
            IamInstanceProfile: { Name: runner }
          InstanceTypes: [t3.medium, t3.large]
          Subnets: [subnet-1, subnet-2, subnet-3]
      Flavor:
        Plugin: vanilla
        Properties:
          Init:
            - "#!/bin/sh"
            - /opt/runner/register --ephemeral
            # The tag reports the job as done, so that a short one is no failed launch.
            - /opt/runner/run && aws ec2 create-tags --region "$(cloud-init query v1.region)" --resources "$(cloud-init query v1.instance_id)" --tags Key=holdfast.job,Value=done
            - shutdown -h now
      Updating:
        # A new image comes with the next runner: no job is cut off for it.
        Strategy: opportunistic
