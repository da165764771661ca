import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { GROUP_TAG, LOGICAL_ID_TAG, ORDER_TAG, STACK_TAG } from '../../core/member/tags.js';
import { NoSuchMethodError, rpcResult } from '../../core/spec/flavor-rpc.js';
import {
  DEFAULT_PROVISION_SECONDS,
  INSTANCE_CALL_TIMEOUT_MS,
  type InstanceCapabilities,
  type InstanceMethod,
  type InstanceRpc,
  type PluginDescription,
  type ProvisionParams,
  type RunAnswer,
  type RunParams,
} from '../../core/spec/instance-rpc.js';
import type { InstancesHandler } from './instances.js';

type Tags = Readonly<Record<string, string>>;

/** A test case for `instanceContract`: an instance's properties and logical ID. */
export interface InstanceCase {
  /** The words that follow "accepts" or "refuses" in the test's title. */
  readonly title: string;
  /** The value of `Instance.Properties`. */
  readonly properties: unknown;
  /**
   * The instance's logical ID.
   * @default none, as in a group with a `Size`
   */
  readonly logicalId?: string;
}

const LONGEST_PAUSE_MS = 2_000;

export function need(holds: boolean, message: string): asserts holds {
  if (!holds) throw new Error(message);
}

/** Calls a plugin as a control plane does: in JSON, and within the time limits. */
export function pluginClient(handler: InstancesHandler, context: object = {}) {
  const ask = async (method: string, params: object): Promise<Json> => {
    const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params: { Type: '', ...params } });
    const limit =
      INSTANCE_CALL_TIMEOUT_MS[method as InstanceMethod] ?? INSTANCE_CALL_TIMEOUT_MS['Instance.Validate'];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`${method} took longer than ${limit / 1000} s`)), limit);
    });
    try {
      const answer = await Promise.race([handler(JSON.parse(request), context), late]);
      return JSON.parse(JSON.stringify(answer ?? null)) as Json;
    } finally {
      clearTimeout(timer);
    }
  };
  const call = async <Method extends InstanceMethod>(method: Method, params: InstanceRpc[Method]['params']) =>
    rpcResult('the plugin', await ask(method, params)) as InstanceRpc[Method]['result'];
  const describe = (tags: Tags, missing: readonly string[] = []) =>
    call('Instance.DescribeInstances', { Tags: tags, Properties: false, Missing: missing });
  return {
    call,
    describe,
    list: async (tags: Tags): Promise<readonly PluginDescription[]> =>
      (await describe(tags)).Descriptions ?? [],
    /** The error of a call, or `undefined` if it succeeds. */
    errorOf: async (method: string, params: object): Promise<JsonObject | undefined> => {
      const answer = await ask(method, params);
      return isJsonObject(answer) && isJsonObject(answer.error) ? answer.error : undefined;
    },
    capabilities: (): Promise<InstanceCapabilities> =>
      call('Instance.Capabilities', {}).catch((error: unknown) => {
        if (error instanceof NoSuchMethodError) return {};
        throw error;
      }),
  };
}

export type Session = Awaited<ReturnType<typeof openSession>>;

/**
 * Opens the session in which one contract test uses a plugin. The session's instances get a unique group tag, and `close` destroys
 * them.
 */
export async function openSession(handler: InstancesHandler, one: InstanceCase, waitSeconds?: number) {
  const client = pluginClient(handler);
  const promised = await client.capabilities();
  const tags = { [STACK_TAG]: 'contract', [GROUP_TAG]: `contract-${randomHex()}` };
  const created = new Set<string>();
  const seconds = waitSeconds ?? promised.ProvisionSeconds ?? DEFAULT_PROVISION_SECONDS;

  const until = async <T>(what: string, look: () => Promise<T | undefined | false>): Promise<T> => {
    const deadline = performance.now() + seconds * 1000;
    for (let pauseMs = 1; ; pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS)) {
      const isLast = performance.now() > deadline;
      const seen = await look();
      if (seen !== undefined && seen !== false) return seen;
      need(!isLast, `waited ${seconds} s until ${what}`);
      await pause(pauseMs);
    }
  };
  const order = (init = '', logicalId = one.logicalId): Required<ProvisionParams> => {
    const token = randomHex();
    const place: Tags = logicalId === undefined ? {} : { [LOGICAL_ID_TAG]: logicalId };
    return {
      Spec: {
        Properties: (one.properties ?? null) as Json,
        Tags: { ...tags, ...place, [ORDER_TAG]: token, Note: `it's "quoted", $HOME = é` },
        Init: init,
        ...(logicalId !== undefined && { LogicalID: logicalId }),
      },
      Token: token,
      Member: `i-x${token}`,
    };
  };
  const provision = async (params: ProvisionParams): Promise<string> => {
    const { ID } = await client.call('Instance.Provision', params);
    need(typeof ID === 'string' && ID !== '', 'Provision must answer with an ID');
    created.add(ID);
    return ID;
  };
  const find = async (id: string) => (await client.list(tags)).find(({ ID }) => ID === id);
  const listed = (id: string) => until(`${id} is listed`, () => find(id));
  const running = (id: string) =>
    until(`${id} is running`, async () => {
      const found = await find(id);
      need(found?.State !== 'failed', `${id} has failed: ${found?.Reason}`);
      return (
        found !== undefined && (found.State ?? 'running') === 'running' && found.Online !== false && found
      );
    });
  const destroy = async (id: string) => {
    const { OK } = await client.call('Instance.Destroy', { Instance: id, Context: { Reason: 'terminate' } });
    need(OK === true, 'Destroy must answer OK: true');
  };
  const unlisted = (id: string) => until(`${id} is no longer listed`, async () => !(await find(id)));
  /** A request that runs a line of bash, as the stop command of the `vanilla` flavor. */
  const command = (id: string, line: string): RunParams => ({
    Command: randomHex(),
    Instances: [id],
    Document: 'vanilla-stop',
    Parameters: { Text: Buffer.from(line).toString('base64'), Timeout: '60' },
  });
  const exitCodeOf = async ({ Command, Instances }: RunParams): Promise<number> => {
    const answer = await until<Exclude<RunAnswer, { State: 'running' }>>(
      'the command has finished',
      async () => {
        const { Answers } = await client.call('Instance.ReadRun', { Command, Instances });
        const said = Answers[Instances[0] ?? ''];
        return said?.State !== 'running' && said;
      },
    );
    if (answer.State === 'failed') throw new Error(`the command has failed: ${answer.Reason}`);
    return answer.ExitCode;
  };
  const succeeds = async (id: string, line: string): Promise<boolean> => {
    const request = command(id, line);
    await client.call('Instance.Run', request);
    return (await exitCodeOf(request)) === 0;
  };
  // Instances may share the host's file system, so each session has its own file, and removes it.
  const file = `/var/tmp/holdfast-contract-${randomHex()}`;
  const withFile = new Set<string>();
  const removeFileLater = (id: string) => void withFile.add(id);

  const close = async () => {
    await Promise.allSettled([...withFile].map((id) => succeeds(id, `rm -f ${file}`)));
    const known = await client.list(tags).catch(() => []);
    const ids = new Set([...created, ...known.map(({ ID }) => ID)]);
    // Errors are ignored, because some providers refuse to destroy an instance that is already gone. A separate test reports that
    // fault.
    await Promise.allSettled([...ids].map(destroy));
    for (const id of ids) await unlisted(id);
  };
  return {
    ...{ client, promised, tags, until, close },
    ...{ order, provision, listed, running, destroy, unlisted },
    ...{ command, exitCodeOf, succeeds, file, removeFileLater },
  };
}

const randomHex = (): string => randomBytes(8).toString('hex');
