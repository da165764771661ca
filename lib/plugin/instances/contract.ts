import { isIPv4 } from 'node:net';
import type { Json } from '../../core/base/json.js';
import { ORDER_TAG } from '../../core/member/tags.js';
import type { PluginDescription, ValidateParams } from '../../core/spec/instance-rpc.js';
import type { Promised } from '../contract.js';
import { type InstanceCase, need, openSession, pluginClient, type Session } from './contract-session.js';
import type { InstancesHandler } from './instances.js';

type HandlerSource = () => InstancesHandler | Promise<InstancesHandler>;

/** The test cases and fixtures for `instanceContract`. */
export interface InstanceCases {
  /** Valid cases. Each is launched once, and the first is also used for the other tests. */
  readonly good: readonly InstanceCase[];
  /** Cases that the plugin must refuse with a reason. */
  readonly bad?: readonly InstanceCase[];
  /** Returns the plugin as after a restart: with the same provider, and nothing in memory. */
  readonly restarted: HandlerSource;
  /** Returns the plugin with a provider that it cannot reach, such as a closed port. */
  readonly cutOff: HandlerSource;
  /** The longest wait for a launch, a command or a removal. @default the plugin's `provisionSeconds` */
  readonly waitSeconds?: number;
}

const READS = {
  invokedFunctionArn: 'arn:aws:lambda:eu-central-1:123456789012:function:plugin:contract-reads',
};

/**
 * Returns tests of the behaviour that a control plane requires of an instance plugin, for any test runner. The tests
 * create and destroy real instances. Run them one at a time.
 *
 * @example
 * import { test } from 'node:test';
 * import { type InstancesHandler, instanceContract } from 'holdfast/plugin';
 * declare function connect(url: string): InstancesHandler;
 *
 * const tests = instanceContract(connect('http://127.0.0.1:8006'), {
 *   good: [{ title: 'a small machine', properties: { Cores: 1 } }],
 *   restarted: () => connect('http://127.0.0.1:8006'),
 *   cutOff: () => connect('http://127.0.0.1:1'),
 * });
 * for (const { title, check } of tests) test(title, check);
 */
export function instanceContract(handler: InstancesHandler, cases: InstanceCases): readonly Promised[] {
  const { good, bad = [], restarted, cutOff, waitSeconds } = cases;
  const [first] = good;
  need(first !== undefined, 'instanceContract needs at least one case in "good"');
  const promise = (title: string, check: (session: Session) => Promise<void>, one = first): Promised => ({
    title,
    check: async () => {
      const session = await openSession(handler, one, waitSeconds);
      try {
        await check(session);
      } catch (error) {
        // An error during cleanup is ignored, so that the test reports its original failure.
        await session.close().catch(() => {});
        throw error;
      }
      await session.close();
    },
  });
  const ifPromised = (
    capability: 'Token' | 'Ends' | 'Run',
    title: string,
    check: (session: Session) => Promise<void>,
  ): Promised => ({
    title: `${title}, if it promises ${capability}`,
    // Jest and Mocha would take a declared parameter for a `done` callback.
    check: async (...[test]) => {
      if ((await pluginClient(handler).capabilities())[capability]) await promise(title, check).check();
      else Object(test).skip?.(`the plugin does not promise ${capability}`);
    },
  });
  return [
    ...good.map((one) => promise(`accepts ${one.title}, and creates nothing for it`, accepts(one), one)),
    ...bad.map((one) => promise(`refuses ${one.title}, and says why`, refuses(one), one)),
    ...good.map((one) => promise(`launches ${one.title}, as its capabilities promise`, launches, one)),
    promise('lists an instance with all its tags from the start, even if the caller hangs up', tagsAtOnce),
    promise('lists only instances that have all tags of the filter', filters),
    ifPromised('Token', 'creates one instance for a token that is sent twice', createsOnce),
    promise('destroys an instance, and accepts the request again', destroys),
    ifPromised('Ends', 'reports only a destroyed instance as gone', provesEnds),
    promise('knows the same instances in a new process', survives(restarted)),
    promise('answers with an error when it cannot reach its provider', failsLoudly(cutOff)),
    ifPromised('Run', 'runs a command once and reports its exit code', runsOnce),
    ifPromised('Run', 'runs only known documents with valid parameters', checksDocuments),
    promise('changes nothing through the reads alias', onlyReads(handler)),
    promise('refuses a method that it does not know', async ({ client }) => {
      need((await client.errorOf('Instance.Unheard', {})) !== undefined, 'it must answer with an error');
    }),
  ];
}

const validation = ({ properties, logicalId }: InstanceCase): ValidateParams => ({
  Properties: (properties ?? null) as Json,
  Allocation: logicalId === undefined ? { Size: 1 } : { LogicalIDs: [logicalId] },
});

const idsOf = (all: readonly PluginDescription[]): readonly string[] => all.map(({ ID }) => ID);

const accepts =
  (one: InstanceCase) =>
  async ({ client }: Session) => {
    const before = new Set(idsOf(await client.list({})));
    const { OK } = await client.call('Instance.Validate', validation(one));
    need(OK === true, 'Validate must answer OK: true');
    const added = idsOf(await client.list({})).filter((id) => !before.has(id));
    need(added.length === 0, `Validate must create nothing, but ${added.join(', ')} appeared`);
  };

const refuses =
  (one: InstanceCase) =>
  async ({ client }: Session) => {
    const error = await client.errorOf('Instance.Validate', validation(one));
    need(error !== undefined, 'Validate must answer with an error');
    need(String(error.message ?? '').trim().length > 5, 'the error must say what to change');
  };

async function launches(session: Session) {
  const { promised, order, provision, running, until, succeeds, file, removeFileLater } = session;
  const node = promised.Node ? '. /etc/holdfast/node.sh && metadata instance-id' : 'echo';
  // The boot script writes a file only if the plugin can run commands, because the test needs commands to check and remove the
  // file.
  const params = order(`#!/bin/bash\n{ ${node}; } >${promised.Run === undefined ? '/dev/null' : file}\n`);
  const id = await provision(params);
  const { Address } = await running(id);
  const { LogicalID = '' } = params.Spec;
  if (promised.Address && isIPv4(LogicalID))
    need(Address === LogicalID, `the instance must have the address ${LogicalID}, not ${Address}`);
  if (promised.Run === undefined) return;
  removeFileLater(id);
  await until('the boot script has run', () => succeeds(id, `test -e ${file}`));
  if (!promised.Node) return;
  await until('"metadata instance-id" of /etc/holdfast/node.sh has printed the Member of the request', () =>
    succeeds(id, `grep -qx ${params.Member} ${file}`),
  );
}

/**
 * Tests that every listing during `Provision` shows the instance with all its tags, because a caller may disconnect at any moment
 * of the call.
 */
async function tagsAtOnce({ client, order, provision, until }: Session) {
  const params = order();
  const seen: PluginDescription[] = [];
  let id: string | undefined;
  let hasFailed = false;
  const watching = until('the instance is listed', async () => {
    seen.push(...(await client.list({})));
    return hasFailed || seen.some(({ ID }) => ID === id);
  });
  const launch = async () => {
    try {
      id = await provision(params);
    } finally {
      hasFailed = id === undefined;
    }
  };
  for (const outcome of await Promise.allSettled([launch(), watching]))
    if (outcome.status === 'rejected') throw outcome.reason;
  for (const { Tags } of seen.filter(({ ID }) => ID === id))
    for (const [key, value] of Object.entries(params.Spec.Tags))
      need(
        Tags[key] === value,
        `a listing has ${JSON.stringify(Tags[key])} for the tag ${key}, not "${value}"`,
      );
}

async function filters({ client, tags, order, provision, listed }: Session) {
  const params = order();
  const id = await provision(params);
  await listed(id);
  const shows = async (filter: Record<string, string>) => idsOf(await client.list(filter)).includes(id);
  need(await shows(params.Spec.Tags), 'a filter with all its tags must list the instance');
  need(!(await shows({ ...tags, [ORDER_TAG]: 'another' })), 'a filter with another value must not list it');
  need(!(await shows({ ...tags, absent: 'tag' })), 'a filter with a tag that it lacks must not list it');
}

async function createsOnce({ client, tags, order, provision, running }: Session) {
  const params = order();
  // One of the two concurrent calls may fail, but its error must not claim that no instance was created.
  const errors = await Promise.all([0, 1].map(() => client.errorOf('Instance.Provision', params)));
  const id = await provision(params);
  await running(id);
  need((await provision(params)) === id, 'a repeated Provision must answer with the same ID');
  const all = idsOf(await client.list(tags));
  need(all.length === 1, `one token created ${all.join(', ')}`);
  for (const error of errors) {
    const { Kind = 'throttled' } = Object(error?.data);
    need(Kind === 'throttled', `the error kind "${Kind}" says that nothing was created, but ${id} exists`);
  }
}

async function destroys({ order, provision, listed, destroy, unlisted }: Session) {
  const id = await provision(order());
  await listed(id);
  await destroy(id);
  await destroy(id);
  await unlisted(id);
  await destroy(id);
}

async function provesEnds({ client, tags, order, provision, running, destroy, until }: Session) {
  const id = await provision(order());
  // The filter matches nothing, so only the direct look-up can know the instance.
  const lookUp = () => client.describe({ ...tags, absent: 'tag' }, [id]);
  const atOnce = await lookUp();
  await running(id);
  const later = await lookUp();
  need(![atOnce, later].some(({ Gone }) => Gone?.includes(id)), `${id} exists, but is reported as gone`);
  await destroy(id);
  const after = await until(`${id} is reported as gone`, async () => {
    const answer = await lookUp();
    return answer.Gone?.includes(id) && answer;
  });
  need(Boolean(atOnce.Scope), 'DescribeInstances must name its Scope');
  need(after.Scope === atOnce.Scope, `the Scope changed from "${atOnce.Scope}" to "${after.Scope}"`);
}

const survives =
  (restarted: HandlerSource) =>
  async ({ client, promised, tags, order, provision, running }: Session) => {
    const params = order();
    const id = await provision(params);
    await running(id);
    const fresh = pluginClient(await restarted());
    const [before, after] = [await client.describe(tags), await fresh.describe(params.Spec.Tags)];
    need(idsOf(after.Descriptions ?? []).includes(id), `a new process must list ${id} with all its tags`);
    need(after.Scope === before.Scope, `a new process has the Scope "${after.Scope}", not "${before.Scope}"`);
    if (!promised.Token) return;
    const { ID } = await fresh.call('Instance.Provision', params);
    need(ID === id, `a new process must know the token of ${id}, but answered ${ID}`);
  };

const failsLoudly =
  (cutOff: HandlerSource) =>
  async ({ tags, order, provision, listed }: Session) => {
    const id = await provision(order());
    await listed(id);
    const { errorOf } = pluginClient(await cutOff());
    const listing = await errorOf('Instance.DescribeInstances', { Tags: tags, Properties: false });
    need(listing !== undefined, 'DescribeInstances must answer with an error, never with a list');
    const removal = await errorOf('Instance.Destroy', { Instance: id, Context: { Reason: 'terminate' } });
    need(removal !== undefined, 'Destroy must answer with an error, never with OK');
  };

async function runsOnce(session: Session) {
  const { client, order, provision, running, command, exitCodeOf, succeeds, file, removeFileLater } = session;
  const id = await provision(order());
  await running(id);
  removeFileLater(id);
  const request = command(id, `echo ran >>${file}`);
  await Promise.all([0, 1].map(() => client.errorOf('Instance.Run', request)));
  need((await exitCodeOf(request)) === 0, 'a command that succeeds must have the exit code 0');
  await client.call('Instance.Run', request);
  await exitCodeOf(request);
  need(!(await succeeds(id, 'false')), 'a command that fails must not have the exit code 0');
  const once = await succeeds(id, `test "$(cat ${file})" = ran`);
  need(once, 'a command that is sent three times must run once');
}

async function checksDocuments({ client, order, provision, running, command }: Session) {
  const id = await provision(order());
  await running(id);
  const refusal = (change: object) => client.errorOf('Instance.Run', { ...command(id, 'true'), ...change });
  need((await refusal({ Document: 'unheard' })) !== undefined, 'Run must refuse an unknown document');
  const quoted = await refusal({ Parameters: { Text: "'; true; '", Timeout: '60' } });
  need(quoted !== undefined, 'Run must refuse a parameter that does not match its pattern');
}

const onlyReads =
  (handler: InstancesHandler) =>
  async ({ promised, tags, order, provision, running, command }: Session) => {
    const { errorOf, list } = pluginClient(handler, READS);
    const refuses = async (method: string, params: object) =>
      need((await errorOf(method, params)) !== undefined, `the reads alias must refuse ${method}`);
    await refuses('Instance.Provision', order());
    const id = await provision(order());
    await running(id);
    await refuses('Instance.Destroy', { Instance: id, Context: { Reason: 'terminate' } });
    if (promised.Run !== undefined) await refuses('Instance.Run', command(id, 'true'));
    need(idsOf(await list(tags)).join() === id, `the reads alias must list ${id}, and nothing else`);
  };
