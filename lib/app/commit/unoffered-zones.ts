import { isTransientError, RefusedError } from '../../core/base/errors.js';
import { areEqualAtPath } from '../../core/base/json-path.js';
import { jsonObjectOrEmpty } from '../../core/revision/candidate.js';
import type { Revision, ValuesResolvedAtCommit } from '../../core/spec/group-spec.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import { type CommitOrigin, isGroupOrStackRollback } from './origin.js';

/**
 * Returns the result of an EC2 lookup, or `undefined` if the call is refused or fails transiently, so that a commit can continue
 * without it.
 */
export const undefinedIfEc2Unavailable = <Answer>(lookup: Promise<Answer>): Promise<Answer | undefined> =>
  lookup.catch((error: unknown) => {
    if (isTransientError(error) || error instanceof RefusedError) return undefined;
    throw error;
  });

/**
 * Adds to the resolved values the zones that offer none of the group's instance types, so that no volume is created there. A
 * rollback and an unchanged document keep their stored values.
 */
export const addZonesLackingInstanceTypes = async (
  runtime: Pick<Runtime, 'pins'>,
  { spec, properties }: ParsedSpec,
  pins: ValuesResolvedAtCommit,
  { current, origin, isPinned }: { current: Revision | undefined; origin: CommitOrigin; isPinned: boolean },
): Promise<ValuesResolvedAtCommit> => {
  const zones = [...new Set(pins.subnets.map(({ zone }) => zone))];
  const isUnchanged = isPinned && areEqualAtPath(current?.properties ?? null, properties, []);
  const hasChoice = zones.length > 1 && jsonObjectOrEmpty(spec.instance.properties).Volumes !== undefined;
  if (!hasChoice || isUnchanged || isGroupOrStackRollback(origin)) return pins;
  const answer = await undefinedIfEc2Unavailable(
    runtime.pins.unoffered(spec.instance.properties, pins, zones),
  );
  if (answer === undefined) return pins;
  const { unofferedZones: _, ...others } = pins;
  return answer.zones.length === 0 ? others : { ...others, unofferedZones: answer.zones };
};
