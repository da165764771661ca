import { quotedValue } from '../text/schema-issues.js';
import type { GroupSpec } from './group-spec.js';

/** The canonical name of the instance plugin that is built into the control plane. */
export const EC2_INSTANCE_PLUGIN = 'aws/ec2-instance';

/** Instance plugins that only `holdfast up` has. */
export const LOCAL_INSTANCE_PLUGINS: readonly string[] = ['instance-docker', 'instance-vagrant'];

/** Says that the control plane lacks a plugin, and how to get one of `LOCAL_INSTANCE_PLUGINS`. */
export const missingPluginText = (plugin: string): string =>
  `this control plane has no instance plugin ${quotedValue(plugin)}${LOCAL_INSTANCE_PLUGINS.includes(plugin) ? `; it runs machines on your own computer, so only "holdfast up --instance-plugin ${plugin}" has it` : ''}`;

/**
 * Matches an instance plugin's name: `acme/proxmox`, or `instance-file` as in InfraKit. EC2's names and their neighbours are
 * reserved.
 */
export const INSTANCE_PLUGIN_NAME_PATTERN =
  /^(?!(?:aws|holdfast|instance-aws)(?:\/|$))(?:instance-[a-z0-9][a-z0-9-]{0,39}|[a-z0-9][a-z0-9-]{0,39}\/[a-z0-9][a-z0-9-]{0,39})$/;

export const isInstancePluginName = (name: string): boolean => INSTANCE_PLUGIN_NAME_PATTERN.test(name);

/** The plugin that provides a group's instances; `undefined` for EC2. */
export const instancePluginOf = ({ instance }: Pick<GroupSpec, 'instance'>): string | undefined =>
  instance.plugin === EC2_INSTANCE_PLUGIN ? undefined : instance.plugin;

/** Returns the name of a group's provider, for messages: its instance plugin, or EC2. */
export const instanceProviderName = (spec: Pick<GroupSpec, 'instance'>): string =>
  instancePluginOf(spec) ?? 'EC2';
