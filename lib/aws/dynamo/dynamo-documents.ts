import { isDeepStrictEqual } from 'node:util';
import { ConflictError } from '../../core/base/errors.js';
import { TABLE_KEYS } from '../../core/deployment.js';
import type { Evacuation } from '../../core/group/evacuation.js';
import type { SweepFailure } from '../../core/group/sweep-failure.js';
import type { StoredSpec } from '../../core/spec/group-spec.js';
import type { FleetRecord, GroupStore, StoredTrust } from '../../ports/group-store.js';
import type { LaunchRequest } from '../../ports/instance-provider.js';
import { damageOf, jsonIn, SPEC_SHAPE } from './dynamo-damage.js';
import { conditionFailed, newerSchema } from './dynamo-errors.js';
import { FLEET_KEY, type Key, launchItemKey, SEEN_KEY, specKey, TRUST_KEY } from './dynamo-keys.js';
import type { DynamoTable, Item } from './dynamo-table.js';
import { understoodOrAbsent } from './schema-version-condition.js';

type Documents = Pick<
  GroupStore,
  | 'putSpec'
  | 'spec'
  | 'putLaunch'
  | 'launch'
  | 'trust'
  | 'putTrust'
  | 'fleet'
  | 'putFleet'
  | 'putEvacuation'
  | 'putShortages'
  | 'putQuotaRefusals'
  | 'seenAt'
  | 'putSeenAt'
  | 'sweepFailure'
>;

/**
 * Stores specs, launch requests and the fleet's item. Specs and requests are immutable, and keyed by their content
 * hash. They are stored as JSON text, which preserves key order, numbers and empty keys, so that a retried launch sends
 * the same bytes.
 */
export function dynamoDocuments(table: DynamoTable): Documents {
  const putOnce = async (key: Key, document: unknown, what: string, shape = {}): Promise<void> => {
    try {
      await table.put(key, { document: JSON.stringify(document) }, ABSENT);
    } catch (error) {
      if (!conditionFailed(error)) throw error;
      const stored = await table.get(key, what);
      const given: unknown = JSON.parse(JSON.stringify(document));
      if (stored && isDeepStrictEqual(jsonIn(stored.document), given)) return;
      // The key is the hash of the content, so this restores a damaged item exactly.
      if (stored && damageOf(stored, shape, jsonIn(stored.document)))
        return table.put(key, { document: JSON.stringify(document) });
      throw new ConflictError(`${what} is stored with other content`);
    }
  };
  const setOfFleet = async (set: Item): Promise<void> => {
    const { schemaVersion } = table;
    try {
      await table.update(FLEET_KEY, { set: { schemaVersion, ...set } }, understoodOrAbsent(schemaVersion));
    } catch (error) {
      if (conditionFailed(error)) throw newerSchema('the fleet', 'newer', schemaVersion);
      throw error;
    }
  };
  return {
    putSpec: (hash, spec) =>
      putOnce(specKey(spec.id, hash), spec, `spec ${hash} of group "${spec.id}"`, SPEC_SHAPE),
    spec: async (id, hash) => {
      const item = await table.get(specKey(id, hash), `spec ${hash} of group "${id}"`);
      return item && (parsed(item, SPEC_SHAPE) as StoredSpec);
    },
    putLaunch: (id, hash, request) =>
      putOnce(launchItemKey(id, hash), request, `launch ${hash} of group "${id}"`),
    launch: async (id, hash) => {
      const item = await table.get(launchItemKey(id, hash), `launch ${hash} of group "${id}"`);
      return item && (parsed(item) as LaunchRequest);
    },
    trust: async () => (await table.get(TRUST_KEY, 'the trusted keys'))?.trust as StoredTrust | undefined,
    putTrust: async (trust) => {
      await table.put(TRUST_KEY, { trust });
    },
    fleet: async () => {
      const item = (await table.get(FLEET_KEY, 'the fleet')) ?? {};
      const evacuations = evacuationsOf(item);
      return {
        ...(item.freeze === undefined ? {} : { freeze: item.freeze }),
        ...(evacuations.length === 0 ? {} : { evacuations }),
        ...(item.shortages === undefined ? {} : { shortages: item.shortages }),
        ...(item.quotaRefusals === undefined ? {} : { quotaRefusals: item.quotaRefusals }),
      } as FleetRecord;
    },
    putFleet: ({ freeze }) => setOfFleet({ freeze }),
    // Each zone has its own attribute, so that concurrent evacuations do not overwrite each other.
    putEvacuation: (zone, evacuation) =>
      setOfFleet({ [`${EVACUATED}${zone.replace(/\W/g, '_')}`]: evacuation }),
    putShortages: (shortages) => setOfFleet({ shortages: shortages.length === 0 ? undefined : shortages }),
    putQuotaRefusals: (quotaRefusals) => setOfFleet({ quotaRefusals }),
    seenAt: async () => {
      const item = await table.get(SEEN_KEY, 'what was last seen');
      return typeof item?.at === 'number' ? item.at : undefined;
    },
    putSeenAt: async (at, failure) => {
      await table.put(SEEN_KEY, { at, ...(failure && { failure }) });
    },
    sweepFailure: async () =>
      (await table.get(SEEN_KEY, 'what was last seen'))?.failure as SweepFailure | undefined,
  };
}

const ABSENT = { text: 'attribute_not_exists(#pk)', names: { '#pk': TABLE_KEYS.partition } };

const EVACUATED = 'evacuated_';

const evacuationsOf = (item: Item): readonly Evacuation[] =>
  Object.keys(item)
    .filter((name) => name.startsWith(EVACUATED))
    .sort()
    .map((name) => item[name] as Evacuation);

const parsed = (item: Item, shape = {}): unknown => {
  const document = jsonIn(item.document);
  const damage = damageOf(item, shape, document);
  if (damage) throw damage;
  return document;
};
