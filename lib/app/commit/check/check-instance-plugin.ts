import { contentHash } from '../../../core/base/content-hash.js';
import { InvalidInputError, isTransientError, RefusedError } from '../../../core/base/errors.js';
import type { InputIssue } from '../../../core/base/issue.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import { type PluginCapabilities, parsePluginCapabilities } from '../../../core/spec/capabilities.js';
import { NoSuchMethodError } from '../../../core/spec/flavor-rpc.js';
import type { GroupSpec, Revision, ValuesResolvedAtCommit } from '../../../core/spec/group-spec.js';
import {
  EC2_INSTANCE_PLUGIN,
  instancePluginOf,
  LOCAL_INSTANCE_PLUGINS,
  missingPluginText,
} from '../../../core/spec/instance-plugin.js';
import { nearestSpelling } from '../../../core/text/nearest.js';
import { commaListText, quotedValue } from '../../../core/text/schema-issues.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { teamPluginRefusal } from '../../require-team.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';
import type { CommitOrigin } from '../origin.js';

export interface InstancePluginFindings extends CommitFindings {
  readonly pins: Pick<ValuesResolvedAtCommit, 'capabilities'>;
}

interface InstancePluginContext {
  readonly record: GroupRecord | undefined;
  readonly current: Revision | undefined;
  readonly origin: CommitOrigin;
}

/**
 * Has a group's instance plugin validate its properties, and returns the plugin's capabilities to store with the revision. A commit
 * that launches the same instances as before reuses the stored capabilities, so a group can be scaled and rolled back while its
 * plugin is down.
 * @throws {InvalidInputError} when the plugin changes, is unknown, refuses, or does not answer.
 */
export const checkInstancePlugin = async (
  runtime: Runtime,
  spec: GroupSpec,
  { record, current, origin }: InstancePluginContext,
): Promise<InstancePluginFindings> => {
  const stored = record?.watch === 'destroyed' ? undefined : current;
  if (stored !== undefined && stored.spec.instance.plugin !== spec.instance.plugin)
    throw instancePluginRefusal(
      spec,
      'Plugin',
      `must stay ${quotedValue(stored.spec.instance.plugin)}: destroy the group first, or declare one with another ID`,
    );
  const plugin = instancePluginOf(spec);
  if (plugin === undefined) return { pins: {}, warnings: [] };
  if (origin.pins?.capabilities !== undefined)
    return { pins: { capabilities: origin.pins.capabilities }, warnings: [] };
  const same = record?.watch === 'watched' && stored && launchesAlike(stored.spec, spec) ? stored : undefined;
  const pinned = origin.restart ? undefined : same?.pins.capabilities;
  if (same && pinned && !addsPets(same.spec, spec)) return { pins: { capabilities: pinned }, warnings: [] };
  const notAllowed = same || runtime.team === undefined ? undefined : teamPluginRefusal(runtime.team, plugin);
  if (notAllowed !== undefined) throw notAllowed;
  const { names } = runtime.instancePlugins;
  if (!names.includes(plugin)) throw instancePluginRefusal(spec, 'Plugin', unknownPlugin(plugin, names));
  try {
    await validateByInstancePlugin(runtime, plugin, spec);
    return {
      pins: { capabilities: pinned ?? (await readPluginCapabilities(runtime, plugin)) },
      warnings: [],
    };
  } catch (error) {
    if (!isInconclusiveError(error) || !(error instanceof Error)) throw error;
    const { message } = error;
    if (!isTransientError(error)) throw instancePluginRefusal(spec, 'Properties', `${plugin}: ${message}`);
    if (pinned === undefined)
      throw instancePluginRefusal(spec, 'Plugin', `${message}; commit again when it answers`);
    return { pins: { capabilities: pinned }, warnings: [`not validated: ${message}`] };
  }
};

const instancePluginRefusal = ({ id }: GroupSpec, key: string, message: string): InvalidInputError => {
  const issue: InputIssue = { path: `groups.${id}.Properties.Instance.${key}`, message };
  return new InvalidInputError([issue]);
};

const launchesAlike = (one: GroupSpec, other: GroupSpec): boolean =>
  launchHashOf(one) === launchHashOf(other);

const launchHashOf = ({ instance, flavor }: GroupSpec): string =>
  contentHash([{ ...instance }, { ...flavor }]);

/** Whether the spec adds a logical ID. The plugin must validate it, and may refuse it, such as an address that it cannot give. */
const addsPets = ({ allocation: before }: GroupSpec, { allocation }: GroupSpec): boolean => {
  const known = new Set(before.kind === 'size' ? [] : before.logicalIds);
  return allocation.kind === 'logicalIds' && allocation.logicalIds.some((id) => !known.has(id));
};

const unknownPlugin = (plugin: string, names: readonly string[]): string => {
  const known = [EC2_INSTANCE_PLUGIN, ...names];
  const meant = nearestSpelling(plugin, known);
  const remedy = LOCAL_INSTANCE_PLUGINS.includes(plugin)
    ? ''
    : `; ${meant === undefined ? '' : `did you mean ${quotedValue(meant)}? `}add it to instancePlugins, or to holdfast up by --instance-plugin`;
  return `${missingPluginText(plugin)}${remedy}; known: ${commaListText(known)}`;
};

const validateByInstancePlugin = async (
  { instancePlugins }: Runtime,
  plugin: string,
  spec: GroupSpec,
): Promise<void> => {
  const { allocation } = spec;
  const { OK } = await instancePlugins.call(plugin, 'Instance.Validate', {
    Properties: spec.instance.properties ?? {},
    Allocation:
      allocation.kind === 'size' ? { Size: allocation.size } : { LogicalIDs: allocation.logicalIds },
  });
  if (OK !== true) throw new RefusedError('it does not accept these properties, and gives no reason');
};

const readPluginCapabilities = async (
  { instancePlugins }: Runtime,
  plugin: string,
): Promise<PluginCapabilities> =>
  parsePluginCapabilities(
    await instancePlugins.call(plugin, 'Instance.Capabilities', {}).catch((error: unknown) => {
      if (error instanceof NoSuchMethodError) return {};
      throw error;
    }),
  );
