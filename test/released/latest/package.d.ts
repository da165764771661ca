import * as z from 'zod';
import { Duration, RemovalPolicy, Size, ITaggableV2, TagManager } from 'aws-cdk-lib';
import { Construct, IDependable, IConstruct } from 'constructs';
import { IRole, IManagedPolicy, IGrantable, Role, IPrincipal, IInstanceProfile, Grant } from 'aws-cdk-lib/aws-iam';
import { IFunction, Function } from 'aws-cdk-lib/aws-lambda';
import { RetentionDays } from 'aws-cdk-lib/aws-logs';
import { IBucket, Bucket } from 'aws-cdk-lib/aws-s3';
import { ITopic } from 'aws-cdk-lib/aws-sns';
import { StateMachine } from 'aws-cdk-lib/aws-stepfunctions';
import { IVpc, SubnetSelection, ISecurityGroup, IMachineImage, InstanceArchitecture, MachineImageConfig, InstanceType, UserData, IConnectable, Connections } from 'aws-cdk-lib/aws-ec2';
import { IKey } from 'aws-cdk-lib/aws-kms';
import { IRepository } from 'aws-cdk-lib/aws-ecr';
import { NetworkLoadBalancer, IApplicationLoadBalancerTarget, INetworkLoadBalancerTarget, IApplicationTargetGroup, LoadBalancerTargetProps, INetworkTargetGroup } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { MetricOptions, Metric } from 'aws-cdk-lib/aws-cloudwatch';
import { IHostedZone } from 'aws-cdk-lib/aws-route53';

declare const EC2_INSTANCE_NAMES: readonly ["aws/ec2-instance", 'instance-aws', 'instance-aws/ec2-instance'];
declare const ec2PropertiesSchema: z.ZodObject<{
    RunInstancesInput: z.ZodObject<{
        ImageId: z.ZodOptional<z.ZodString>;
        InstanceType: z.ZodOptional<z.ZodString>;
        KeyName: z.ZodOptional<z.ZodString>;
        SubnetId: z.ZodOptional<z.ZodString>;
        SecurityGroupIds: z.ZodOptional<z.ZodArray<z.ZodString>>;
        SecurityGroups: z.ZodOptional<z.ZodArray<z.ZodString>>;
        BlockDeviceMappings: z.ZodOptional<z.ZodArray<z.ZodObject<{
            DeviceName: z.ZodString;
            Ebs: z.ZodOptional<z.ZodObject<{
                DeleteOnTermination: z.ZodOptional<z.ZodBoolean>;
                Encrypted: z.ZodOptional<z.ZodBoolean>;
                Iops: z.ZodOptional<z.ZodInt>;
                KmsKeyId: z.ZodOptional<z.ZodString>;
                OutpostArn: z.ZodOptional<z.ZodString>;
                SnapshotId: z.ZodOptional<z.ZodString>;
                Throughput: z.ZodOptional<z.ZodInt>;
                VolumeSize: z.ZodOptional<z.ZodInt>;
                VolumeType: z.ZodOptional<z.ZodEnum<{
                    gp2: "gp2";
                    gp3: "gp3";
                    io1: "io1";
                    io2: "io2";
                    sc1: "sc1";
                    st1: "st1";
                    standard: "standard";
                }>>;
                VolumeInitializationRate: z.ZodOptional<z.ZodInt>;
                EbsCardIndex: z.ZodOptional<z.ZodInt>;
                AvailabilityZone: z.ZodOptional<z.ZodNever>;
                AvailabilityZoneId: z.ZodOptional<z.ZodNever>;
            }, z.core.$strict>>;
            NoDevice: z.ZodOptional<z.ZodString>;
            VirtualName: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>>;
        IamInstanceProfile: z.ZodOptional<z.ZodObject<{
            Arn: z.ZodOptional<z.ZodString>;
            Name: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>;
        UserData: z.ZodOptional<z.ZodString>;
        Monitoring: z.ZodOptional<z.ZodObject<{
            Enabled: z.ZodBoolean;
            MetricCategoryIds: z.ZodOptional<z.ZodArray<z.ZodString>>;
        }, z.core.$strict>>;
        EbsOptimized: z.ZodOptional<z.ZodBoolean>;
        NetworkInterfaces: z.ZodOptional<z.ZodArray<z.ZodObject<{
            AssociatePublicIpAddress: z.ZodOptional<z.ZodBoolean>;
            AssociateCarrierIpAddress: z.ZodOptional<z.ZodBoolean>;
            DeleteOnTermination: z.ZodOptional<z.ZodLiteral<true>>;
            Description: z.ZodOptional<z.ZodString>;
            DeviceIndex: z.ZodOptional<z.ZodInt>;
            Groups: z.ZodOptional<z.ZodArray<z.ZodString>>;
            InterfaceType: z.ZodOptional<z.ZodString>;
            Ipv4PrefixCount: z.ZodOptional<z.ZodInt>;
            Ipv6AddressCount: z.ZodOptional<z.ZodInt>;
            Ipv6PrefixCount: z.ZodOptional<z.ZodInt>;
            NetworkCardIndex: z.ZodOptional<z.ZodInt>;
            PrimaryIpv6: z.ZodOptional<z.ZodBoolean>;
            SecondaryPrivateIpAddressCount: z.ZodOptional<z.ZodInt>;
            SubnetId: z.ZodOptional<z.ZodString>;
            ConnectionTrackingSpecification: z.ZodOptional<z.ZodObject<{
                TcpEstablishedTimeout: z.ZodOptional<z.ZodInt>;
                UdpStreamTimeout: z.ZodOptional<z.ZodInt>;
                UdpTimeout: z.ZodOptional<z.ZodInt>;
            }, z.core.$strict>>;
            EnaQueueCount: z.ZodOptional<z.ZodInt>;
            EnaSrdSpecification: z.ZodOptional<z.ZodObject<{
                EnaSrdEnabled: z.ZodOptional<z.ZodBoolean>;
                EnaSrdUdpSpecification: z.ZodOptional<z.ZodObject<{
                    EnaSrdUdpEnabled: z.ZodOptional<z.ZodBoolean>;
                }, z.core.$strict>>;
            }, z.core.$strict>>;
            Ipv4Prefixes: z.ZodOptional<z.ZodNever>;
            Ipv6Prefixes: z.ZodOptional<z.ZodNever>;
            NetworkInterfaceId: z.ZodOptional<z.ZodNever>;
            PrivateIpAddress: z.ZodOptional<z.ZodNever>;
            PrivateIpAddresses: z.ZodOptional<z.ZodNever>;
            Ipv6Addresses: z.ZodOptional<z.ZodNever>;
        }, z.core.$strict>>>;
        SecondaryInterfaces: z.ZodOptional<z.ZodArray<z.ZodObject<{
            DeleteOnTermination: z.ZodOptional<z.ZodLiteral<true>>;
            DeviceIndex: z.ZodOptional<z.ZodInt>;
            PrivateIpAddressCount: z.ZodOptional<z.ZodInt>;
            SecondarySubnetId: z.ZodOptional<z.ZodString>;
            InterfaceType: z.ZodOptional<z.ZodLiteral<"secondary">>;
            NetworkCardIndex: z.ZodOptional<z.ZodInt>;
            PrivateIpAddresses: z.ZodOptional<z.ZodNever>;
        }, z.core.$strict>>>;
        Placement: z.ZodOptional<z.ZodObject<{
            Affinity: z.ZodOptional<z.ZodString>;
            AvailabilityZone: z.ZodOptional<z.ZodString>;
            AvailabilityZoneId: z.ZodOptional<z.ZodString>;
            GroupId: z.ZodOptional<z.ZodString>;
            GroupName: z.ZodOptional<z.ZodString>;
            HostId: z.ZodOptional<z.ZodString>;
            HostResourceGroupArn: z.ZodOptional<z.ZodString>;
            PartitionNumber: z.ZodOptional<z.ZodInt>;
            SpreadDomain: z.ZodOptional<z.ZodNever>;
            Tenancy: z.ZodOptional<z.ZodEnum<{
                dedicated: "dedicated";
                default: "default";
                host: "host";
            }>>;
        }, z.core.$strict>>;
        MetadataOptions: z.ZodOptional<z.ZodObject<{
            HttpEndpoint: z.ZodOptional<z.ZodEnum<{
                disabled: "disabled";
                enabled: "enabled";
            }>>;
            HttpProtocolIpv6: z.ZodOptional<z.ZodEnum<{
                disabled: "disabled";
                enabled: "enabled";
            }>>;
            HttpPutResponseHopLimit: z.ZodOptional<z.ZodInt>;
            HttpTokens: z.ZodOptional<z.ZodEnum<{
                optional: "optional";
                required: "required";
            }>>;
            InstanceMetadataTags: z.ZodOptional<z.ZodEnum<{
                disabled: "disabled";
                enabled: "enabled";
            }>>;
        }, z.core.$strict>>;
        InstanceMarketOptions: z.ZodOptional<z.ZodObject<{
            MarketType: z.ZodOptional<z.ZodEnum<{
                "capacity-block": "capacity-block";
                spot: "spot";
            }>>;
            SpotOptions: z.ZodOptional<z.ZodObject<{
                InstanceInterruptionBehavior: z.ZodOptional<z.ZodLiteral<"terminate">>;
                MaxPrice: z.ZodOptional<z.ZodString>;
                SpotInstanceType: z.ZodOptional<z.ZodLiteral<"one-time">>;
                BlockDurationMinutes: z.ZodOptional<z.ZodNever>;
                ValidUntil: z.ZodOptional<z.ZodNever>;
            }, z.core.$strict>>;
        }, z.core.$strict>>;
        CreditSpecification: z.ZodOptional<z.ZodObject<{
            CpuCredits: z.ZodEnum<{
                standard: "standard";
                unlimited: "unlimited";
            }>;
        }, z.core.$strict>>;
        CpuOptions: z.ZodOptional<z.ZodObject<{
            AmdSevSnp: z.ZodOptional<z.ZodEnum<{
                disabled: "disabled";
                enabled: "enabled";
            }>>;
            NestedVirtualization: z.ZodOptional<z.ZodEnum<{
                disabled: "disabled";
                enabled: "enabled";
            }>>;
            CoreCount: z.ZodOptional<z.ZodInt>;
            ThreadsPerCore: z.ZodOptional<z.ZodInt>;
        }, z.core.$strict>>;
        LaunchTemplate: z.ZodOptional<z.ZodObject<{
            LaunchTemplateId: z.ZodOptional<z.ZodString>;
            LaunchTemplateName: z.ZodOptional<z.ZodString>;
            Version: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>;
        HibernationOptions: z.ZodOptional<z.ZodObject<{
            Configured: z.ZodBoolean;
        }, z.core.$strict>>;
        CapacityReservationSpecification: z.ZodOptional<z.ZodObject<{
            CapacityReservationPreference: z.ZodOptional<z.ZodEnum<{
                "capacity-reservations-only": "capacity-reservations-only";
                none: "none";
                open: "open";
            }>>;
            CapacityReservationTarget: z.ZodOptional<z.ZodObject<{
                CapacityReservationId: z.ZodOptional<z.ZodString>;
                CapacityReservationResourceGroupArn: z.ZodOptional<z.ZodString>;
            }, z.core.$strict>>;
        }, z.core.$strict>>;
        EnclaveOptions: z.ZodOptional<z.ZodObject<{
            Enabled: z.ZodBoolean;
        }, z.core.$strict>>;
        EnablePrimaryIpv6: z.ZodOptional<z.ZodBoolean>;
        LicenseSpecifications: z.ZodOptional<z.ZodArray<z.ZodObject<{
            LicenseConfigurationArn: z.ZodString;
        }, z.core.$strict>>>;
        MaintenanceOptions: z.ZodOptional<z.ZodObject<{
            AutoRecovery: z.ZodOptional<z.ZodEnum<{
                default: "default";
                disabled: "disabled";
            }>>;
        }, z.core.$strict>>;
        NetworkPerformanceOptions: z.ZodOptional<z.ZodObject<{
            BandwidthWeighting: z.ZodOptional<z.ZodEnum<{
                default: "default";
                "ebs-1": "ebs-1";
                "vpc-1": "vpc-1";
            }>>;
        }, z.core.$strict>>;
        PrivateDnsNameOptions: z.ZodOptional<z.ZodObject<{
            HostnameType: z.ZodOptional<z.ZodEnum<{
                "ip-name": "ip-name";
                "resource-name": "resource-name";
            }>>;
            EnableResourceNameDnsARecord: z.ZodOptional<z.ZodBoolean>;
            EnableResourceNameDnsAAAARecord: z.ZodOptional<z.ZodBoolean>;
        }, z.core.$strict>>;
        InstanceInitiatedShutdownBehavior: z.ZodOptional<z.ZodEnum<{
            stop: "stop";
            terminate: "terminate";
        }>>;
        Ipv6AddressCount: z.ZodOptional<z.ZodInt>;
        KernelId: z.ZodOptional<z.ZodString>;
        RamdiskId: z.ZodOptional<z.ZodString>;
        DisableApiStop: z.ZodOptional<z.ZodBoolean>;
        MinCount: z.ZodOptional<z.ZodNever>;
        MaxCount: z.ZodOptional<z.ZodNever>;
        ClientToken: z.ZodOptional<z.ZodNever>;
        DryRun: z.ZodOptional<z.ZodNever>;
        Operator: z.ZodOptional<z.ZodNever>;
        AdditionalInfo: z.ZodOptional<z.ZodNever>;
        PrivateIpAddress: z.ZodOptional<z.ZodNever>;
        Ipv6Addresses: z.ZodOptional<z.ZodNever>;
        TagSpecifications: z.ZodOptional<z.ZodNever>;
        DisableApiTermination: z.ZodOptional<z.ZodNever>;
        ElasticGpuSpecification: z.ZodOptional<z.ZodNever>;
        ElasticInferenceAccelerators: z.ZodOptional<z.ZodNever>;
    }, z.core.$strict>;
    UserDataBase64: z.ZodOptional<z.ZodString>;
    InstallSsmAgent: z.ZodOptional<z.ZodBoolean>;
    Tags: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodString>>;
    Subnets: z.ZodOptional<z.ZodArray<z.ZodString>>;
    InstanceTypes: z.ZodOptional<z.ZodArray<z.ZodString>>;
    InstanceRequirements: z.ZodOptional<z.ZodObject<{
        VCpuCount: z.ZodObject<{
            Min: z.ZodInt;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>;
        MemoryMiB: z.ZodObject<{
            Min: z.ZodInt;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>;
        ArchitectureTypes: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            arm64: "arm64";
            x86_64: "x86_64";
        }>>>;
        InstanceGenerations: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            current: "current";
            previous: "previous";
        }>>>;
        ExcludedInstanceTypes: z.ZodOptional<z.ZodArray<z.ZodString>>;
        AllowedInstanceTypes: z.ZodOptional<z.ZodArray<z.ZodString>>;
        CpuManufacturers: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            "amazon-web-services": "amazon-web-services";
            amd: "amd";
            apple: "apple";
            intel: "intel";
        }>>>;
        MemoryGiBPerVCpu: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        BurstablePerformance: z.ZodOptional<z.ZodEnum<{
            excluded: "excluded";
            included: "included";
            required: "required";
        }>>;
        BareMetal: z.ZodOptional<z.ZodEnum<{
            excluded: "excluded";
            included: "included";
            required: "required";
        }>>;
        LocalStorage: z.ZodOptional<z.ZodEnum<{
            excluded: "excluded";
            included: "included";
            required: "required";
        }>>;
        LocalStorageTypes: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            hdd: "hdd";
            ssd: "ssd";
        }>>>;
        TotalLocalStorageGB: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        NetworkInterfaceCount: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        NetworkBandwidthGbps: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        BaselineEbsBandwidthMbps: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        AcceleratorCount: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        AcceleratorTypes: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            fpga: "fpga";
            gpu: "gpu";
            inference: "inference";
            media: "media";
        }>>>;
        AcceleratorManufacturers: z.ZodOptional<z.ZodArray<z.ZodEnum<{
            "amazon-web-services": "amazon-web-services";
            amd: "amd";
            habana: "habana";
            nvidia: "nvidia";
            xilinx: "xilinx";
        }>>>;
        AcceleratorNames: z.ZodOptional<z.ZodArray<z.ZodString>>;
        AcceleratorTotalMemoryMiB: z.ZodOptional<z.ZodObject<{
            Min: z.ZodOptional<z.ZodNumber>;
            Max: z.ZodOptional<z.ZodNumber>;
        }, z.core.$strict>>;
        RequireHibernateSupport: z.ZodOptional<z.ZodBoolean>;
        RequireEncryptionInTransit: z.ZodOptional<z.ZodBoolean>;
        BaselinePerformanceFactors: z.ZodOptional<z.ZodObject<{
            Cpu: z.ZodObject<{
                References: z.ZodArray<z.ZodObject<{
                    InstanceFamily: z.ZodString;
                }, z.core.$strict>>;
            }, z.core.$strict>;
        }, z.core.$strict>>;
        OnDemandMaxPricePercentageOverLowestPrice: z.ZodOptional<z.ZodInt>;
        SpotMaxPricePercentageOverLowestPrice: z.ZodOptional<z.ZodInt>;
        MaxSpotPriceAsPercentageOfOptimalOnDemandPrice: z.ZodOptional<z.ZodInt>;
    }, z.core.$strict>>;
    ImageIds: z.ZodOptional<z.ZodObject<{
        x86_64: z.ZodOptional<z.ZodString>;
        arm64: z.ZodOptional<z.ZodString>;
    }, z.core.$strict>>;
    TargetGroupARNs: z.ZodOptional<z.ZodArray<z.ZodString>>;
    Volumes: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodObject<{
        Mount: z.ZodString;
        BeforeServices: z.ZodOptional<z.ZodBoolean>;
        Ebs: z.ZodObject<{
            VolumeSize: z.ZodOptional<z.ZodInt>;
            VolumeType: z.ZodOptional<z.ZodEnum<{
                gp2: "gp2";
                gp3: "gp3";
                io1: "io1";
                io2: "io2";
                sc1: "sc1";
                st1: "st1";
                standard: "standard";
            }>>;
            Iops: z.ZodOptional<z.ZodInt>;
            Throughput: z.ZodOptional<z.ZodInt>;
            Encrypted: z.ZodOptional<z.ZodBoolean>;
            KmsKeyId: z.ZodOptional<z.ZodString>;
            SnapshotId: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>;
    }, z.core.$strict>>>;
    NetworkInterfaceIds: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodString>>;
    AttachVolumeInputs: z.ZodOptional<z.ZodNever>;
}, z.core.$strict>;
type Ec2Properties = z.infer<typeof ec2PropertiesSchema>;

declare const propertiesSchema: z.ZodObject<{
    Allocation: z.ZodOptional<z.ZodNullable<z.ZodObject<{
        Size: z.ZodOptional<z.ZodInt>;
        LogicalIDs: z.ZodOptional<z.ZodNullable<z.ZodArray<z.ZodString>>>;
    }, z.core.$strict>>>;
    Updating: z.ZodOptional<z.ZodNullable<z.ZodObject<{
        MaxUnavailable: z.ZodOptional<z.ZodUnion<readonly [z.ZodInt, z.ZodString]>>;
        MaxSurge: z.ZodOptional<z.ZodUnion<readonly [z.ZodInt, z.ZodString]>>;
        Duration: z.ZodOptional<z.ZodString>;
        Count: z.ZodOptional<z.ZodInt>;
        SkipBeforeInstanceDestroy: z.ZodOptional<z.ZodNullable<z.ZodLiteral<"drain">>>;
        DrainTimeout: z.ZodOptional<z.ZodString>;
        HealthTimeout: z.ZodOptional<z.ZodString>;
        Canary: z.ZodOptional<z.ZodObject<{
            Size: z.ZodUnion<readonly [z.ZodInt, z.ZodString]>;
            Bake: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>;
        Checkpoints: z.ZodOptional<z.ZodArray<z.ZodObject<{
            At: z.ZodString;
            Wait: z.ZodUnion<readonly [z.ZodLiteral<"approval">, z.ZodString]>;
        }, z.core.$strict>>>;
        Bake: z.ZodOptional<z.ZodString>;
        MaxFailures: z.ZodOptional<z.ZodInt>;
        OnFailure: z.ZodOptional<z.ZodEnum<{
            continue: "continue";
            pause: "pause";
            rollback: "rollback";
        }>>;
        Alarms: z.ZodOptional<z.ZodArray<z.ZodString>>;
        Deadline: z.ZodOptional<z.ZodString>;
        MaintenanceWindows: z.ZodOptional<z.ZodArray<z.ZodObject<{
            Cron: z.ZodString;
            Duration: z.ZodOptional<z.ZodString>;
            Until: z.ZodOptional<z.ZodString>;
            TimeZone: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>>;
        AllowQuorumLoss: z.ZodOptional<z.ZodBoolean>;
        Strategy: z.ZodOptional<z.ZodEnum<{
            opportunistic: "opportunistic";
            rolling: "rolling";
        }>>;
    }, z.core.$strict>>>;
    Repair: z.ZodOptional<z.ZodObject<{
        Enabled: z.ZodOptional<z.ZodBoolean>;
        Grace: z.ZodOptional<z.ZodString>;
        UnhealthyTimeout: z.ZodOptional<z.ZodString>;
        MaxUnhealthy: z.ZodOptional<z.ZodUnion<readonly [z.ZodInt, z.ZodString]>>;
        LaunchFirst: z.ZodOptional<z.ZodBoolean>;
        Rebalance: z.ZodOptional<z.ZodBoolean>;
    }, z.core.$strict>>;
    Scaling: z.ZodOptional<z.ZodObject<{
        Min: z.ZodInt;
        Max: z.ZodInt;
        Track: z.ZodOptional<z.ZodArray<z.ZodObject<{
            Queue: z.ZodOptional<z.ZodString>;
            TargetGroup: z.ZodOptional<z.ZodString>;
            Metric: z.ZodOptional<z.ZodObject<{
                Namespace: z.ZodString;
                Name: z.ZodString;
                Dimensions: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodString>>;
                Stat: z.ZodString;
                WhenMissing: z.ZodOptional<z.ZodEnum<{
                    unknown: "unknown";
                    zero: "zero";
                }>>;
            }, z.core.$strict>>;
            CPU: z.ZodOptional<z.ZodInt>;
            PerInstance: z.ZodOptional<z.ZodInt>;
            RequestsPerMinute: z.ZodOptional<z.ZodInt>;
        }, z.core.$strict>>>;
        Short: z.ZodOptional<z.ZodString>;
        Rules: z.ZodOptional<z.ZodArray<z.ZodObject<{
            Alarm: z.ZodString;
            Change: z.ZodString;
            Cooldown: z.ZodOptional<z.ZodString>;
        }, z.core.$strict>>>;
        ScaleIn: z.ZodOptional<z.ZodObject<{
            Enabled: z.ZodOptional<z.ZodBoolean>;
            After: z.ZodOptional<z.ZodString>;
            Most: z.ZodOptional<z.ZodUnion<readonly [z.ZodInt, z.ZodString]>>;
        }, z.core.$strict>>;
        Fallback: z.ZodOptional<z.ZodInt>;
        Every: z.ZodOptional<z.ZodString>;
        Schedules: z.ZodOptional<z.ZodArray<z.ZodObject<{
            Cron: z.ZodString;
            Duration: z.ZodOptional<z.ZodString>;
            Until: z.ZodOptional<z.ZodString>;
            TimeZone: z.ZodOptional<z.ZodString>;
            Min: z.ZodOptional<z.ZodInt>;
            Max: z.ZodOptional<z.ZodInt>;
        }, z.core.$strict>>>;
    }, z.core.$strict>>;
    Ephemeral: z.ZodOptional<z.ZodBoolean>;
    ScaleInTimeout: z.ZodOptional<z.ZodString>;
    Lifetime: z.ZodOptional<z.ZodString>;
    Refresh: z.ZodOptional<z.ZodString>;
    ImagesFrom: z.ZodOptional<z.ZodObject<{
        Group: z.ZodString;
        Healthy: z.ZodString;
    }, z.core.$strict>>;
    Spot: z.ZodOptional<z.ZodObject<{
        OnDemandBase: z.ZodOptional<z.ZodInt>;
        Share: z.ZodOptional<z.ZodString>;
        Fallback: z.ZodOptional<z.ZodUnion<readonly [z.ZodBoolean, z.ZodInt, z.ZodString]>>;
        OnRebalance: z.ZodOptional<z.ZodEnum<{
            ignore: "ignore";
            replace: "replace";
        }>>;
    }, z.core.$strict>>;
    Hooks: z.ZodOptional<z.ZodObject<{
        BeforeService: z.ZodOptional<z.ZodObject<{
            Function: z.ZodOptional<z.ZodString>;
            Timeout: z.ZodOptional<z.ZodString>;
            OnTimeout: z.ZodOptional<z.ZodEnum<{
                continue: "continue";
                fail: "fail";
            }>>;
        }, z.core.$strict>>;
        BeforeEnd: z.ZodOptional<z.ZodObject<{
            Function: z.ZodOptional<z.ZodString>;
            Timeout: z.ZodOptional<z.ZodString>;
            OnFailure: z.ZodOptional<z.ZodEnum<{
                retain: "retain";
                terminate: "terminate";
            }>>;
        }, z.core.$strict>>;
    }, z.core.$strict>>;
    Backup: z.ZodOptional<z.ZodObject<{
        Every: z.ZodString;
        Keep: z.ZodOptional<z.ZodInt>;
        Bucket: z.ZodString;
    }, z.core.$strict>>;
    Warm: z.ZodOptional<z.ZodObject<{
        Size: z.ZodOptional<z.ZodInt>;
        Ready: z.ZodOptional<z.ZodUnion<readonly [z.ZodLiteral<"stopped">, z.ZodString]>>;
    }, z.core.$strict>>;
    Encryption: z.ZodOptional<z.ZodEnum<{
        allowed: "allowed";
        none: "none";
        preferred: "preferred";
        required: "required";
    }>>;
    Tags: z.ZodOptional<z.ZodRecord<z.ZodString, z.ZodString>>;
    Protect: z.ZodOptional<z.ZodBoolean>;
    Alarm: z.ZodOptional<z.ZodBoolean>;
    Allow: z.ZodOptional<z.ZodArray<z.ZodEnum<{
        overwrite: "overwrite";
        shrink: "shrink";
    }>>>;
    Instance: z.ZodOptional<z.ZodUnknown>;
    Flavor: z.ZodOptional<z.ZodUnknown>;
}, z.core.$strict>;
type Properties = z.infer<typeof propertiesSchema>;

interface GroupProperties extends Unchanging<Omit<Properties, 'Instance' | 'Flavor'>> {
    readonly Instance: {
        readonly Plugin: (typeof EC2_INSTANCE_NAMES)[number];
        readonly Properties: Unchanging<Ec2Properties>;
    };
    readonly Flavor: {
        readonly Plugin: string;
        readonly Properties?: unknown;
    };
}
interface PluginGroupProperties extends Omit<GroupProperties, 'Instance'> {
    readonly Instance: {
        readonly Plugin: string;
        readonly Properties?: Readonly<Record<string, unknown>> & {
            readonly RunInstancesInput?: never;
        };
    };
}
type Unchanging<T> = T extends readonly (infer Item)[] ? readonly Unchanging<Item>[] : T extends object ? {
    readonly [Key in keyof T]: Unchanging<T[Key]>;
} : T;

interface AuditOptions {
    readonly retention?: Duration;
    readonly compliance?: boolean;
}

declare const FUNCTIONS: readonly ['group-api', 'config-uploaded', 'instance-changed', 'sweep', 'reconcile', 'check-health', 'start-rollout'];
type FunctionName = (typeof FUNCTIONS)[number];
declare const STATE_MACHINES: readonly ['health-check', 'rolling-update'];
type StateMachineName = (typeof STATE_MACHINES)[number];

interface Signers {
    readonly threshold: number;
    readonly keys: readonly string[];
    readonly emergencyRole?: IRole;
}

type Ec2Calls = Readonly<Partial<Record<'RunInstances' | 'TerminateInstances' | 'DescribeInstances' | 'DescribeInstanceStatus' | 'CreateTags', number>>>;
interface ControlPlaneProps {
    readonly name?: string;
    readonly vpc?: IVpc;
    readonly vpcSubnets?: SubnetSelection;
    readonly permissionsBoundary?: IManagedPolicy;
    readonly nodeRoles?: readonly IRole[];
    readonly volumeKeys?: readonly IKey[];
    readonly networkInterfaces?: readonly string[];
    readonly encryptionKey?: IKey;
    readonly secretsEncryptionKey?: IKey;
    readonly imageParameters?: readonly string[];
    readonly signers?: Signers;
    readonly limits?: {
        readonly instances?: number;
        readonly perGroup?: number;
    };
    readonly scalingQueues?: readonly string[];
    readonly hookFunctions?: readonly string[];
    readonly plugins?: Readonly<Record<string, IFunction>>;
    readonly instancePlugins?: Readonly<Record<string, IFunction>>;
    readonly auditBucket?: boolean | AuditOptions;
    readonly commitMemorySize?: number;
    readonly logRetention?: RetentionDays;
    readonly removalPolicy?: RemovalPolicy;
    readonly topic?: ITopic;
    readonly chatTopic?: boolean;
    readonly observeOnly?: boolean;
    readonly ec2CallsPerSecond?: Ec2Calls;
    readonly ec2InstancesPerSecond?: number;
    readonly ec2Share?: number;
    readonly probeInterval?: Duration;
    readonly launchChecks?: boolean;
    readonly dashboard?: boolean;
    readonly divergenceMinutes?: number;
    readonly outputPrefix?: string;
    readonly bundles?: string;
}

type ClusterRole = 'manager' | 'worker' | 'member' | 'client';
interface NodeCluster {
    readonly controlPlane: {
        readonly stackTag: string;
    };
    readonly name: string;
    readonly role: ClusterRole;
}

interface NodeRoleProps {
    readonly cluster?: NodeCluster;
    readonly backupBucket?: IBucket;
    readonly readsParameters?: readonly string[];
    readonly writesParameters?: readonly string[];
    readonly parameterKey?: IKey;
    readonly pullsImages?: readonly IRepository[];
    readonly permissionsBoundary?: IManagedPolicy;
    readonly removalPolicy?: RemovalPolicy;
}
declare class NodeRole extends Construct implements IGrantable {
    readonly role: Role;
    readonly grantPrincipal: IPrincipal;
    readonly instanceProfileArn: string;
    readonly instanceProfileName: string;
    readonly grants: Pick<NodeRoleProps, 'cluster' | 'backupBucket'>;
    constructor(scope: Construct, id: string, props?: NodeRoleProps);
    useSecretsKey(controlPlane: NodeCluster['controlPlane'], key: IKey): void;
}

interface Team {
    readonly name?: string;
    readonly groups: readonly string[];
    readonly nodeRoles?: readonly (NodeRole | IRole | IInstanceProfile)[];
    readonly clusters?: readonly string[];
    readonly snapshots?: readonly string[];
    readonly instancePlugins?: readonly string[];
    readonly folder?: string;
}

declare class ControlPlane extends Construct {
    readonly stackTag: string;
    readonly configBucket: Bucket;
    readonly nodeRole: NodeRole;
    readonly topic: ITopic;
    readonly chatTopic?: ITopic;
    readonly functions: Readonly<Record<FunctionName, Function>>;
    readonly machines: Readonly<Record<StateMachineName, StateMachine>>;
    readonly bundles: string | undefined;
    readonly logRetention: RetentionDays;
    readonly auditBucket?: Bucket;
    readonly secretsEncryptionKey: ControlPlaneProps['secretsEncryptionKey'];
    readonly allows: Required<Pick<ControlPlaneProps, 'volumeKeys' | 'imageParameters'>>;
    constructor(scope: Construct, id: string, props?: ControlPlaneProps);
    allowNodeRole(nodes: NodeRole): void;
    allowGroupRole(nodes: NodeRole, group: Construct): void;
    allowInterfaces(ids: readonly string[], scope: Construct): void;
    grantRead(grantee: IGrantable): Grant;
    grantCommit(grantee: IGrantable, team?: Team): Grant;
    grantTemplates(grantee: IGrantable, team?: Team): string | undefined;
    grantHooks(grantee: IGrantable): Grant;
    get hooksAlias(): string;
    grantDestroy(grantee: IGrantable): Grant;
}

interface RootVolume {
    readonly size?: Size;
    readonly deviceName?: string;
}

interface GroupProps {
    readonly controlPlane: ControlPlane;
    readonly groupId?: string;
    readonly properties: GroupProperties;
    readonly wait?: boolean;
    readonly waitTimeout?: Duration;
    readonly removalPolicy?: RemovalPolicy.DESTROY | RemovalPolicy.RETAIN;
    readonly team?: Team;
}
interface PluginGroupProps extends Omit<GroupProps, 'properties'> {
    readonly properties: PluginGroupProperties;
}
declare class Group extends Construct {
    readonly groupId: string;
    constructor(scope: Construct, id: string, props: GroupProps | PluginGroupProps);
}

interface ClusterNetworkProps {
    readonly vpc?: IVpc;
    readonly vpcSubnets?: SubnetSelection;
}
declare class ClusterNetwork extends Construct {
    readonly vpc: IVpc;
    readonly nodes: ISecurityGroup;
    readonly subnetIds: readonly string[];
    readonly wayOut: IDependable;
    constructor(scope: Construct, id: string, props?: ClusterNetworkProps);
    requireZones(members: number): void;
}

interface ClusterNodes {
    readonly size: number | readonly string[];
    readonly instanceType?: string;
    readonly image?: string;
    readonly spot?: boolean;
    readonly metadataHopLimit?: number;
    readonly rootVolume?: RootVolume;
    readonly properties?: Partial<Omit<GroupProperties, 'Instance' | 'Flavor'>>;
}
interface ClusterGroupProps {
    readonly controlPlane: ControlPlane;
    readonly network: ClusterNetwork;
    readonly cluster: string;
    readonly role: ClusterRole;
    readonly nodes: ClusterNodes;
    readonly flavor: GroupProperties['Flavor'];
    readonly groupId?: string;
    readonly targetGroupArns?: readonly string[];
}
declare class ClusterGroup extends Construct {
    readonly group: Group;
    readonly role: NodeRole;
    constructor(scope: Construct, id: string, props: ClusterGroupProps);
}

interface PublishedPortsProps {
    readonly network: ClusterNetwork;
    readonly ports: readonly number[];
    readonly nodePort: number;
}
declare class PublishedPorts extends Construct {
    readonly loadBalancer: NetworkLoadBalancer;
    readonly targetGroupArns: readonly string[];
    constructor(scope: Construct, id: string, props: PublishedPortsProps);
}

interface SwarmWorkers extends ClusterNodes {
    readonly labels?: Readonly<Record<string, string>>;
}
interface SwarmClusterProps extends ClusterNetworkProps {
    readonly managers?: number | ClusterNodes;
    readonly workers?: Readonly<Record<string, SwarmWorkers>>;
    readonly publish?: readonly number[];
    readonly addressPool?: string;
    readonly metadataHopLimit?: number;
    readonly rootVolume?: RootVolume;
    readonly controlPlane?: ControlPlane | ControlPlaneProps;
    readonly permissionsBoundary?: IManagedPolicy;
}
declare class SwarmCluster extends Construct {
    readonly network: ClusterNetwork;
    readonly controlPlane: ControlPlane;
    readonly managers: Group;
    readonly workers: Readonly<Record<string, Group>>;
    readonly managerRole: NodeRole;
    readonly workerRoles: Readonly<Record<string, NodeRole>>;
    readonly loadBalancer?: NetworkLoadBalancer;
    constructor(scope: Construct, id: string, props?: SwarmClusterProps);
    get nodes(): ISecurityGroup;
}

interface Debian13ImageProps {
    readonly architecture?: InstanceArchitecture;
}
declare class Debian13Image implements IMachineImage {
    constructor({ architecture }?: Debian13ImageProps);
    getImage(scope: Construct): MachineImageConfig;
}

type DeepPartial<T> = T extends readonly unknown[] ? T : T extends object ? {
    readonly [Key in keyof T]?: DeepPartial<T[Key]>;
} : T;

interface InstanceGroupProps {
    readonly controlPlane: ControlPlane;
    readonly groupId?: string;
    readonly vpc: IVpc;
    readonly vpcSubnets?: SubnetSelection;
    readonly instanceType: InstanceType;
    readonly machineImage: IMachineImage;
    readonly size?: number;
    readonly logicalIds?: readonly string[];
    readonly userData?: UserData;
    readonly securityGroup?: ISecurityGroup;
    readonly detailedMonitoring?: boolean;
    readonly rootVolume?: RootVolume;
    readonly volumes?: Readonly<Record<string, {
        readonly mount: string;
        readonly size: Size;
    }>>;
    readonly nodeRole?: NodeRole;
    readonly properties?: DeepPartial<Omit<GroupProperties, 'Allocation'>>;
    readonly wait?: boolean;
    readonly waitTimeout?: Duration;
}

declare class InstanceGroup extends Construct implements IGrantable, IConnectable, ITaggableV2, IApplicationLoadBalancerTarget, INetworkLoadBalancerTarget {
    readonly groupId: string;
    readonly role: IRole;
    readonly grantPrincipal: IPrincipal;
    readonly connections: Connections;
    readonly userData: UserData;
    readonly cdkTagManager: TagManager;
    constructor(scope: Construct, id: string, props: InstanceGroupProps);
    attachToApplicationTargetGroup(targetGroup: IApplicationTargetGroup): LoadBalancerTargetProps;
    attachToNetworkTargetGroup(targetGroup: INetworkTargetGroup): LoadBalancerTargetProps;
    metricDivergence(options?: MetricOptions): Metric;
}

interface IStatefulGroup extends IConstruct, IConnectable, IGrantable {
    readonly port: number;
    readonly dnsName?: string;
    readonly members: Readonly<Record<string, {
        readonly address: string;
    }>>;
    readonly loadBalancer?: NetworkLoadBalancer;
    readonly role: IRole;
    readonly instanceGroup: IConstruct;
    readonly cluster: {
        readonly plugin: string;
        readonly name: string;
        readonly stackTag: string;
        readonly encryption: string | undefined;
    };
    allowClient(client: IConnectable & Partial<IGrantable>): void;
}

interface PostgresRestore {
    readonly from: string;
    readonly time?: string;
}
interface PostgresParameterNames {
    readonly caCertificate: string;
    readonly password?: string;
    readonly adminPassword?: string;
}
interface PostgresSoftwareProps {
    readonly version: number;
    readonly etcd: IStatefulGroup;
    readonly database?: string;
    readonly parameters?: Readonly<Record<string, string | number | boolean>>;
    readonly packages?: readonly string[];
    readonly restore?: PostgresRestore;
}

type FlavorProperties = Readonly<Record<string, unknown>>;
interface LeaderCheck {
    readonly port: number;
    readonly path: string;
    readonly tls?: boolean;
}
interface ServiceSoftwareProps {
    readonly port: number;
    readonly healthPath?: string;
}
interface ClusterCommands {
    readonly init: string;
    readonly members: string;
    readonly leave: string;
    readonly remove: string;
    readonly stop?: string;
    readonly recover?: string;
}
interface ClusterSoftwareProps {
    readonly port: number;
    readonly memberPorts: readonly number[];
    readonly quorum: 'majority' | 'leader' | 'shards';
    readonly commands: ClusterCommands;
    readonly leaderCheck?: LeaderCheck;
    readonly memberParameters?: readonly string[];
    readonly clientParameters?: readonly string[];
}
interface GroupPorts {
    readonly port: number;
    readonly clients: readonly number[];
    readonly members: readonly number[];
}
interface SoftwareFacts extends Partial<Pick<ClusterSoftwareProps, 'quorum' | 'leaderCheck'>> {
    readonly plugin: string;
    readonly mount?: string;
    readonly hasDnsNames?: boolean;
    readonly backups?: {
        readonly Every: string;
        readonly Keep: number;
    };
    readonly outlastsDeployment?: boolean;
    readonly parameters?: (stackTag: string, groupId: string) => {
        readonly members: readonly string[];
        readonly clients: readonly string[];
        readonly names?: PostgresParameterNames;
    };
    readonly connect?: (group: IStatefulGroup) => void;
    readonly connectionString?: (group: IStatefulGroup) => string;
    readonly ports: (encryption: string | undefined) => GroupPorts;
    readonly unknownProps?: readonly string[];
    readonly properties: (groupId: string, written: FlavorProperties) => FlavorProperties;
}
declare class Software {
    static etcd(...options: never[]): Software;
    static zookeeper(...options: never[]): Software;
    static galera(...options: never[]): Software;
    static postgres(props: PostgresSoftwareProps): Software;
    static service(props: ServiceSoftwareProps): Software;
    static cluster(props: ClusterSoftwareProps): Software;
    readonly facts: SoftwareFacts;
    private constructor();
}

interface StatefulGroupProps extends Omit<InstanceGroupProps, 'size' | 'logicalIds' | 'nodeRole' | 'securityGroup' | 'volumes' | 'wait'> {
    readonly software: Software;
    readonly members: Readonly<Record<string, string>>;
    readonly volumes: Readonly<Record<string, {
        readonly size: Size;
        readonly mount?: string;
    }>>;
    readonly securityGroups?: readonly ISecurityGroup[];
    readonly hostedZone?: IHostedZone;
    readonly preserveClientIp?: boolean;
    readonly backupBucket?: IBucket;
    readonly snapshotRetention?: Duration;
    readonly wait?: boolean;
}
interface StatefulMember {
    readonly address: string;
    readonly networkInterfaceId: string;
    readonly dnsName?: string;
}

declare class StatefulGroup extends Construct implements IGrantable, IConnectable, IApplicationLoadBalancerTarget, INetworkLoadBalancerTarget {
    readonly groupId: string;
    readonly port: number;
    readonly dnsName?: string;
    readonly members: Readonly<Record<string, StatefulMember>>;
    readonly loadBalancer?: NetworkLoadBalancer;
    readonly connectionString?: string;
    readonly parameterNames?: PostgresParameterNames;
    readonly role: IRole;
    readonly grantPrincipal: IPrincipal;
    readonly connections: Connections;
    readonly userData: UserData;
    readonly instanceGroup: InstanceGroup;
    readonly cluster: IStatefulGroup['cluster'];
    constructor(scope: Construct, id: string, props: StatefulGroupProps);
    allowClient(client: IConnectable & Partial<IGrantable>): void;
    allowAdmin(admin: IConnectable & Partial<IGrantable>): void;
    attachToApplicationTargetGroup(targetGroup: IApplicationTargetGroup): LoadBalancerTargetProps;
    attachToNetworkTargetGroup(targetGroup: INetworkTargetGroup): LoadBalancerTargetProps;
}

export { ClusterGroup, ClusterNetwork, ControlPlane, Debian13Image, Group, InstanceGroup, NodeRole, PublishedPorts, Software, StatefulGroup, SwarmCluster };
export type { AuditOptions, ClusterCommands, ClusterGroupProps, ClusterNetworkProps, ClusterNodes, ClusterRole, ClusterSoftwareProps, ControlPlaneProps, Debian13ImageProps, GroupProperties, GroupProps, InstanceGroupProps, LeaderCheck, NodeCluster, NodeRoleProps, PluginGroupProperties, PluginGroupProps, PostgresParameterNames, PostgresRestore, PostgresSoftwareProps, PublishedPortsProps, RootVolume, ServiceSoftwareProps, Signers, StatefulGroupProps, StatefulMember, SwarmClusterProps, SwarmWorkers, Team };
