import type { LogicalId } from '../core/base/ids.js';
import { mapConcurrently } from '../core/base/in-flight.js';
import type { GroupSpec, PreparedFlavorOutputs, Revision } from '../core/spec/group-spec.js';
import {
  buildPreparedFlavorOutputs,
  type FlavorToPrepare,
  preparedOutputFor,
} from '../core/spec/prepared.js';
import type { BootScriptAndTags, UsedFlavorPlugin } from '../ports/flavor.js';
import type { Runtime } from './runtime.js';

/** The flavor plugins that a group's flavor uses; most groups have none. */
export const flavorPluginsOf = (
  { flavors }: Pick<Runtime, 'flavors'>,
  { flavor: { plugin, properties } }: Pick<GroupSpec, 'flavor'>,
): readonly UsedFlavorPlugin[] => flavors.find(plugin)?.plugins?.(properties) ?? [];

type PluginGroupSpec = Pick<GroupSpec, 'id' | 'allocation' | 'instance'>;

/**
 * Calls a flavor plugin to build the boot script and tags for one logical ID, or for all instances of a group with a `Size`.
 * @throws the errors of `FlavorPlugins`.
 */
export const callFlavorPluginPrepare = (
  { plugins }: Pick<Runtime, 'plugins'>,
  { id, allocation, instance }: PluginGroupSpec,
  { flavor: { plugin, properties }, slot }: FlavorToPrepare,
): Promise<BootScriptAndTags> =>
  plugins.prepare({ plugin, properties }, { group: id, allocation, slot, instance: instance.properties });

/**
 * Calls each flavor plugin of a group to build the boot script and tags for one logical ID (`slot`), unless its result is already
 * in `known`.
 */
export const prepareMissingPluginOutputs = async (
  runtime: Pick<Runtime, 'flavors' | 'plugins'>,
  spec: PluginGroupSpec & Pick<GroupSpec, 'flavor'>,
  slot: LogicalId | undefined,
  known?: PreparedFlavorOutputs,
): Promise<PreparedFlavorOutputs> => {
  const places = flavorPluginsOf(runtime, spec).map((flavor): FlavorToPrepare => ({ flavor, slot }));
  const missing = places.filter((place) => preparedOutputFor(known, place) === undefined);
  return buildPreparedFlavorOutputs(
    await mapConcurrently(missing.length, missing, async (place) => ({
      ...place,
      prepared: await callFlavorPluginPrepare(runtime, spec, place),
    })),
  );
};

/**
 * Returns the revision with the flavor plugins' boot script for this logical ID, and calls the plugins if none is stored. That
 * happens only when a group returns to a revision that is older than the logical ID.
 */
export const addMissingPluginOutputs = async (
  runtime: Pick<Runtime, 'flavors' | 'plugins'>,
  revision: Revision,
  slot: LogicalId | undefined,
): Promise<Revision> => {
  const { spec, pins } = revision;
  const added = await prepareMissingPluginOutputs(runtime, spec, slot, pins.prepared);
  if (Object.keys(added.by).length === 0) return revision;
  const prepared = {
    inits: { ...pins.prepared?.inits, ...added.inits },
    by: { ...pins.prepared?.by, ...added.by },
  };
  return { ...revision, pins: { ...pins, prepared } };
};
