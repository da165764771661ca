import { groupAttributes } from '../lib/aws/dynamo/dynamo-items.js';
import { itemSizeBytes } from '../lib/local/dynamodb/capacity.js';
import type { StoreHook } from '../lib/local/hooked-store.js';
import { memoryGroupStore, memoryTable } from '../test/support/memory-store.js';
import type { Figure, Measurement } from './figure.js';
import { type Prices, readPrices } from './prices.js';
import { readExecutions } from './read-executions.js';
import { rollOnce } from './roll.js';

const SIZE = 1_000;
const SIZE_WITH_TABLE = 100;
const NO_BOOT = { bootSeconds: 0, drainSeconds: 0 };
/** Of the 25,000 that the history of an execution may have. */
const MOST_EVENTS = 20_000;
/** Of the 400 that an item may have; each write of it is charged by its size. */
const LARGEST_GROUP_KB = 100;

/** What a roll costs that is too long for one execution of its state machine. */
export const measureLongRoll: Measurement = {
  name: 'long-roll',
  title: `To roll ${SIZE} instances that boot at once`,
  run: async () => {
    const prices = readPrices();
    return {
      figures: [
        ...(await inMemory('one at a time', 1, prices)),
        ...(await inMemory('MaxUnavailable 10%', '10%', prices)),
        await withTable(prices),
      ],
      notes: [
        `The rollout of ${SIZE} instances uses an in-memory store. History events and transitions are counted in the execution histories. An execution hands over to a new one after a fixed number of steps.`,
      ],
    };
  },
};

const inMemory = async (
  name: string,
  maxUnavailable: number | string,
  prices: Prices,
): Promise<readonly Figure[]> => {
  const table = memoryTable();
  let largestGroup = 0;
  const weighed: StoreHook = async (method, next) => {
    const answer = await next();
    if (method === 'update')
      for (const group of table.groups.values())
        largestGroup = Math.max(largestGroup, itemSizeBytes(groupAttributes(group.id, group)));
    return answer;
  };
  const { seconds, cpuMs, calls, seen } = await rollOnce(
    { size: SIZE, maxUnavailable, ...NO_BOOT },
    {
      store: memoryGroupStore({ table, hook: weighed }),
      watch: (plane) => async () => ({
        rolling: await readExecutions(plane, 'rolling-update'),
        checks: await readExecutions(plane, 'health-check'),
      }),
    },
  );
  const { rolling, checks } = seen;
  const transitions = rolling.transitions + checks.transitions;
  const usd = transitions * prices.usd('stepFunctions.standardTransition');
  return [
    {
      what: `${name}: executions of rolling-update`,
      value: rolling.count,
      unit: 'executions',
      detail: `and ${checks.count} of health-check; ${seconds} s of virtual time, ${calls.total('EC2')} EC2 calls with the sweep's`,
    },
    {
      what: `${name}: most history events of an execution`,
      value: Math.max(rolling.mostEvents, checks.mostEvents),
      unit: 'events',
      limit: { atMost: MOST_EVENTS },
      detail: `rolling-update ${rolling.mostEvents}, health-check ${checks.mostEvents}; the limit is 25000`,
    },
    {
      what: `${name}: state transitions per instance`,
      value: transitions / SIZE,
      unit: 'transitions',
      detail: `rolling-update ${rolling.transitions}, health-check ${checks.transitions}; $${usd.toFixed(3)} for all ${SIZE}`,
    },
    {
      what: `${name}: largest GROUP item`,
      value: largestGroup / 1024,
      unit: 'KB',
      limit: { below: LARGEST_GROUP_KB },
      detail: "DynamoDB's limit is 400 KB",
    },
    { what: `${name}: CPU per instance`, value: cpuMs / SIZE, unit: 'ms CPU' },
  ];
};

/** Writes are the same for each instance however many there are; reads are not, since each pass reads every record. */
const withTable = async (prices: Prices): Promise<Figure> => {
  const { calls } = await rollOnce(
    { size: SIZE_WITH_TABLE, maxUnavailable: 1, ...NO_BOOT },
    { watch: () => () => undefined },
  );
  const { read, write } = calls.units();
  const usd =
    read * prices.usd('dynamodb.onDemand.readUnit') + write * prices.usd('dynamodb.onDemand.writeUnit');
  return {
    what: `${SIZE_WITH_TABLE} one at a time: DynamoDB write units per instance`,
    value: write / SIZE_WITH_TABLE,
    unit: 'units',
    detail: `${calls.total('DynamoDB')} calls, ${read} read and ${write} write units: $${usd.toFixed(3)} for all ${SIZE_WITH_TABLE}`,
  };
};
