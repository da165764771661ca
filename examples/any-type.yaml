# yaml-language-server: $schema=../schema/holdfast.schema.json
# Six transcoders on any current type with 2 to 4 vCPUs and at least 8 GiB, Arm or x86.
groups:
  transcoders:
    Properties:
      Allocation:
        Size: 6
      Instance:
        Plugin: aws/ec2-instance
        Properties:
          RunInstancesInput: {}
          InstanceRequirements:
            VCpuCount: { Min: 2, Max: 4 }
            MemoryMiB: { Min: 8192 }
            InstanceGenerations: [current]
            ExcludedInstanceTypes: ["r*"]
          ImageIds:
            x86_64: ami-0abc
            arm64: ami-0arm
          Subnets: [subnet-1, subnet-2, subnet-3]
      Flavor:
        Plugin: vanilla
