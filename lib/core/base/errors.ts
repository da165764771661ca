import type { InputIssue } from './issue.js';

/** An error with a machine-readable `name`. API codes, ASL `ErrorEquals` and tests match on it. */
export class HoldfastError extends Error {
  constructor(name: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = name;
  }
}

/** The user's input is invalid; `issues` lists all mistakes at once. */
export class InvalidInputError extends HoldfastError {
  readonly issues: readonly InputIssue[];
  constructor(issues: readonly InputIssue[], message = issues[0]?.message ?? 'invalid input') {
    super('InvalidInput', message);
    this.issues = issues;
  }
}

/** The named resource does not exist. For a group the message is InfraKit's: `Group '<id>' is not being watched`. */
export class NotFoundError extends HoldfastError {
  constructor(message: string) {
    super('NotFound', message);
  }
}

/**
 * A DynamoDB item cannot be parsed. This extends `NotFoundError`, so code that tolerates a missing item also tolerates a damaged
 * one. Its name is `Refused`, so that an API client does not conclude that the group is gone.
 */
export class DamagedItemError extends NotFoundError {
  constructor({ pk, sk }: { readonly pk?: unknown; readonly sk?: unknown }, why: string) {
    super(
      `the table's item ${JSON.stringify({ pk, sk })} is damaged (${why}): delete it, and commit its group again`,
    );
    this.name = 'Refused';
  }
}

/** The request was understood, and refused for the reason in the message. Nothing was changed. */
export class RefusedError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super('Refused', message, options);
  }
}

/** This control plane requires signed documents, and this one lacks enough valid signatures. Nothing was changed. */
export class NotSignedError extends HoldfastError {
  constructor(message: string) {
    super('NotSigned', message);
  }
}

/** These nodes accept no command: they are terminating, or permission is missing. Nothing was sent to any node. */
export class NodesRefusedError extends RefusedError {
  readonly nodes: readonly string[];
  /** A policy denies the command, which says nothing about the nodes. */
  readonly denied: boolean;
  constructor(
    message: string,
    nodes: readonly string[],
    options?: ErrorOptions & { readonly denied?: boolean },
  ) {
    super(message, options);
    this.denied = options?.denied ?? false;
    this.nodes = nodes;
  }
}

/** A conditional write found another state than the caller had read. Nothing was written. */
export class ConflictError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super('Conflict', message, options);
  }
}

/** Insufficient capacity for even one instance; nothing was launched. Another zone or type may have capacity. */
export class InsufficientCapacityError extends HoldfastError {
  /** The zone is out of this instance type, so any other group's launch would fail in the same way. */
  readonly forAll: boolean;
  readonly refusal: LaunchRefusalDetails;
  constructor(
    message: string,
    options?: ErrorOptions & { readonly forAll?: boolean; readonly refusal?: LaunchRefusalDetails },
  ) {
    super('InsufficientCapacity', message, options);
    this.refusal = options?.refusal ?? {};
    this.forAll = options?.forAll ?? false;
  }
}

/** The account's request limit was exceeded. The call had no effect, and can be retried later. */
export class ThrottledError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super('Throttled', message, options);
  }
}

/** The private address is still in use by the pet's predecessor, so the launch has to wait. */
export class AddressInUseError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super('AddressInUse', message, options);
  }
}

/** The classes of launch errors that have their own advice. Each is also the kind of its `Cause`. */
export type LaunchRefusalClass =
  /** An IAM policy, a permissions boundary or a service control policy denies the launch. */
  | 'launch-denied'
  /** The account is blocked, unverified, or not subscribed to the image. */
  | 'account-restricted'
  /** A quota on something else than instances, such as volumes or network interfaces. */
  | 'resource-quota-full'
  /** The targeted Capacity Reservation is full, expired or gone. */
  | 'reservation-unusable'
  | 'host-full'
  | 'subnet-full'
  | 'spot-price-too-low'
  /** The zone does not offer the instance type. */
  | 'type-not-offered';

/**
 * The error name that the CloudFormation custom resource uses when a commit was refused only because new AWS resources may not have
 * propagated yet.
 */
export const NOT_PROPAGATED_ERROR_NAME = 'NotPropagated';

/** The details of a refused launch. */
export interface LaunchRefusalDetails {
  /** The part of the request that was refused; absent when the error does not say. */
  readonly subject?: 'image' | 'subnet' | 'type' | 'key-pair' | 'profile' | 'security-group' | 'template';
  readonly class?: LaunchRefusalClass;
  /** The refusal may be temporary: EC2 gives the same error for a new resource that has not propagated yet. */
  readonly transient?: true;
}

/** EC2 refused the launch; nothing was launched. */
export class LaunchRefusedError extends HoldfastError {
  /** EC2's own code, such as `InvalidAMIID.NotFound`. */
  readonly code: string;
  readonly refusal: LaunchRefusalDetails;
  constructor(
    code: string,
    message: string,
    options?: ErrorOptions & { readonly refusal?: LaunchRefusalDetails },
  ) {
    super('LaunchRefused', message, options);
    this.refusal = options?.refusal ?? {};
    this.code = code;
  }
}

/** A quota of the region is used up: another subnet does not help, but a smaller type, another family or another market may. */
export class QuotaUsedUpError extends LaunchRefusedError {}

/**
 * The client token was used before with other parameters, or (`ended`) its instances have terminated. The caller should find them
 * by the token.
 */
export class TokenMismatchError extends HoldfastError {
  readonly ended: boolean;
  constructor(message: string, options?: ErrorOptions & { readonly ended?: boolean }) {
    super('TokenMismatch', message, options);
    this.ended = options?.ended ?? false;
  }
}

/** A call got no answer, or an inconclusive one, so it may have taken effect. */
export class UnansweredError extends HoldfastError {
  constructor(message: string, options?: ErrorOptions) {
    super('Unanswered', message, options);
  }
}

/** An instance plugin gave no list of instances that can be trusted. This must never be treated as an empty list. */
export class UnusableInstanceListError extends UnansweredError {}

/** An instance plugin answered with an error. Without a `kind` (see `PLUGIN_ERROR_KINDS`), the call may have taken effect. */
export class PluginError extends RefusedError {
  readonly kind: string | undefined;
  constructor(message: string, kind?: string) {
    super(message);
    this.kind = kind;
  }
}

/** An item was written by a newer version of the code than this one. */
export class NewerSchemaError extends HoldfastError {
  constructor(message: string) {
    super('NewerSchema', message);
  }
}

/** Whether the service was busy or did not answer: the same request may succeed later. */
export const isTransientError = (error: unknown): error is ThrottledError | UnansweredError =>
  error instanceof ThrottledError || error instanceof UnansweredError;
