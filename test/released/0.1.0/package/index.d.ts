export type { ClusterRole, NodeCluster } from './cluster-statements.js';
export { ControlPlane } from './control-plane.js';
export type { ControlPlaneProps } from './control-plane-props.js';
export { Group, type GroupProps } from './group.js';
export { NodeRole, type NodeRoleProps } from './node-role.js';
