import { isDeepStrictEqual } from 'node:util';
import { ConflictError } from '../../core/base/errors.js';
import { TABLE_KEYS } from '../../core/deployment.js';
import type { Evacuation } from '../../core/group/evacuation.js';
import type { SweepFailure } from '../../core/group/sweep-failure.js';
import type { StoredSpec } from '../../core/spec/group-spec.js';
import type { FleetRecord, GroupStore, StoredTrustedSigners } from '../../ports/group-store.js';
import type { LaunchRequest } from '../../ports/instance-provider.js';
import { damagedItemErrorOf, parseJsonAttribute, REQUIRED_SPEC_ATTRIBUTES } from './dynamo-damage.js';
import { isConditionFailure, newerSchemaError } from './dynamo-errors.js';
import {
  FLEET_KEY,
  FLEET_LAST_OBSERVED_KEY,
  launchItemKey,
  specKey,
  type TableKey,
  TRUSTED_SIGNERS_KEY,
} from './dynamo-keys.js';
import type { DynamoTable, TableItem } from './dynamo-table.js';
import { absentOrSupportedSchema } from './schema-version-condition.js';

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
  const putOnce = async (key: TableKey, document: unknown, what: string, shape = {}): Promise<void> => {
    try {
      await table.put(key, { document: JSON.stringify(document) }, ABSENT);
    } catch (error) {
      if (!isConditionFailure(error)) throw error;
      const stored = await table.get(key, what);
      const given: unknown = JSON.parse(JSON.stringify(document));
      if (stored && isDeepStrictEqual(parseJsonAttribute(stored.document), given)) return;
      // A damaged item is overwritten. Its key is the hash of its content, so the new write restores exactly what it had.
      if (stored && damagedItemErrorOf(stored, shape, parseJsonAttribute(stored.document)))
        return table.put(key, { document: JSON.stringify(document) });
      throw new ConflictError(`${what} is stored with other content`);
    }
  };
  const setOfFleet = async (set: TableItem): Promise<void> => {
    const { schemaVersion } = table;
    try {
      await table.update(
        FLEET_KEY,
        { set: { schemaVersion, ...set } },
        absentOrSupportedSchema(schemaVersion),
      );
    } catch (error) {
      if (isConditionFailure(error)) throw newerSchemaError('the fleet', 'newer', schemaVersion);
      throw error;
    }
  };
  return {
    putSpec: (hash, spec) =>
      putOnce(specKey(spec.id, hash), spec, `spec ${hash} of group "${spec.id}"`, REQUIRED_SPEC_ATTRIBUTES),
    spec: async (id, hash) => {
      const item = await table.get(specKey(id, hash), `spec ${hash} of group "${id}"`);
      return item && (parsed(item, REQUIRED_SPEC_ATTRIBUTES) as StoredSpec);
    },
    putLaunch: (id, hash, request) =>
      putOnce(launchItemKey(id, hash), request, `launch ${hash} of group "${id}"`),
    launch: async (id, hash) => {
      const item = await table.get(launchItemKey(id, hash), `launch ${hash} of group "${id}"`);
      return item && (parsed(item) as LaunchRequest);
    },
    trust: async () =>
      (await table.get(TRUSTED_SIGNERS_KEY, 'the trusted keys'))?.trust as StoredTrustedSigners | undefined,
    putTrust: async (trust) => {
      await table.put(TRUSTED_SIGNERS_KEY, { trust });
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
      const item = await table.get(FLEET_LAST_OBSERVED_KEY, 'what was last seen');
      return typeof item?.at === 'number' ? item.at : undefined;
    },
    putSeenAt: async (at, failure) => {
      await table.put(FLEET_LAST_OBSERVED_KEY, { at, ...(failure && { failure }) });
    },
    sweepFailure: async () =>
      (await table.get(FLEET_LAST_OBSERVED_KEY, 'what was last seen'))?.failure as SweepFailure | undefined,
  };
}

const ABSENT = { text: 'attribute_not_exists(#pk)', names: { '#pk': TABLE_KEYS.partition } };

const EVACUATED = 'evacuated_';

const evacuationsOf = (item: TableItem): readonly Evacuation[] =>
  Object.keys(item)
    .filter((name) => name.startsWith(EVACUATED))
    .sort()
    .map((name) => item[name] as Evacuation);

const parsed = (item: TableItem, shape = {}): unknown => {
  const document = parseJsonAttribute(item.document);
  const damage = damagedItemErrorOf(item, shape, document);
  if (damage) throw damage;
  return document;
};
