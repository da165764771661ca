import type { Json } from '../../core/base/json.js';
import { getAtPath } from '../../core/base/json-path.js';
import type { GroupSpec, PluginSpec, Revision, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import {
  defaultHopLimit,
  hasLaunchTemplate,
  hasMetadataHopLimitOne,
  launchedImageIds,
  type PinnedLaunchDefaults,
  rootDeviceToEncrypt,
} from '../../core/spec/launch-defaults.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import type { Runtime } from '../runtime.js';
import type { CommitFindings } from './findings.js';
import { type CommitOrigin, isGroupOrStackRollback } from './origin.js';
import { undefinedIfEc2Unavailable } from './unoffered-zones.js';

const HOP_LIMIT_PATH =
  'Properties.Instance.Properties.RunInstancesInput.MetadataOptions.HttpPutResponseHopLimit';

const STATE_THE_LIMIT =
  "this running cluster must state its hop limit (metadataHopLimit in the CDK): 1 keeps containers from their node's role, which reads the join token; 2 lets them use it";

const ONE_HOP =
  "Metadata hop limit 1: containers outside the host's network cannot use the node's role (HttpPutResponseHopLimit: 2 lets them)";

const ENCRYPTED_ROOT =
  "Encrypted root volumes: if the account's default EBS key is customer managed, it must be in volumeKeys";

interface LaunchDefaultsContext {
  /** The revisions that the group launches from: the current one, then the last converged one. Empty for a new group. */
  readonly running: readonly Revision[];
  readonly origin: CommitOrigin;
}

/**
 * Chooses the launch defaults to store with a config that is new to the group: a metadata hop limit of 1 for a cluster, and
 * encrypted root volumes. A config that the group already runs keeps its stored defaults. Otherwise a restart could add a default
 * that no rollback undoes, because a rollback compares only config hashes and images.
 */
export const chooseLaunchDefaults = async (
  runtime: Runtime,
  spec: GroupSpec,
  pins: ValuesResolvedAtCommit,
  { running, origin }: LaunchDefaultsContext,
): Promise<CommitFindings & { readonly pins: ValuesResolvedAtCommit }> => {
  const { properties } = spec.instance;
  if (hasLaunchTemplate(properties)) return { pins };
  const lookUp = () => {
    const stored = storedRootDevices(launchedImageIds(properties, pins), running);
    if (stored !== undefined) return stored;
    const lookup = runtime.pins.rootDevices(properties, pins);
    // A rollback continues without the default if EC2 does not answer.
    return isGroupOrStackRollback(origin) ? undefinedIfEc2Unavailable(lookup) : lookup;
  };
  const same = running.find((it) => it.spec.configHash === spec.configHash);
  if (same !== undefined) {
    const { hopLimit, rootDevices: known } = same.pins;
    const hasNewImage = known && launchedImageIds(properties, pins).some((id) => known[id] === undefined);
    return { pins: withDefaults(pins, { hopLimit, rootDevices: hasNewImage ? await lookUp() : known }) };
  }
  const hopLimit = isCluster(runtime, spec) ? 1 : undefined;
  const lowersLimit =
    defaultHopLimit(properties, { hopLimit }) !== undefined &&
    runsContainers(runtime, spec.flavor) &&
    running.some((it) => !hasMetadataHopLimitOne(it.spec.instance.properties, it.pins));
  const pinned = withDefaults(pins, {
    hopLimit: lowersLimit ? undefined : hopLimit,
    rootDevices: await lookUp(),
  });
  return {
    pins: pinned,
    says: explainDefaults(properties, pinned, running[0]),
    // The commit is refused instead of lowering the hop limit by default. Containers would lose access to the instance's IAM role,
    // and no health check would notice.
    issues:
      lowersLimit && !isGroupOrStackRollback(origin)
        ? [{ path: HOP_LIMIT_PATH, message: STATE_THE_LIMIT }]
        : [],
  };
};

/** The root devices of these images, if the running revisions have them all. An image's root device never changes. */
const storedRootDevices = (
  images: readonly string[],
  running: readonly Revision[],
): ValuesResolvedAtCommit['rootDevices'] => {
  const stored = new Map(running.flatMap(({ pins }) => Object.entries(pins.rootDevices ?? {})));
  return images.length > 0 && images.every((id) => stored.has(id))
    ? Object.fromEntries([...stored].filter(([id]) => images.includes(id)))
    : undefined;
};

const withDefaults = (
  pins: ValuesResolvedAtCommit,
  { hopLimit, rootDevices }: PinnedLaunchDefaults,
): ValuesResolvedAtCommit => ({
  ...pins,
  ...(hopLimit !== undefined && { hopLimit }),
  ...(rootDevices !== undefined && { rootDevices }),
});

const isCluster = (runtime: Runtime, spec: GroupSpec): boolean =>
  runtime.flavors
    .find(spec.flavor.plugin)
    ?.cluster?.(spec.flavor.properties, buildFlavorContext(runtime, { spec })) !== undefined;

/** Whether the flavor, or a part of a combo, runs containers whose health it does not check. */
const runsContainers = (runtime: Runtime, { plugin, properties }: PluginSpec): boolean => {
  const { name = '' } = runtime.flavors.find(plugin) ?? {};
  if (name !== 'combo') return name.startsWith('swarm/') || name.startsWith('kubernetes/');
  return [getAtPath(properties, ['Flavors']) ?? properties].flat().some((part: Json) =>
    runsContainers(runtime, {
      plugin: String(getAtPath(part, ['Plugin'])),
      properties: getAtPath(part, ['Properties']) ?? null,
    }),
  );
};

/**
 * Returns a plan line for each launch default that the current revision does not already apply. A new group that is not a cluster
 * gets none, so that its plan stays the single line that InfraKit prints.
 */
const explainDefaults = (
  properties: Json,
  pins: ValuesResolvedAtCommit,
  current: Revision | undefined,
): readonly string[] => {
  if (current === undefined && pins.hopLimit === undefined) return [];
  const earlier = current ? appliedDefaults(current.spec.instance.properties, current.pins) : [];
  return appliedDefaults(properties, pins).filter((line) => !earlier.includes(line));
};

const appliedDefaults = (properties: Json, pins: ValuesResolvedAtCommit): readonly string[] => {
  const encrypts = Object.keys(pins.rootDevices ?? {}).some((id) =>
    rootDeviceToEncrypt(properties, pins, id),
  );
  return [...(defaultHopLimit(properties, pins) ? [ONE_HOP] : []), ...(encrypts ? [ENCRYPTED_ROOT] : [])];
};
