/** The compiler fails here, and names the method or export, when today's types break a program written for the latest release. */
import type * as Api from '../../../lib/app/api-types.js';
import type * as Package from '../../../lib/index.js';
import type * as Plugin from '../../../lib/plugin/index.js';
import type { Accepted, Broken, Returned } from '../compatible.js';
import type * as ReleasedApi from './api.js';
import type * as Released from './package.js';
import type * as ReleasedPlugin from './plugin.js';

export const PARAMS: Broken<{
  [M in ReleasedApi.Method]: Accepted<ReleasedApi.Params<M>, Api.Params<M>>;
}> = 'compatible';

export const RESULTS: Broken<{
  [M in ReleasedApi.Method]: Returned<ReleasedApi.Result<M>, Api.Result<M>>;
}> = 'compatible';

/** Props that hold a construct are compared by name only: users pass today's class, and `CONSTRUCTS` checks that. */
export const PROPS: Broken<{
  AuditOptions: Accepted<Released.AuditOptions, Package.AuditOptions>;
  ClusterCommands: Accepted<Released.ClusterCommands, Package.ClusterCommands>;
  ClusterGroupProps: Accepted<
    Released.ClusterGroupProps,
    Package.ClusterGroupProps,
    'controlPlane' | 'network'
  >;
  ClusterNetworkProps: Accepted<Released.ClusterNetworkProps, Package.ClusterNetworkProps>;
  ClusterNodes: Accepted<Released.ClusterNodes, Package.ClusterNodes>;
  ClusterRole: [Released.ClusterRole, Package.ClusterRole];
  ClusterSoftwareProps: Accepted<Released.ClusterSoftwareProps, Package.ClusterSoftwareProps>;
  ControlPlaneProps: Accepted<Released.ControlPlaneProps, Package.ControlPlaneProps>;
  Debian13ImageProps: Accepted<Released.Debian13ImageProps, Package.Debian13ImageProps>;
  GroupProperties: Accepted<Released.GroupProperties, Package.GroupProperties>;
  GroupProps: Accepted<Released.GroupProps, Package.GroupProps, 'controlPlane' | 'team'>;
  InstanceGroupProps: Accepted<
    Released.InstanceGroupProps,
    Package.InstanceGroupProps,
    'controlPlane' | 'team' | 'nodeRole'
  >;
  LeaderCheck: Accepted<Released.LeaderCheck, Package.LeaderCheck>;
  NodeCluster: Accepted<Released.NodeCluster, Package.NodeCluster>;
  NodeRoleProps: Accepted<Released.NodeRoleProps, Package.NodeRoleProps>;
  PluginGroupProperties: Accepted<Released.PluginGroupProperties, Package.PluginGroupProperties>;
  PluginGroupProps: Accepted<Released.PluginGroupProps, Package.PluginGroupProps, 'controlPlane' | 'team'>;
  PostgresParameterNames: Accepted<Released.PostgresParameterNames, Package.PostgresParameterNames>;
  PostgresRestore: Accepted<Released.PostgresRestore, Package.PostgresRestore>;
  PostgresSoftwareProps: Accepted<Released.PostgresSoftwareProps, Package.PostgresSoftwareProps>;
  PublishedPortsProps: Accepted<Released.PublishedPortsProps, Package.PublishedPortsProps, 'network'>;
  RootVolume: Accepted<Released.RootVolume, Package.RootVolume>;
  ServiceSoftwareProps: Accepted<Released.ServiceSoftwareProps, Package.ServiceSoftwareProps>;
  Signers: Accepted<Released.Signers, Package.Signers>;
  StatefulGroupProps: Accepted<
    Released.StatefulGroupProps,
    Package.StatefulGroupProps,
    'controlPlane' | 'team' | 'software'
  >;
  StatefulMember: Returned<Released.StatefulMember, Package.StatefulMember>;
  SwarmClusterProps: Accepted<Released.SwarmClusterProps, Package.SwarmClusterProps, 'controlPlane'>;
  SwarmWorkers: Accepted<Released.SwarmWorkers, Package.SwarmWorkers>;
  Team: Accepted<Released.Team, Package.Team, 'nodeRoles'>;
}> = 'compatible';

export const CONSTRUCTS: Broken<{
  [Name in keyof typeof Released]: Returned<
    (typeof Released)[Name]['prototype'],
    (typeof Package)[Name]['prototype']
  >;
}> = 'compatible';

export const STATIC_METHODS: Broken<{
  Software: Returned<Omit<typeof Released.Software, 'prototype'>, Omit<typeof Package.Software, 'prototype'>>;
}> = 'compatible';

export const PLUGIN: Broken<{
  functions: Returned<typeof ReleasedPlugin, typeof Plugin>;
  AboutInstance: Returned<ReleasedPlugin.AboutInstance<object>, Plugin.AboutInstance<object>>;
  AboutPlace: Returned<ReleasedPlugin.AboutPlace<object>, Plugin.AboutPlace<object>>;
  Allocation: Returned<ReleasedPlugin.Allocation, Plugin.Allocation>;
  Conversation: Accepted<ReleasedPlugin.Conversation, Plugin.Conversation>;
  FlavorCase: Accepted<ReleasedPlugin.FlavorCase, Plugin.FlavorCase>;
  FlavorCases: Accepted<ReleasedPlugin.FlavorCases, Plugin.FlavorCases>;
  FlavorDefinition: Accepted<ReleasedPlugin.FlavorDefinition<object>, Plugin.FlavorDefinition<object>>;
  FlavorHandler: [Plugin.FlavorHandler, ReleasedPlugin.FlavorHandler];
  Health: [ReleasedPlugin.Health, Plugin.Health];
  Instance: Returned<ReleasedPlugin.Instance, Plugin.Instance>;
  InstanceCase: Accepted<ReleasedPlugin.InstanceCase, Plugin.InstanceCase>;
  InstanceCases: Accepted<ReleasedPlugin.InstanceCases, Plugin.InstanceCases>;
  InstancesDefinition: Accepted<
    ReleasedPlugin.InstancesDefinition<object>,
    Plugin.InstancesDefinition<object>
  >;
  ProviderInstance: Accepted<ReleasedPlugin.ProviderInstance, Plugin.ProviderInstance>;
  ProviderPromises: Accepted<ReleasedPlugin.ProviderPromises, Plugin.ProviderPromises>;
  ProvisionRequest: Returned<ReleasedPlugin.ProvisionRequest<object>, Plugin.ProvisionRequest<object>>;
  RunRequest: Returned<ReleasedPlugin.RunRequest, Plugin.RunRequest>;
  RunResult: Accepted<ReleasedPlugin.RunResult, Plugin.RunResult>;
  InstancesHandler: [Plugin.InstancesHandler, ReleasedPlugin.InstancesHandler];
  Promised: Returned<ReleasedPlugin.Promised, Plugin.Promised>;
  Said: [ReleasedPlugin.Said, Plugin.Said];
}> = 'compatible';
