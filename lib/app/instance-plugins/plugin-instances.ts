import {
  InsufficientCapacityError,
  isTransientError,
  LaunchRefusedError,
  PluginError,
  RefusedError,
  ThrottledError,
  UnansweredError,
} from '../../core/base/errors.js';
import type { InstanceId, Instant } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { isJsonObject } from '../../core/base/json.js';
import {
  type InstanceDescription,
  type InstanceRecord,
  isLiveState,
  isPendingOrRunning,
} from '../../core/member/instance.js';
import {
  hasIdDerivedFromLaunchToken,
  isPluginId,
  memberIdOfOrderToken,
  type PluginInstance,
} from '../../core/member/plugin-listing.js';
import { ABSENT_TO_GONE_MS } from '../../core/member/stale-reads.js';
import {
  CONFIG_HASH_TAG,
  GROUP_TAG,
  LOGICAL_ID_TAG,
  ORDER_TAG,
  ORDERED_AT_TAG,
  STACK_TAG,
} from '../../core/member/tags.js';
import { runnableScriptText } from '../../core/spec/boot-text.js';
import type { DestroyParams, ProvisionParams } from '../../core/spec/instance-rpc.js';
import type {
  InstanceProvider,
  LaunchCall,
  LaunchRequestInput,
  StatusChecks,
  TerminateOutcome,
} from '../../ports/instance-provider.js';
import { isInconclusiveError } from '../health/start-command.js';
import type { Runtime } from '../runtime.js';
import type { PluginListing, PluginSession } from './plugin-session.js';

/** The maximum number of concurrent `Destroy` calls, and for how long a pass starts new ones. */
const DESTROYS_AT_ONCE = 10;
const DESTROYING_MS = 4_000;

/**
 * Adapts an instance plugin to the `InstanceProvider` interface. It guarantees less than EC2: a token may launch twice, and an
 * instance that `byIds` omits may be running. The plugin's stored `capabilities` say which guarantees hold.
 */
export const pluginInstanceProvider = (
  { clock, stack }: Pick<Runtime, 'clock' | 'stack'>,
  session: PluginSession,
): InstanceProvider => {
  const unsupported = async (): Promise<never> => {
    throw new RefusedError(`${session.plugin} can only launch, list and destroy instances`);
  };
  const byIds = async (ids: readonly InstanceId[]) =>
    describePluginInstances(session, new Set(ids), clock.now());
  return {
    members: async (group) =>
      liveInstancesOf(await session.list()).filter(({ tags }) => tags[GROUP_TAG] === group),
    byIds,
    byTokens: async (tokens) =>
      (await session.list()).instances.filter(
        (one) => hasIdDerivedFromLaunchToken(one) && tokens.some((it) => it === one.token),
      ),
    byAddresses: async (addresses) =>
      liveInstancesOf(await session.recent()).filter(({ privateIp = '' }) => addresses.includes(privateIp)),
    candidates: async (groups) =>
      liveInstancesOf(await session.recent()).filter(
        (one) => hasIdDerivedFromLaunchToken(one) && groups.some((group) => group === one.tags[GROUP_TAG]),
      ),
    fleet: async () => liveInstancesOf(await session.recent()),
    // Adopting an instance needs no call that changes it, because the only candidates are instances that already have Holdfast's
    // tags.
    adopt: byIds,
    launch: async (call) => [{ ...(await provisionByPlugin(session, call)), launchedAt: clock.now() }],
    terminate: async (ids, context = 'terminate') => {
      // The instances are listed again first, because the provider may have given a deleted instance's ID to another user's
      // instance during a drain.
      const listing = await session.list();
      const until = clock.now() + DESTROYING_MS;
      return mapConcurrently(DESTROYS_AT_ONCE, ids, async (id): Promise<TerminateOutcome> => {
        if (clock.now() > until) return { id, kind: 'later', reason: 'the pass has no time left' };
        return destroyListedInstance(session, listing, id, context);
      });
    },
    statusChecks: async (ids) => {
      const up = (await session.recent()).instances.filter(
        ({ id, state }) => isPendingOrRunning(state) && ids.includes(id),
      );
      return new Map(up.map((one) => [one.id, checksOf(one)]));
    },
    impaired: async () =>
      new Set((await session.recent()).instances.filter(({ said }) => said.Impaired).map(({ id }) => id)),
    render: (launch) => specOf(launch, stack),
    release: unsupported,
    changeTags: unsupported,
    startWarm: unsupported,
    stop: unsupported,
    spotPrices: unsupported,
    withImpairedVolumes: unsupported,
    scheduledEvents: unsupported,
    dryRun: unsupported,
  };
};

const liveInstancesOf = ({ instances }: PluginListing): readonly PluginInstance[] =>
  instances.filter(({ state }) => isLiveState(state));

const checksOf = ({ state, said }: PluginInstance): StatusChecks => {
  const checked = said.Impaired ? 'impaired' : 'ok';
  return { instance: state === 'pending' ? 'initializing' : checked, system: 'not-applicable' };
};

/** Whether the member was launched so recently that the provider's lookup by ID may still report that it does not exist. */
const isJustLaunched = ({ unlisted, absentSince }: InstanceRecord, now: Instant): boolean =>
  unlisted === true && now < (absentSince ?? now) + ABSENT_TO_GONE_MS;

/**
 * Describes the instances that the plugin lists. An unlisted member is described as `terminated` if the plugin's lookup by ID
 * confirms that it does not exist.
 */
const describePluginInstances = async (
  session: PluginSession,
  ids: ReadonlySet<InstanceId>,
  now: Instant,
): Promise<readonly InstanceDescription[]> => {
  const first = await session.recent();
  const listed = new Set(first.instances.map(({ id }) => id));
  const unlisted = first.records.filter(
    (it) => ids.has(it.id) && !listed.has(it.id) && !isJustLaunched(it, now),
  );
  const missing = unlisted.flatMap(({ provider }) => provider?.id ?? []);
  const { instances, gone } = missing.length === 0 ? first : await session.list(missing);
  return [
    ...instances.filter(({ id }) => ids.has(id)),
    ...unlisted
      .filter(({ provider }) => provider !== undefined && gone.has(provider.id))
      .map(({ id, launchedAt }): InstanceDescription => ({ id, state: 'terminated', tags: {}, launchedAt })),
  ];
};

/** Builds InfraKit's `Spec` for a launch. Tags have InfraKit's precedence: the user's, then the flavor's, then Holdfast's. */
const specOf = (launch: LaunchRequestInput, stack: string): ProvisionParams['Spec'] => {
  const { properties, slot } = launch;
  const declared = isJsonObject(properties) && isJsonObject(properties.Tags) ? properties.Tags : {};
  return {
    Properties: properties ?? {},
    Tags: {
      ...(declared as ProvisionParams['Spec']['Tags']),
      ...launch.tags,
      [STACK_TAG]: stack,
      [GROUP_TAG]: launch.group,
      [CONFIG_HASH_TAG]: launch.configHash,
      ...(slot === undefined ? {} : { [LOGICAL_ID_TAG]: slot }),
    },
    Init: runnableScriptText(launch.init),
    ...(slot === undefined ? {} : { LogicalID: slot }),
  };
};

/**
 * Launches one instance through the plugin.
 * @throws {PluginError} for an error without a kind, after which the instance may exist.
 */
const provisionByPlugin = async (
  session: PluginSession,
  { token, request, orderedAt = 0 }: LaunchCall,
): Promise<Omit<InstanceDescription, 'launchedAt'>> => {
  const { plugin } = session;
  const spec = request as ProvisionParams['Spec'];
  const tags = { ...spec.Tags, [ORDER_TAG]: token, [ORDERED_AT_TAG]: new Date(orderedAt).toISOString() };
  const id = memberIdOfOrderToken(token);
  const { ID } = await session
    .call('Instance.Provision', { Spec: { ...spec, Tags: tags }, Token: token, Member: id })
    .catch((error: Error) => {
      throw launchError(plugin, error);
    });
  if (!isPluginId(ID)) throw new UnansweredError(`${plugin} answered Provision without a valid ID`);
  const scope = session.last()?.scope;
  const provider = { plugin, id: ID, ...(scope === undefined ? {} : { scope }) };
  return { id, state: 'pending', tags, token, provider };
};

const launchError = (plugin: string, error: Error): Error => {
  const [message, options] = [`${plugin}: ${error.message}`, { cause: error }];
  // If the plugin's Lambda function is missing or may not be invoked, it did not run, so the launch counts as refused.
  if (!(error instanceof PluginError))
    return isInconclusiveError(error) && !isTransientError(error)
      ? new LaunchRefusedError('refused', message, options)
      : error;
  if (error.kind === undefined) return new PluginError(message);
  if (error.kind === 'throttled') return new ThrottledError(message, options);
  if (error.kind === 'no-room') return new InsufficientCapacityError(message, options);
  return new LaunchRefusedError(error.kind, message, options);
};

/**
 * Destroys an instance only if the plugin lists it with Holdfast's tags, since a provider may reuse the ID of a deleted instance.
 * The exception is an instance whose ID `Provision` has returned, and that no listing has shown yet.
 */
const destroyListedInstance = async (
  session: PluginSession,
  { instances, records }: PluginListing,
  id: InstanceId,
  Reason: DestroyParams['Context']['Reason'],
): Promise<TerminateOutcome> => {
  const listed = instances.find((one) => one.id === id);
  if (listed?.state === 'shutting-down') return { id, kind: 'accepted' };
  const named = records.find((record) => record.id === id && record.unlisted)?.provider?.id;
  const isTaken = instances.some(({ provider }) => provider.id === named);
  const Instance = listed?.provider.id ?? (isTaken ? undefined : named);
  if (Instance === undefined) return { id, kind: 'not-found' };
  try {
    const { OK } = await session.call('Instance.Destroy', { Instance, Context: { Reason } });
    return OK === true
      ? { id, kind: 'accepted' }
      : { id, kind: 'blocked', reason: `${session.plugin} refuses` };
  } catch (error) {
    if (!isInconclusiveError(error) || !(error instanceof Error)) throw error;
    const isLater = (error instanceof PluginError && error.kind === 'throttled') || isTransientError(error);
    return { id, kind: isLater ? 'later' : 'blocked', reason: `${session.plugin}: ${error.message}` };
  }
};
