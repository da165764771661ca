/** What this release took and gave is still taken and given, or this does not compile and names what is not. More of both is fine. */
import type * as Today from '../../../lib/app/api-types.js';
import type * as Package from '../../../lib/index.js';
import type * as Released from './api/api-types.js';
import type * as ReleasedPackage from './package/index.js';

type Method = Released.Method;
type BrokenMethods = {
  readonly [M in Method]: [Released.Params<M>, Today.Result<M>] extends [Today.Params<M>, Released.Result<M>]
    ? never
    : M;
}[Method];
export const METHODS: BrokenMethods extends never ? 'whole' : BrokenMethods = 'whole';

/** By name: given then, wanted now. */
interface Given {
  readonly ControlPlaneProps: [ReleasedPackage.ControlPlaneProps, Package.ControlPlaneProps];
  readonly GroupProps: [
    Omit<ReleasedPackage.GroupProps, 'controlPlane'>,
    Omit<Package.GroupProps, 'controlPlane'>,
  ];
  readonly NodeRoleProps: [ReleasedPackage.NodeRoleProps, Package.NodeRoleProps];
  readonly NodeCluster: [ReleasedPackage.NodeCluster, Package.NodeCluster];
  readonly ClusterRole: [ReleasedPackage.ClusterRole, Package.ClusterRole];
  readonly ControlPlane: [keyof ReleasedPackage.ControlPlane, keyof Package.ControlPlane];
  readonly Group: [keyof ReleasedPackage.Group, keyof Package.Group];
  readonly NodeRole: [keyof ReleasedPackage.NodeRole, keyof Package.NodeRole];
  /** Properties that are gone are still taken where all are optional; so their names are compared, too. */
  readonly names: [
    (
      | keyof ReleasedPackage.ControlPlaneProps
      | keyof ReleasedPackage.GroupProps
      | keyof ReleasedPackage.NodeRoleProps
    ),
    keyof Package.ControlPlaneProps | keyof Package.GroupProps | keyof Package.NodeRoleProps,
  ];
}
type BrokenExports = {
  readonly [Name in keyof Given]: Given[Name] extends [infer Then, infer Now]
    ? [Then] extends [Now]
      ? never
      : Name
    : never;
}[keyof Given];
export const EXPORTS: BrokenExports extends never ? 'whole' : BrokenExports = 'whole';
