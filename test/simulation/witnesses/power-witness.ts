import type { TerminateInstancesRequest } from '@aws-sdk/client-ec2';
import type { AuthorisedCall } from '../../../lib/local/authorise.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import type { Checks } from './checks.js';
import type { Trouble } from './trouble.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly models: SimulatedMachines | undefined;
  readonly trouble: Trouble;
}

/** Evidence of a failure is at most this old when a termination begins: one check, and the lag of its reads. */
const EVIDENCE_MS = 300_000;
/** A node with a health check of its own gets a command at least this often. */
const CHECKED_MS = 90_000;
/** A minute, less the difference between the clocks of two functions. */
const SHUTDOWN_MS = 50_000;

const SAMPLED = new Set(['DescribeInstanceStatus', 'DescribeInstanceInformation', 'TerminateInstances']);

/** Only a pet's termination is forced, after it has had time to shut down. Its power is cut only if the machine looked dead. Silence alone shows that only in a cluster. */
export const witnessPower = ({ cloud: { clock, ec2 }, models, trouble, check, skip }: Parts) => {
  const [cutOffAt, impairedAt, checkedAt] = [
    new Map<string, number>(),
    new Map<string, number>(),
    new Map<string, number>(),
  ];
  const inCluster = new Set<string>();
  const isWithin = (times: ReadonlyMap<string, number>, id: string, from: number) =>
    (times.get(id) ?? Number.NEGATIVE_INFINITY) >= from;
  const judge = (id: string, { Force, SkipOsShutdown }: TerminateInstancesRequest) => {
    const { endedAt = clock.now(), tagsAtLaunch, foreign } = ec2.books.get(id) ?? {};
    const isPet = foreign || tagsAtLaunch?.['infrakit.logical_id'] !== undefined;
    const isOverdue = isPet === true && clock.now() >= endedAt + SHUTDOWN_MS;
    check(
      'power',
      isOverdue || !(Force || SkipOsShutdown),
      () => `the termination of ${id} is forced needlessly`,
    );
    if (!SkipOsShutdown) return;
    const from = endedAt - EVIDENCE_MS;
    const isImpaired = isWithin(impairedAt, id, from);
    const lookedDead =
      (isWithin(cutOffAt, id, from) && (isImpaired || inCluster.has(id))) ||
      (isImpaired && !isWithin(checkedAt, id, endedAt - CHECKED_MS));
    // Holdfast cannot tell a lost or late command from a silent node.
    if (!lookedDead && trouble.lastAt >= from) skip('power');
    else check('power', lookedDead, () => `${id} loses its power, although it was alive`);
  };
  return ({ operation, input }: AuthorisedCall): void => {
    if (operation === 'SendCommand' && Object(input).DocumentName?.endsWith('-look'))
      for (const id of Object(input).InstanceIds ?? []) {
        checkedAt.set(id, clock.now());
        if (!/-(vanilla|containerd)-look$/.test(Object(input).DocumentName)) inCluster.add(id);
      }
    if (!SAMPLED.has(operation)) return;
    for (const id of models?.cutOffNow() ?? []) cutOffAt.set(id, clock.now());
    if (operation === 'DescribeInstanceStatus')
      for (const { id, checks } of ec2.instances())
        if (checks.instance === 'impaired') impairedAt.set(id, clock.now());
    if (operation === 'TerminateInstances')
      for (const id of Object(input).InstanceIds ?? []) judge(id, Object(input));
  };
};
