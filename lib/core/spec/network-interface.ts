import type { InstanceId } from '../base/ids.js';

/** The immutable attributes of a network interface that a user created. */
export interface NetworkInterface {
  readonly id: string;
  readonly subnet: string;
  readonly zone: string;
  /** The interface's primary private IPv4 address. */
  readonly address: string;
}

/** The network interfaces of a group's pets, by logical ID. */
export type InterfacesByLogicalId = Readonly<Record<string, NetworkInterface>>;

/** A network interface as EC2 describes it. */
export interface InterfaceDescription extends NetworkInterface {
  readonly attachment?: {
    readonly id: string;
    /** The instance that the interface is attached to; absent if an AWS service holds it. */
    readonly instance?: InstanceId;
    /** EC2 deletes the interface when its instance is terminated (`DeleteOnTermination`). */
    readonly endsWithIt: boolean;
  };
}

/** A network interface that has an address, as its primary or as a secondary one. */
export interface InterfaceWithAddress extends Pick<NetworkInterface, 'id' | 'subnet' | 'address'> {
  /** AWS services describe their interfaces, such as `ELB app/shop/50dc6c495c0c9188`. */
  readonly description: string;
  /** The instance that the interface is attached to. */
  readonly instance?: InstanceId;
  /** The address is that instance's primary one, and its termination releases it. */
  readonly isInstanceAddress: boolean;
}
