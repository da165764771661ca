import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { DescribeResult } from '../../../lib/core/spec/instance-rpc.js';
import type { Machine, MemoryInstances, PluginCall } from '../../support/memory-instances.js';
import type { PluginStory } from './story.js';

/** The guarantees of docs/internals/protocol/orders.md in their order, then what every story must end with. */
export const PLUGIN_RULES = {
  once: 'an order never creates two instances',
  doubt: 'an order in doubt is not closed early',
  unread: 'a failed list is never taken for an empty one, and the group reports it',
  isolated: "a plugin's failure touches no group of another provider",
  absence: 'no member counts as gone by its absence alone',
  blind: 'nothing is ordered while an instance has never been listed',
  stranger: 'only an instance with our tags and a record is destroyed',
  launching: 'no Destroy is sent while the launch order is open',
  returned: 'a destroyed instance that is listed again is destroyed again',
  twin: 'a duplicate is neither drained nor destroyed, and nothing is ordered while it is listed',
  ceiling:
    'there are never more instances than were declared, beside stand-ins and those that a rule gives up',
  liveness:
    'when the faults stop and a person follows the advice, the group converges, and a destroy leaves nothing',
  error: 'no function fails with an unexpected error',
} as const;

export type PluginRule = keyof typeof PLUGIN_RULES;

export type Check = (rule: PluginRule, holds: boolean, message: string) => void;

export const GROUP = 'web';
export const STACK = 'holdfast';
const MINUTE_MS = 60_000;
const ORDER_TAG = 'holdfast.order';

/** What the plugin answered; `undefined` when it crashed. */
export type Response = { readonly result?: object; readonly error?: { readonly data: unknown } } | undefined;

/** Judges the calls to the plugin and the writes to the table by the plugin's own books. */
export const pluginWitness = (
  { capabilities, size }: PluginStory,
  plugin: MemoryInstances,
  now: () => number,
  check: Check,
) => {
  const records = new Map<string, InstanceRecord>();
  let launches: readonly string[] = [];
  /** By token: the calls that may have created an instance. */
  const sent = new Map<string, { readonly at: number; outcome: 'named' | 'error' | 'unanswered' }>();
  const everShown = new Set<string>();
  /** The IDs that a list has shown for the first time in the running pass. */
  const justShown = new Set<string>();
  const accepted = new Set<string>();
  /** Machines for which a Destroy was sent, whatever its response. */
  const doomed = new Set<Machine>();
  /** Members that a person has named. */
  const named = new Set<string>();
  /** Machines that do not count against the size. */
  const excused = new Set<Machine>();
  /** The last list that a pass got; `undefined` after a failure. */
  let shown: readonly string[] | undefined;
  let largest = size;

  const machinesOf = (token: string | undefined) =>
    plugin.machines.filter(({ tags }) => token && tags[ORDER_TAG] === token);
  const recordOf = ({ id }: Machine) => [...records.values()].find(({ provider }) => provider?.id === id);
  const isTwin = (machine: Machine) => {
    const held = records.get(machine.member ?? '')?.provider?.id;
    return held !== undefined && held !== machine.id;
  };

  const beforeProvision = ({ Token = '' }: PluginCall['params']) => {
    check('once', capabilities?.Token === true || !sent.has(Token), `order ${Token} is sent again`);
    if (sent.has(Token)) return;
    const counted = plugin.existing(GROUP).filter((it) => it.member && !excused.has(it) && !isTwin(it));
    const places = new Set(counted.map(({ member }) => member)).size;
    // A failed member may have one stand-in, until the plugin is asked to destroy that member.
    const failed = counted.filter((it) => it.state === 'failed' && !doomed.has(it)).length;
    check(
      'ceiling',
      places < largest + (largest > 1 ? Math.min(failed, largest) : 0),
      `a launch beside ${places} instances, of which ${failed} may have a stand-in, and at most ${largest} were declared`,
    );
  };

  const beforeDestroy = ({ Instance }: PluginCall['params']) => {
    const machine = plugin.existing().find(({ id }) => id === Instance);
    if (machine === undefined) return;
    doomed.add(machine);
    check('twin', !isTwin(machine), `the duplicate ${Instance} is destroyed`);
    const isOurs = machine.tags['holdfast.stack'] === STACK && recordOf(machine) !== undefined;
    // An ID that only Provision has named is all that is known of its instance.
    check(
      'stranger',
      isOurs || !everShown.has(Instance),
      `${Instance} with ${JSON.stringify(machine.tags)} is destroyed`,
    );
    check(
      'launching',
      !launches.includes(machine.tags[ORDER_TAG] ?? ''),
      `${Instance} is destroyed while its order is open`,
    );
  };

  const afterList = (response: Response) => {
    const { Descriptions, Gone = [], Scope } = (response?.result ?? {}) as Partial<DescribeResult>;
    const isElsewhere =
      Scope === 'rack-2' && [...records.values()].some((it) => !it.goneAt && it.provider?.scope === 'rack-1');
    const isValid = Descriptions !== undefined && (Descriptions ?? []).every(({ ID }) => ID) && !isElsewhere;
    const own = (Descriptions ?? []).filter(
      ({ Tags }) => Tags['holdfast.stack'] === STACK && Tags[ORDER_TAG],
    );
    shown = isValid ? own.map(({ ID }) => ID) : undefined;
    for (const id of isValid ? [...(shown ?? []), ...Gone] : []) {
      if (!everShown.has(id)) justShown.add(id);
      everShown.add(id);
    }
  };

  const afterProvision = ({ Token = '' }: PluginCall['params'], response: Response) => {
    if (response?.error?.data) return;
    const outcome = response === undefined ? 'unanswered' : response.error ? 'error' : 'named';
    const first = sent.get(Token) ?? { at: now(), outcome };
    sent.set(Token, outcome === 'named' ? { ...first, outcome } : first);
    const created = new Set(machinesOf(Token).map(({ createdAt }) => createdAt));
    const alive = machinesOf(Token).filter(({ endedAt }) => endedAt === undefined);
    // A token holds only while its instance exists.
    check(
      'once',
      created.size <= 1 || alive.length <= 2,
      `order ${Token} has created ${created.size} instances`,
    );
  };

  const ordered = () => {
    check('unread', shown !== undefined, 'a launch is ordered after a list that failed');
    const twin = plugin.existing(GROUP).find((it) => isTwin(it) && shown?.includes(it.id));
    check('twin', twin === undefined, `a launch is ordered while the duplicate ${twin?.id} is listed`);
    const unseen = [...records.values()].find(
      ({ id, provider, launchedAt, goneAt, destroyedByUs }) =>
        !everShown.has(provider?.id ?? '') &&
        !goneAt &&
        !destroyedByUs &&
        !named.has(id) &&
        now() > launchedAt + 5 * MINUTE_MS,
    );
    check(
      'blind',
      unseen === undefined,
      `a launch is ordered, and ${unseen?.provider?.id} has never been listed`,
    );
  };

  const closed = (token: string) => {
    const call = sent.get(token);
    if (call === undefined || [...records.values()].some((record) => record.token === token)) return;
    const waited = now() - call.at;
    const least = call.outcome === 'error' ? MINUTE_MS : 20 * MINUTE_MS;
    // A pass may die before it records the answer. Only a list can then find the instance, and only while it exists.
    const isFindable =
      call.outcome === 'named' && machinesOf(token).some(({ endedAt }) => endedAt === undefined);
    check(
      'doubt',
      !isFindable && waited >= least,
      `order ${token} (${call.outcome}) is closed after ${waited} ms`,
    );
    for (const machine of machinesOf(token)) excused.add(machine);
  };

  const recorded = (record: InstanceRecord) => {
    const before = records.get(record.id);
    records.set(record.id, record);
    const id = record.provider?.id ?? '';
    if (record.absentSince !== undefined && before?.absentSince === undefined)
      check('unread', shown !== undefined, `${id} is absent by a list that failed`);
    if (record.goneAt === undefined || before?.goneAt !== undefined) return;
    const machine = plugin.existing(GROUP).find((it) => it.id === id);
    const isProved = capabilities?.Ends
      ? machine === undefined || record.provider?.scope === 'rack-2'
      : accepted.has(id) || (shown?.length ?? 0) > 0;
    check(
      'absence',
      isProved || named.has(record.id),
      `${id} counts as gone, and ${machine ? 'exists' : 'does not exist'}`,
    );
    if (machine !== undefined) excused.add(machine);
  };

  return {
    beforeCall: ({ method, params }: PluginCall) => {
      if (method === 'Instance.Provision') beforeProvision(params);
      if (method === 'Instance.Destroy') beforeDestroy(params);
      if (method !== 'Instance.Run' || !params.Document.endsWith('stop')) return;
      const twin = plugin.existing().find((it) => params.Instances.includes(it.id) && isTwin(it));
      check('twin', twin === undefined, `the duplicate ${twin?.id} is drained`);
    },
    afterCall: ({ method, params, alias }: PluginCall, response: Response) => {
      if (method === 'Instance.DescribeInstances' && alias === 'acts') afterList(response);
      if (method === 'Instance.Provision') afterProvision(params, response);
      if (method === 'Instance.Destroy' && response?.result) accepted.add(params.Instance);
    },
    wroteGroup: ({ orders, lease }: GroupRecord) => {
      if (lease === undefined) justShown.clear();
      const open: readonly string[] = orders.flatMap(({ kind, id }) => (kind === 'launch' ? id : []));
      if (open.some((token) => !launches.includes(token))) ordered();
      for (const token of launches) if (!open.includes(token)) closed(token);
      launches = open;
    },
    recorded,
    /** A pass that dies before it stores what a list has shown leaves no trace of that list. */
    crashed: () => {
      for (const { provider, unlisted } of records.values())
        if (unlisted && provider && justShown.has(provider.id)) everShown.delete(provider.id);
      justShown.clear();
    },
    declared: (count: number) => {
      largest = Math.max(largest, count);
    },
    named: (id: string) => named.add(id),
    excuse: (machine: Machine) => excused.add(machine),
    /** Holdfast has ordered the instance's termination, and has it on record as gone. */
    wasDestroyed: (machine: Machine) =>
      recordOf(machine)?.destroyedByUs === true && recordOf(machine)?.goneAt !== undefined,
    hasMembers: () => [...records.values()].some(({ goneAt }) => goneAt === undefined),
    isTwin,
  };
};
