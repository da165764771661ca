import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { GROUP_TAG, LOGICAL_ID_TAG, RESERVED_TAGS, STACK_TAG } from '../core/member/tags.js';
import {
  type FlavorMethod,
  parseHealthAnswer,
  parsePreparedSpec,
  rpcResult,
  type SpecToPrepare,
} from '../core/spec/flavor-rpc.js';
import { packedUserData } from '../core/spec/user-data.js';
import type { Allocation } from './definition.js';
import type { FlavorHandler } from './flavor.js';

/** A test case for `contract`: a flavor's properties and the group's allocation. */
export interface FlavorCase {
  /** The words that follow "accepts" or "refuses" in the test's title. */
  readonly title: string;
  /** The value of `Flavor.Properties`. */
  readonly properties: unknown;
  /**
   * The group's size or logical IDs.
   * @default { size: 2 }
   */
  readonly allocation?: Allocation;
}

/** The test cases for `contract`. */
export interface FlavorCases {
  /** Cases that the flavor must accept, prepare, check and drain. */
  readonly good: readonly FlavorCase[];
  /** Cases that the flavor must refuse with a reason. */
  readonly bad?: readonly FlavorCase[];
}

/** One test of a contract. `check` rejects if the plugin fails it. */
export interface Promised {
  /** The test's name. */
  readonly title: string;
  /**
   * Runs the test.
   * @param test the runner's test context. If it has a method `skip`, as in `node:test` and Vitest, a test that does not
   * apply to the plugin is skipped. Otherwise that test passes.
   */
  check(test?: unknown): Promise<void>;
}

/** The control plane's timeout for each method. */
const MAX_MS_BY_METHOD: Readonly<Record<FlavorMethod, number>> = {
  'Flavor.Validate': 5_000,
  'Flavor.Prepare': 10_000,
  'Flavor.Healthy': 10_000,
  'Flavor.HealthyMany': 10_000,
  'Flavor.Drain': 10_000,
};

/** EC2's limit for a boot script, compressed. */
const MAX_USER_DATA_BYTES = 16_384;

const NAME = 'the flavor';
const GIVEN_TAGS = { Name: 'mine' };

/**
 * Returns tests of the behaviour that a control plane requires of a flavor, for any test runner. The instances in the
 * tests have the address `127.0.0.1`.
 *
 * @example
 * import { test } from 'node:test';
 * import { contract, type FlavorHandler } from 'holdfast/plugin';
 * declare const handler: FlavorHandler;
 *
 * const good = [{ title: 'a port', properties: { Port: 6379 } }];
 * for (const { title, check } of contract(handler, { good })) test(title, check);
 */
export const contract = (handler: FlavorHandler, cases: FlavorCases): readonly Promised[] => {
  const { good, bad = [] } = cases;
  return [
    ...good.map((one) => promise(`accepts ${one.title}`, () => accepts(handler, one))),
    ...bad.map((one) => promise(`refuses ${one.title}, and says why`, () => refuses(handler, one))),
    ...good.flatMap((one) => [
      promise(`prepares ${one.title}: a boot script and tags, and nothing else`, () =>
        prepares(handler, one),
      ),
      promise(`reports the health of each instance of ${one.title}, and of no other`, () =>
        tellsHealth(handler, one),
      ),
      promise(`drains an instance of ${one.title}, and again when it is gone`, () => drains(handler, one)),
    ]),
    promise('refuses a method that it does not know', async () => {
      const answer = await ask(handler, 'Flavor.Unheard' as FlavorMethod, {});
      need(isJsonObject(answer) && isJsonObject(answer.error), 'it must answer with an error');
    }),
  ];
};

const promise = (title: string, check: () => Promise<void>): Promised => ({ title, check });

const need = (holds: boolean, message: string): void => {
  if (!holds) throw new Error(message);
};

const ask = async (handler: FlavorHandler, method: FlavorMethod, params: JsonObject): Promise<Json> => {
  const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params: { Type: '', ...params } });
  const limit = MAX_MS_BY_METHOD[method] ?? 5_000;
  const from = performance.now();
  const answer = await handler(JSON.parse(request), {});
  need(performance.now() - from <= limit, `${method} took longer than ${limit / 1000} s`);
  return JSON.parse(JSON.stringify(answer ?? null)) as Json;
};

const call = async (handler: FlavorHandler, method: FlavorMethod, params: JsonObject): Promise<JsonObject> =>
  rpcResult(NAME, await ask(handler, method, params));

const allocationOf = ({ allocation = { size: 2 } }: FlavorCase): Json =>
  allocation.logicalIds === undefined ? { Size: allocation.size } : { LogicalIDs: allocation.logicalIds };

const given = (one: FlavorCase): JsonObject => ({
  Properties: (one.properties ?? null) as Json,
  Allocation: allocationOf(one),
});

const accepts = async (handler: FlavorHandler, one: FlavorCase): Promise<void> => {
  const { OK } = await call(handler, 'Flavor.Validate', given(one));
  need(OK === true, 'it must answer OK: true');
};

const refuses = async (handler: FlavorHandler, one: FlavorCase): Promise<void> => {
  const answer = await ask(handler, 'Flavor.Validate', given(one));
  const error = isJsonObject(answer) ? answer.error : undefined;
  need(isJsonObject(error), 'it must answer with an error');
  const { message } = error as JsonObject;
  need(typeof message === 'string' && message.trim().length > 5, 'the error must say what to change');
};

const placesOf = ({ allocation }: FlavorCase): readonly (string | undefined)[] =>
  allocation?.logicalIds ?? [undefined];

const prepares = async (handler: FlavorHandler, one: FlavorCase): Promise<void> => {
  for (const [index, place] of placesOf(one).entries()) {
    const spec: SpecToPrepare = {
      Properties: { RunInstancesInput: { ImageId: 'ami-0abc' } },
      Tags: GIVEN_TAGS,
      Init: '',
      ...(place === undefined ? {} : { LogicalID: place }),
    };
    const result = await call(handler, 'Flavor.Prepare', {
      ...given(one),
      Spec: { ...spec },
      Index: { Group: 'contract', Sequence: index },
    });
    const { init, tags } = parsePreparedSpec(NAME, result, spec);
    const bytes = packedUserData(init).length;
    need(
      bytes <= MAX_USER_DATA_BYTES,
      `the boot script has ${bytes} bytes, of at most ${MAX_USER_DATA_BYTES}`,
    );
    for (const key of Object.keys(tags))
      need(
        !RESERVED_TAGS.includes(key) && !/^(?:aws:|holdfast\.)/i.test(key),
        `the tag "${key}" is reserved`,
      );
  }
};

const instancesOf = (one: FlavorCase): readonly JsonObject[] =>
  (one.allocation?.logicalIds ?? [undefined, undefined]).map((place, index) => ({
    ID: `i-0${index}`,
    ...(place === undefined ? {} : { LogicalID: place }),
    Tags: {
      [STACK_TAG]: 'contract',
      [GROUP_TAG]: 'contract',
      ...(place === undefined ? {} : { [LOGICAL_ID_TAG]: place }),
    },
    Properties: { PrivateIpAddress: '127.0.0.1' },
  }));

const tellsHealth = async (handler: FlavorHandler, one: FlavorCase): Promise<void> => {
  const instances = instancesOf(one);
  const { Properties = null } = given(one);
  const { Instances } = await call(handler, 'Flavor.HealthyMany', { Properties, Instances: instances });
  const all = isJsonObject(Instances) ? Instances : {};
  const ids = instances.map(({ ID }) => String(ID));
  need(
    Object.keys(all).sort().join() === ids.sort().join(),
    `HealthyMany must report ${ids.join(', ')}, but reported ${Object.keys(all).join(', ') || 'none'}`,
  );
  for (const instance of instances) {
    const alone = await call(handler, 'Flavor.Healthy', { Properties, Instance: instance });
    for (const said of [alone, all[String(instance.ID)]])
      need(
        parseHealthAnswer(NAME, said) !== undefined,
        `${JSON.stringify(said)} is not a valid health report: Health must be 0, 1 or 2`,
      );
  }
};

const drains = async (handler: FlavorHandler, one: FlavorCase): Promise<void> => {
  const { Properties = null } = given(one);
  const [Instance = null] = instancesOf(one);
  for (let times = 0; times < 2; times += 1) {
    const { OK } = await call(handler, 'Flavor.Drain', { Properties, Instance });
    need(typeof OK === 'boolean', 'it must answer OK: true when it is done, false while it is in progress');
  }
};
