import { isReadOnlyAction } from '../../../lib/aws/calls/timeout-limit.js';
import { DEFAULT_CLIENT_TIMEOUTS, DYNAMODB_TIMEOUTS, EC2_TIMEOUTS } from '../../../lib/core/base/patience.js';
import { FUNCTION_NAMES, type FunctionName, functionAlarmText } from '../../../lib/core/deployment.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { ON_BEHALF } from '../../support/policy-evaluator.js';
import { planeTemplate } from '../../support/scenario/scenario-template.js';
import { type Played, playWorks, WORKS } from './play-works.js';
import { ALWAYS_NEEDED, BASIC_WORKS, FEATURE_WORKS } from './works.js';

const STACK = 'holdfast-a';

const FAULTS = {
  denied: { kind: 'deny' },
  throttled: { kind: 'rate', perSecond: 0 },
  hanging: { kind: 'hang' },
  // One call times out first, since that shortens the limits of later calls.
  late: { kind: 'hang' },
} as const satisfies Record<string, FaultRule>;
export type How = keyof typeof FAULTS;

/** The faults of a call. A read has no effect that could outlast a late response. */
export const howsOf = (call: string): readonly How[] =>
  (Object.keys(FAULTS) as readonly How[]).filter((how) => how !== 'late' || !isReadOnlyAction(call));

/** Above the short limit after a timeout, and below the timeout of every client. */
const LATE_MS = 2_400;
/** The attempts of one call, by service. */
const ATTEMPTS: Readonly<Record<string, number>> = {
  ec2: EC2_TIMEOUTS.attempts,
  dynamodb: DYNAMODB_TIMEOUTS.attempts,
  lambda: 1,
};

/** The actions that are no calls, beside those that AWS uses on a role's behalf. */
const NO_CALLS = ['iam:PassRole'];

/** AWS requires these permissions for RegisterTargets, and the functions do not make the calls. That call's own cells cover a denial. */
const ONLY_FOR_TARGETS = [
  'reconcile ec2:DescribeInternetGateways',
  'reconcile ec2:DescribeVpcs',
  'check-health ec2:DescribeInstances',
  'check-health ec2:DescribeInternetGateways',
  'check-health ec2:DescribeSubnets',
  'check-health ec2:DescribeVpcs',
];

/** The local cloud does not serve these calls. `test/scenario/alarm-topic.test.ts` covers their failures. */
const ONLY_ON_AWS = ['group-api sns:GetTopicAttributes'];

/** Every call that the template's policies allow, as `function action`. */
export const allowedCalls = (): readonly string[] => [
  ...new Set(
    FUNCTION_NAMES.flatMap((name) =>
      planeTemplate(STACK)
        .evaluator.policiesOf(name)
        .filter(({ effect }) => effect === 'Allow')
        .flatMap(({ sid, actions }) =>
          actions.filter((it) => !(`${sid}/${it}` in ON_BEHALF) && !NO_CALLS.includes(it)),
        )
        .map((action) => `${name} ${action}`)
        .filter((call) => !ONLY_FOR_TARGETS.includes(call) && !ONLY_ON_AWS.includes(call)),
    ),
  ),
];

const BASIC = Object.keys(BASIC_WORKS);
const MOST_FEATURES = 3;
/** All attempts of the slowest client, in seconds. */
const TIMEOUT = 17;

const baselines = new Map<string, Promise<Played>>();
const baseline = (names: readonly string[]): Promise<Played> => {
  const played = baselines.get(names.join()) ?? playWorks(names);
  baselines.set(names.join(), played);
  return played;
};

/** The works of a call's cells; `undefined` if no work makes the call. */
export const worksFor = async (call: string): Promise<readonly string[] | undefined> => {
  const isBasic = (await baseline(BASIC)).calls.has(call);
  const features: string[] = [];
  for (const name of Object.keys(FEATURE_WORKS))
    if (features.length < (isBasic ? 1 : MOST_FEATURES) && (await baseline([name])).calls.has(call))
      features.push(name);
  return isBasic || features.length > 0 ? [...BASIC, ...features] : undefined;
};

/** Plays one call with one fault, and compares it with the same work without the fault. @returns the violations. */
export const playCell = async (
  call: string,
  how: How,
  trace?: (line: string) => void,
): Promise<readonly string[]> => {
  const names = await worksFor(call);
  if (names === undefined) return ['no work makes this call: add one to works.ts'];
  const [name, action = ''] = call.split(' ') as [FunctionName, string];
  const normal = await baseline(names);
  const rules = [...(normal.calls.get(call) ?? [])].map((operation) => ({
    ...FAULTS[how],
    ...(how === 'late' && {
      times: ATTEMPTS[action.split(':')[0] ?? ''] ?? DEFAULT_CLIENT_TIMEOUTS.attempts,
    }),
    function: name,
    operation,
  }));
  const played = await playWorks(names, { call, rules, ...(how === 'late' && { lateMs: LATE_MS }) });
  for (const id of names)
    trace?.(
      `${id}: ${played.refused.get(id) ?? `${played.took.get(id) ?? '-'} s`}; without the fault: ${normal.took.get(id) ?? '-'} s`,
    );
  for (const line of [...played.shown, ...played.alarms]) trace?.(line);
  const isTable = action.startsWith('dynamodb:');
  const isNamed = isTable
    ? [...played.alarms].some((it) => it.startsWith(functionAlarmText(STACK, name))) &&
      [...played.shown].some((it) => it.includes(`function ${name}`))
    : [...played.shown].some(
        (it) =>
          it.includes(`function ${name} calls ${action},`) ||
          (it.startsWith('upload refused') && it.includes(action)),
      );
  const judge = (id: string): string | undefined => {
    const usual = normal.took.get(id);
    if (usual === undefined) return `does not end even without a fault ${normal.refused.get(id) ?? ''}`;
    const refusal = played.refused.get(id);
    if (refusal !== undefined)
      return refusal.includes(action) ? undefined : `was refused without naming the call: ${refusal}`;
    const passes =
      how === 'hanging'
        ? [...played.hits.values()].filter((group) => group === id).length + 1
        : Number(how === 'late');
    const took = played.took.get(id) ?? Number.POSITIVE_INFINITY;
    if (took <= usual + 60 + passes * TIMEOUT + played.delayed) return undefined;
    const late = `took ${Math.round(took)} s instead of ${Math.round(usual)} s`;
    if (!ALWAYS_NEEDED.test(call) && !WORKS[id]?.needs?.test(call))
      return `does not need the call, but ${late}`;
    return isNamed
      ? undefined
      : `${late}, and ${isTable ? 'no alarm' : 'nothing'} named it; status: ${[...played.shown].join(' | ')}`;
  };
  return [
    ...(played.hits.size === 0 ? ['the fault hit no call'] : []),
    ...normal.violations,
    ...played.violations,
    ...names.flatMap((id) => [judge(id) ?? []].flat().map((it) => `${id} ${it}`)),
  ];
};
