import { type InstanceRecord, isPresent } from '../member/instance.js';

/** The reason that all unhealthy members have in common. Words with digits do not count: they are IDs, addresses or times. */
export const sharedFailure = (records: readonly InstanceRecord[]): { readonly why: string } | undefined => {
  const reasons = records
    .filter((it) => isPresent(it) && it.everHealthy && it.health === 'unhealthy')
    .map(({ healthReason }) => healthReason)
    .sort();
  const kinds = new Set(
    reasons.map((reason) =>
      reason
        .split(' ')
        .filter((word) => !/\d/.test(word))
        .join(' '),
    ),
  );
  const [first] = reasons;
  if (!first || reasons.length < 2 || kinds.size > 1) return undefined;
  return {
    why: `${reasons.length} are unhealthy for ${first === reasons.at(-1) ? 'the same reason' : 'reasons like this'}: ${first}`,
  };
};
