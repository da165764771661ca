/** Times how EC2 treats a dead kernel. The published times of a repair rest on these three answers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeInstancesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { describeStatusChecks } from '../../lib/aws/ec2/status-checks.js';
import { terminateEc2Instances } from '../../lib/aws/ec2/terminate.js';
import { instanceId } from '../../lib/core/base/ids.js';
import type { Clock } from '../../lib/ports/clock.js';
import type { Belief } from './judge.js';
import { type Life, membersOf, untilGone, whole } from './life.js';
import { documentOf } from './names.js';
import { askByDocument, onlineNode } from './questions.js';
import { runScript } from './run-script.js';

const ARMED = 'the kernel panics soon';
const NO_PANIC = 'no panic';
/** The command reports its result first. */
const PANIC_AFTER_SECONDS = 20;
const POLL_MS = 2_000;
const LONGEST_MS = 480_000;
/** As long as a pass waits. */
const SECOND_CALL_AFTER_MS = 60_000;

/**
 * The first two lines end the script anywhere but on that instance itself: a container shares its kernel, and has another PID namespace
 * than the first. On Nitro, the asset tag is the instance's ID. `kernel.panic=0` prevents a reboot.
 */
const panicScript = (id: string) => `[ "$(readlink /proc/self/ns/pid)" = 'pid:[4026531836]' ] || exit 1
[ "$(cat /sys/devices/virtual/dmi/id/board_asset_tag)" = '${id}' ] || exit 1
sysctl -qw kernel.panic=0 && sync || exit 1
setsid sh -c 'sleep ${PANIC_AFTER_SECONDS}; echo c >/proc/sysrq-trigger' >/dev/null 2>&1 </dev/null &
echo '${ARMED}'`;

type Answers = Readonly<Record<'deadCheck' | 'deadShutdown' | 'powerOff', string | number>>;

/** Follows an instance whose kernel has just died, and terminates it as a pass does. Times are in seconds. */
export async function timeDeadMachine(
  ec2: EC2Client,
  instance: string,
  clock: Pick<Clock, 'now' | 'sleep'>,
): Promise<Answers> {
  const id = instanceId(instance);
  const secondsUntil = async (holds: () => Promise<boolean>, longestMs: number) => {
    for (const from = clock.now(); clock.now() < from + longestMs; await clock.sleep(POLL_MS))
      if (await holds()) return Math.round((clock.now() - from) / 1000);
    return undefined;
  };
  const hasFailed = async () => (await describeStatusChecks(ec2, [id])).get(id)?.instance === 'impaired';
  const isTerminated = async () => {
    const { Reservations } = await ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] }));
    return Reservations?.[0]?.Instances?.[0]?.State?.Name === 'terminated';
  };
  const tooLong = `over ${LONGEST_MS / 1000} s`;
  const deadCheck = (await secondsUntil(hasFailed, LONGEST_MS)) ?? tooLong;
  const [first] = await terminateEc2Instances(ec2, [id]);
  if (first?.kind !== 'ending') throw new Error(`${id} was not terminated: ${JSON.stringify(first)}`);
  const early = await secondsUntil(isTerminated, SECOND_CALL_AFTER_MS);
  if (early !== undefined) return { deadCheck, deadShutdown: `terminated after ${early} s`, powerOff: 0 };
  const [second] = await terminateEc2Instances(ec2, [id], 'power-off');
  const refusal = second !== undefined && 'reason' in second ? second.reason : undefined;
  const powerOff = refusal ?? (await secondsUntil(isTerminated, LONGEST_MS)) ?? tooLong;
  return { deadCheck, deadShutdown: 'shutting-down', powerOff };
}

/** The group's `UnhealthyTimeout` is the default, so the run terminates the instance before Holdfast would. */
export const askDeadMachine = (life: Life, group: string): Promise<void> =>
  askByDocument(life, 'deadMachine', async () => {
    const { clients, plane, stack, signal, trail, say } = life;
    const wait = (ms: number) => sleep(ms, undefined, { signal });
    say("the pet's kernel is made to panic, and its termination is forced: about ten minutes");
    const node = await onlineNode(clients.ssm, await membersOf(plane, group));
    if (node === undefined) return NO_PANIC;
    const { answer } = await runScript(clients.ssm, documentOf(stack), node, panicScript(node), wait);
    if (answer.kind !== 'done' || !answer.output.stdout.includes(ARMED)) return NO_PANIC;
    await wait(PANIC_AFTER_SECONDS * 1000);
    Object.assign(trail.answers, await timeDeadMachine(clients.ec2, node, { now: Date.now, sleep: wait }));
    await untilGone(life, group, node);
    await whole(life, group);
    return undefined;
  });

const DRILL = 'one public drill of a stop, github.com/RadiumGu/gaming-ec2-healthcheck';

export const DEAD_MACHINE_BELIEFS: readonly Belief[] = [
  {
    name: 'check of a dead kernel',
    says: 'the instance status check of a dead kernel fails within five minutes',
    source: `${DRILL}, report D1: 255 s`,
    observed: 'DescribeInstanceStatus after a kernel panic',
    expected: { atMost: 300, unit: 's' },
    seen: ({ answers }) => answers.deadCheck ?? answers.deadMachine,
  },
  {
    name: 'shutdown of a dead kernel',
    says: 'EC2 waits for a dead kernel to shut down',
    source: `${DRILL}, report D8: 252 s`,
    observed: 'its state a minute after TerminateInstances',
    expected: { is: 'shutting-down' },
    seen: ({ answers }) => answers.deadShutdown ?? answers.deadMachine,
  },
  {
    name: 'second termination',
    says: 'a second call with Force and SkipOsShutdown ends that shutdown within 30 s',
    source: `an assumption; ${DRILL}, measured 12 s for a first call`,
    observed: 'from that call until DescribeInstances shows `terminated`',
    expected: { atMost: 30, unit: 's' },
    seen: ({ answers }) => answers.powerOff ?? answers.deadMachine,
  },
];
