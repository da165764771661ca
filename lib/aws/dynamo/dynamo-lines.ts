import { availableRateSlots } from '../../core/base/rate-limit.js';
import type { GroupStore } from '../../ports/group-store.js';
import { isConditionFailure } from './dynamo-errors.js';
import { rateLimitItemKey } from './dynamo-keys.js';
import type { AttributeUpdate, DynamoTable, WriteCondition } from './dynamo-table.js';

const names = { '#place': 'place' };

/**
 * Implements rate limits that all functions share, by reserving time slots for calls. Each `LINE#` item holds the last reserved
 * slot. A reservation takes one write, or two after an idle period.
 */
export function dynamoRateLimits(table: DynamoTable): Pick<GroupStore, 'joinLine'> {
  return {
    joinLine: async (line, now, count = 1) => {
      const { first, last } = availableRateSlots(line, now);
      if (first + count - 1 > last) return undefined;
      const take = async (
        attributes: AttributeUpdate,
        condition: WriteCondition,
      ): Promise<number | undefined> => {
        try {
          return Number((await table.update(rateLimitItemKey(line), attributes, condition)).place);
        } catch (error) {
          if (isConditionFailure(error)) return undefined;
          throw error;
        }
      };
      const values = { ':before': first - 1 };
      const follow = () =>
        take(
          { add: { place: count } },
          {
            text: '#place >= :before AND #place <= :last',
            names,
            values: { ...values, ':last': last - count },
          },
        );
      const begin = () =>
        take(
          { set: { place: first + count - 1 } },
          { text: 'attribute_not_exists(#place) OR #place < :before', names, values },
        );
      const place = (await follow()) ?? (await begin()) ?? (await follow());
      return place === undefined ? undefined : Math.max(now, place * line.everyMs);
    },
  };
}
