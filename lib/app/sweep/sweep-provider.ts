import type { GroupId } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { NodeCheckState } from '../../core/group/check-log.js';
import type { InstanceDescription } from '../../core/member/instance.js';
import { GROUP_TAG, WARM_TAG } from '../../core/member/tags.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { ImpairedInstances, KnownInstances } from '../../ports/instance-provider.js';
import { ListingCutError } from '../../ports/listings.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import { runtimeForPlugin } from '../instance-plugins/runtime-for.js';
import { knownInstancesOf } from '../pass/look/observe.js';
import { buildGroupNodeHealthCheck, probePartsOf } from './group-probe.js';
import type { NodeCheckResults } from './read-checks.js';
import { readAndSendNodeChecks } from './sweep-nodes.js';
import { isHealthCheckSweep, runIsolatedStep, type SweepReadResult, type SweepRun } from './sweep-run.js';

type InstancesByGroup = ReadonlyMap<string, readonly InstanceDescription[]>;

/**
 * The periodic sweep's reads from one instance provider: EC2 or an instance plugin. A read that is not due gives `undefined`, and
 * only the raw calls can reject.
 */
export interface ProviderSweepReads {
  /** The provider's raw calls. Unlike the other promises, these reject on failure. */
  readonly listing: Promise<unknown>;
  readonly statusChecks: Promise<unknown> | undefined;
  /** The live instances, by the ID in their group tag. */
  readonly listed: Promise<SweepReadResult<InstancesByGroup>>;
  readonly listedIds: KnownInstances;
  /** Like `listed`, but also with the instances that no record names; `undefined` if this sweep has not found out. */
  readonly searched: Promise<InstancesByGroup | undefined>;
  instances(group: GroupSummary): Promise<SweepReadResult<readonly InstanceDescription[]>>;
  status(group: GroupSummary): Promise<SweepReadResult<ImpairedInstances> | undefined>;
  nodes(group: GroupSummary): Promise<SweepReadResult<NodeCheckResults> | undefined>;
  nextCheck(group: GroupSummary): Promise<NodeCheckState | undefined>;
}

/** No call to an instance plugin starts later than this after the sweep began, because one call takes up to ten seconds. */
const PLUGIN_MS = 20_000;
const SPECS_AT_ONCE = 25;

/** Starts the reads for the groups of one provider. The failure of a plugin does not fail the sweep. */
export const startProviderReads = (
  given: SweepRun,
  plugin: string | undefined,
  groups: readonly GroupSummary[],
): ProviderSweepReads => {
  const until = given.now + PLUGIN_MS;
  const run =
    plugin === undefined
      ? given
      : {
          ...given,
          errors: [],
          lastCallMs: PLUGIN_MS,
          runtime: runtimeForPlugin(given.runtime, plugin, { until }),
        };
  const { runtime } = run;
  let isByIds = false;
  const listing = runtime.instances.fleet(async () => {
    isByIds = true;
    const ofGroup = async (it: GroupSummary) => knownInstancesOf(it, await runtime.store.instances(it.id));
    return (await mapConcurrently(SPECS_AT_ONCE, groups, ofGroup)).flat();
  });
  const listedIds = async () => (await listing).map(({ id }) => id);
  const listed = runIsolatedStep(run, 'list instances', async () => byGroup(await listing));
  const isDue = isHealthCheckSweep(run) && groups.length > 0;
  // Status checks are read only after the instances are listed: they are useless without that list, and a plugin returns them as
  // part of it.
  const statusChecks = isDue ? listing.then(() => runtime.instances.impaired(listedIds)) : undefined;
  const impaired = statusChecks && runIsolatedStep(run, 'read status checks', () => statusChecks);
  const probes = listed.then(async ({ value: shown }) => {
    const entries = await mapConcurrently(SPECS_AT_ONCE, groups, async (group) => {
      const {
        id,
        watch,
        status: { asksNodes },
      } = group;
      if (watch !== 'watched' || asksNodes === undefined) return undefined;
      const running = (shown?.get(id) ?? []).filter(isHealthCheckedInstance);
      if (running.length === 0) return undefined;
      return [
        id,
        await runIsolatedStep(
          run,
          'read the spec',
          () => buildGroupNodeHealthCheck(runtime, group, asksNodes, running),
          id,
        ),
      ] as const;
    });
    return new Map(entries.filter((it) => it !== undefined));
  });
  const turns = probes.then((all) =>
    readAndSendNodeChecks(
      run,
      [...all.values()].flatMap(({ value }) => value ?? []),
    ),
  );
  const whyUnprobed = async (id: GroupId) => (await listed).unread ?? (await probes).get(id)?.unread;
  return {
    listing,
    statusChecks,
    listed,
    listedIds,
    searched: listed.then(({ value }) => (value && isByIds ? searchAccount(run, groups, value) : value)),
    instances: async ({ id }) => {
      const { value, unread } = await listed;
      return value === undefined ? { unread } : { value: value.get(id) ?? [] };
    },
    status: async ({ id, status }) => {
      const probe = status.asksNodes && (await probes).get(id)?.value?.probe;
      if (probe && !probePartsOf(probe).some(({ kind }) => kind === 'status-checks')) return {};
      return impaired;
    },
    nodes: async ({ id, status }) => {
      if (status.asksNodes === undefined) return {};
      const unread = await whyUnprobed(id);
      return unread === undefined
        ? (await turns).get(id)?.reading
        : { unread: { why: unread.why, call: unread.call } };
    },
    nextCheck: async ({ id, status }) => {
      if (status.asksNodes === undefined) return undefined;
      return (await whyUnprobed(id)) ? (await run.earlier).get(id)?.check : (await turns).get(id)?.next;
    },
  };
};

/** Of every fifteen sweeps, three search a large account, because each continues the listing of the one before. */
const SEARCH_PERIOD_MS = 15 * SWEEP_PERIOD_MS;
const SEARCH_MS = 3 * SWEEP_PERIOD_MS;
const MAX_UNKNOWN_PER_GROUP = 5;

/**
 * Lists the whole of a large account now and then, and requests a pass for each instance that has a group's tags but no record.
 * Passes read such an account by IDs, so they would never see it.
 */
const searchAccount = async (
  run: SweepRun,
  groups: readonly GroupSummary[],
  known: InstancesByGroup,
): Promise<InstancesByGroup | undefined> => {
  const { runtime, now } = run;
  if (now % SEARCH_PERIOD_MS >= SEARCH_MS) return undefined;
  const { value } = await runIsolatedStep({ ...run, errors: [] }, 'search the account', async () => {
    const all = await runtime.instances.fleet().then(byGroup, (error: unknown) => {
      if (!(error instanceof ListingCutError)) throw error;
      return undefined;
    });
    for (const { id: group } of groups.filter(({ watch }) => watch === 'watched')) {
      const ids = new Set(known.get(group)?.map(({ id }) => id));
      const unknown = all?.get(group)?.filter(({ id }) => !ids.has(id)) ?? [];
      for (const { id: instance, state } of unknown.slice(0, MAX_UNKNOWN_PER_GROUP))
        await runtime.wakes.send({ group, impaired: 'changed', expects: { instance, state } });
    }
    return all;
  });
  return value;
};

/** Whether the instance is in the warm pool. Such instances are not in service, so their health is not checked. */
export const isWarmInstance = ({ tags }: InstanceDescription): boolean => tags[WARM_TAG] !== undefined;

export const isHealthCheckedInstance = (instance: InstanceDescription): boolean =>
  instance.state === 'running' && !isWarmInstance(instance);

const byGroup = (
  instances: readonly InstanceDescription[],
): ReadonlyMap<string, readonly InstanceDescription[]> => {
  const groups = new Map<string, InstanceDescription[]>();
  for (const instance of instances) {
    const group = instance.tags[GROUP_TAG];
    if (group === undefined) continue;
    const members = groups.get(group);
    if (members) members.push(instance);
    else groups.set(group, [instance]);
  }
  return groups;
};
