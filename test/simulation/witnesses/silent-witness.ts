import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { type Allowance, propertiesOf } from './budget.js';
import { PLANNED_MS } from './evacuation-witness.js';
import type { OrderWitnessParts } from './order-witness.js';

/** The member has served, and EC2 has had no verdict on it for longer than the control plane needs to learn that. */
const isSilent = ({ truth, blindMs }: OrderWitnessParts, { id, state, checks }: TrueInstanceState): boolean =>
  state === 'running' &&
  checks.instance === 'insufficient-data' &&
  truth.wasAvailable(id) &&
  truth.unchangedFor(id) > blindMs;

/** A named silent member goes below the floor only with its stand-in in service, or as the one missing member of a healthy majority if it can have none. */
export const checkSilentEnd = (
  parts: OrderWitnessParts,
  sight: TrueInstanceState,
  live: readonly TrueInstanceState[],
  { size, floor, places }: Allowance,
  group: GroupRecord,
  what: string,
): void => {
  const { truth, blindMs, health, check } = parts;
  if (!health.unknown.has(sight.id) || !isSilent(parts, sight)) return;
  // If an outage kept every check from seeing the member healthy, it is a failed launch. Its first passed check ends this exception.
  if (!health.answered.has(sight.id)) return;
  const serving = live.filter(
    ({ id }) => truth.isAvailable(id) || (truth.wasAvailable(id) && truth.unchangedFor(id) <= blindMs),
  ).length;
  const silent = live.filter((it) => isSilent(parts, it)).length;
  const goesFirst =
    places !== undefined || Object(propertiesOf(parts.table, group)).Repair?.LaunchFirst === false;
  const isSafe =
    (places === undefined && serving + silent > size) ||
    (goesFirst && serving + silent >= size && serving > size / 2);
  check(
    'silent',
    serving >= floor || isSafe,
    () => `${what}: ${serving} of ${size} serve, and ${silent} are silent`,
  );
};

/** A member is silent after this time without a verdict (docs/internals/protocol/replacement.md#silent-members). */
const SILENT_MS = 600_000;

/** The named members without a verdict of their flavor or of a target group, whose stand-ins come first. */
export const namedSilent = (
  { health, table, truth, now }: OrderWitnessParts,
  group: GroupRecord,
): readonly string[] => {
  const lacksTargetVerdict = (id: string): boolean => {
    const arns: readonly string[] =
      Object(propertiesOf(table, group)).Instance.Properties.TargetGroupARNs ?? [];
    return (
      now() - truth.ranAt(id) >= SILENT_MS - PLANNED_MS &&
      arns.some((arn) => !health.targetsWithVerdict.get(arn)?.includes(id))
    );
  };
  return group.destroying
    .map(({ instance }) => instance)
    .filter((id) => health.unknown.has(id) || lacksTargetVerdict(id));
};
