import type { TargetGroupCheckResponse } from '../../member/instance.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** Whether a further subnet would help a launch, and how to declare it. */
export interface SubnetAdviceDetails {
  /** The address, network interface or volume that binds the waiting pet to its zone. */
  readonly boundBy?: string;
  /** The key that the document must lose when it gets `Subnets`. */
  readonly subnetKey?: string;
}

/** The facts of a launch that finds no place. A single refusal with the same reason has none. */
export interface CapacityShortageDetails extends SubnetAdviceDetails {
  /** The instance types that cannot be launched, separated by commas. */
  readonly resource?: string;
  /** The key that declares several instance types; absent if the document has only one. */
  readonly key?: string;
}

/** The part of the document that EC2 has refused. */
interface RefusedValueFacts {
  readonly key: string;
  /** The refused value, such as an image or a subnet; absent for security groups and for a value of a launch template. */
  readonly resource?: string;
}

/** The facts of new instances that fail during their boot. */
interface FailedBootFacts {
  /** The image, instance type or subnet that launches avoid, if the revision has others. */
  readonly resource?: string;
  /** The answer to a target group's health check, if the instances fail only because of it. */
  readonly targetAnswer?: TargetGroupCheckResponse;
}

/** The causes that keep an instance from being launched or from entering service, each with its facts. `LaunchRefusalClass` explains some. */
export interface LaunchCauseDetails {
  'no-capacity': CapacityShortageDetails;
  'quota-full': CapacityShortageDetails;
  'resource-quota-full': CapacityShortageDetails & OutageDetails;
  'reservation-unusable': CapacityShortageDetails;
  'host-full': CapacityShortageDetails;
  'subnet-full': CapacityShortageDetails;
  'spot-price-too-low': CapacityShortageDetails;
  'type-not-offered': CapacityShortageDetails;
  'launch-denied': CapacityShortageDetails;
  'account-restricted': CapacityShortageDetails;
  'zone-evacuated': SubnetAdviceDetails & {
    /** The evacuated zone; absent if the evacuation has just ended. */
    readonly resource?: string;
  };
  'image-missing': RefusedValueFacts;
  /** The image is gone, and the document names it by an alias that may resolve to another one by now. */
  'alias-outdated': RefusedValueFacts;
  /** `Refresh` cannot resolve or launch the new image. */
  'refresh-failing': NoCauseDetails;
  /** A subnet, key pair, instance profile, security group or launch template does not exist. */
  'resource-missing': RefusedValueFacts;
  /** The pinned version of a launch template cannot be launched, and the document resolves to another one by now. */
  'template-outdated': RefusedValueFacts;
  'kms-denied': FailedBootFacts & {
    /** The key of the volume that EC2 could not create; absent if an instance has failed. */
    readonly key?: string;
  };
  /** An attachment of a pet's volume is refused, or does not finish. Only a member that still waits has `since`. */
  'volume-stuck': OutageDetails & {
    /** The volumes that the member waits for, separated by commas; absent until the next read after a refusal. */
    readonly resource?: string;
    /** The volumes that only a forced detach frees, separated by spaces. */
    readonly held?: string;
    /** The instances to which the volumes of `held` are attached, in the same order. */
    readonly instances?: string;
  };
  /** EC2 has refused a launch or a volume for another reason. Its error may name no part of the document. */
  'launch-refused': Partial<RefusedValueFacts>;
  'never-healthy': FailedBootFacts &
    OutageDetails & {
      /** `Repair.Grace`; absent in the planner's cause, which the pass completes. */
      readonly graceSeconds?: number;
      /** The revision has had a healthy instance, so the fault is probably outside it. */
      readonly hasBooted?: true;
      /** The instance has turned itself off, or its provider has terminated it. */
      readonly hasEnded?: true;
      /** The key that enlarges a volume which may be full. A pet without a health check reports no disks. */
      readonly sizeKey?: string;
    };
  'hook-failing': NoCauseDetails;
  throttled: NoCauseDetails;
  'address-in-use': {
    /** The group whose member has the address; absent if no group has it. */
    readonly resource?: string;
    /** The key that declares the address. Releases up to 0.5.0 stored this problem without a cause. */
    readonly key?: string;
  };
  /** No declared subnet fits a pet's address or volumes. */
  'no-subnet': {
    /** The pet's logical ID. */
    readonly resource: string;
  };
  'volume-lost': OldDataCopyDetails & {
    /** The volume that is not found, or is in error. */
    readonly resource: string;
    /** The snapshot from which the volume is created again after `volume forget`. */
    readonly snapshot?: string;
    /** The tags by which Holdfast finds the volume, as the AWS CLI takes them; absent if tags cannot help. */
    readonly tags?: string;
    /** The group's other volumes that are not found. Each line has an ID, a space and the `tags`. */
    readonly alsoUntagged?: string;
  };
  /** A pet's volume is ambiguous, in another zone, or attached elsewhere. */
  'volume-conflict': {
    /** The volume. */
    readonly resource: string;
    /** The other instance to which the volume is attached, if that is the conflict. */
    readonly instances?: string;
  };
}
