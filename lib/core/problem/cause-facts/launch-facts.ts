import type { Instant } from '../../base/ids.js';
import type { TargetGroupCheckResponse } from '../../member/instance.js';
import type { NewerDataFacts } from './group-facts.js';
import type { NoCauseDetails, OldDataCopyDetails, OutageDetails } from './shared-facts.js';

/** The details that decide whether to advise adding a subnet for a failing launch, and how to declare it. */
export interface SubnetAdviceDetails {
  /** The address, network interface or volume that binds the waiting pet to its zone. */
  readonly boundBy?: string;
  /** The config key that must be removed when `Subnets` is added. */
  readonly subnetKey?: string;
}

/** The details of a launch that fails in every subnet and instance type. A single refusal for the same reason carries none of them. */
export interface CapacityShortageDetails extends SubnetAdviceDetails {
  /** The instance types that cannot be launched, separated by commas. */
  readonly resource?: string;
  /** The config key that lists the instance types; absent if the config has only one type. */
  readonly key?: string;
}

/** The config key whose value EC2 has refused, and that value. */
interface RefusedValueFacts {
  readonly key: string;
  /** The refused value, such as an image or a subnet; absent for security groups and for a value of a launch template. */
  readonly resource?: string;
}

/** The newest completed snapshot of a volume that its pet cannot use. The planner leaves it out, and the reconcile pass fills it in. */
export interface NewestSnapshotDetails {
  readonly newestSnapshot?: string;
  readonly snapshotAt?: Instant;
  /** When the snapshots were listed; absent if the next pass must list them again. */
  readonly listedAt?: Instant;
}

/** The facts of new instances that fail during their boot. */
interface FailedBootFacts {
  /** The image, instance type or subnet that launches avoid, if the revision has others. */
  readonly resource?: string;
  /** The answer to a target group's health check, if the instances fail only because of it. */
  readonly targetAnswer?: TargetGroupCheckResponse;
  readonly hasScriptFailed?: true;
}

/**
 * Maps each kind of problem cause that keeps an instance from being launched or entering service to the details that it carries.
 * `LaunchRefusalClass` explains some of the kinds.
 */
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
  /**
   * The launch template version that was resolved at commit time cannot be launched, and the config now resolves to another
   * version.
   */
  'template-outdated': RefusedValueFacts;
  'kms-denied': FailedBootFacts & {
    /** The config key of the volume that EC2 could not create; absent if an instance failed instead. */
    readonly key?: string;
  };
  /** Attaching a pet's volume is refused, or does not finish. The cause has `since` only while a member still waits for the volume. */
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
    NewerDataFacts &
    OutageDetails & {
      /** The grace of the newest instance. The planner leaves it out, and the reconcile pass fills it in. */
      readonly graceSeconds?: number;
      /** The revision has had a healthy instance, so the fault is probably outside it. */
      readonly hasBooted?: true;
      /** The pet's boot script has not failed, so its software may need more time to recover its data. */
      readonly mayBeRecovering?: true;
      /** The instance has turned itself off, or its provider has terminated it. */
      readonly hasEnded?: true;
      /**
       * The config key that sets the volume's size, because the volume may be full: a pet without a health check does not report
       * its disk usage.
       */
      readonly sizeKey?: string;
    };
  /** A pet's boot script has failed, and nothing else checks the pet, or it is the second failure of a first deployment. */
  'boot-failed': {
    /** The pet has no health check, so it is not replaced. */
    readonly isUnchecked?: true;
  };
  'hook-failing': NoCauseDetails;
  throttled: NoCauseDetails;
  'address-in-use': {
    /** The group whose member has the address; absent if no group has it. */
    readonly resource?: string;
    /** The config key that declares the address. It is optional because releases up to 0.5.0 stored this problem without a cause. */
    readonly key?: string;
    /** The volumes that can follow the pet to another address, separated by spaces. */
    readonly volumes?: string;
  };
  /** No declared subnet fits a pet's address or volumes. */
  'no-subnet': {
    /** The pet's logical ID. */
    readonly resource: string;
  };
  'volume-lost': OldDataCopyDetails &
    NewestSnapshotDetails & {
      /** The volume that is not found, or is in error. */
      readonly resource: string;
      /** The snapshot from which the volume is created again after `volume forget`. */
      readonly snapshot?: string;
      /** The tags by which Holdfast finds the volume, as the AWS CLI takes them; absent if tags cannot help. */
      readonly tags?: string;
      /** The group's other volumes that are not found, one per line: the volume's ID, a space, and the tags that it should have. */
      readonly alsoUntagged?: string;
    };
  /** A pet's volume is ambiguous, in another zone, or attached elsewhere. */
  'volume-conflict': NewestSnapshotDetails & {
    /** The zone of the pet's other volumes, if that is the conflict. */
    readonly zone?: string;
    /** The ID of the volume that is in conflict. */
    readonly resource: string;
    /** The other instance to which the volume is attached, if that is the conflict. */
    readonly instances?: string;
  };
}
