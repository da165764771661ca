import { expect, it } from 'vitest';
import type { FaultRule } from '../../lib/local/faults/fault-rule.js';
import { freshEc2, TIMING } from '../local/ec2/setup.js';
import { DEAD_MACHINE } from '../support/aws-timings.js';
import { DEAD_MACHINE_BELIEFS, timeDeadMachine } from './dead-machine.js';
import { judge } from './judge.js';
import { newTrail } from './trail.js';

const findingsOn = async (
  timing: object,
  rule?: FaultRule,
  InstanceType: 't3.micro' | 't2.micro' = 't3.micro',
) => {
  const { clock, client, ec2, fault, launchOne } = freshEc2({ timing: { ...TIMING, ...timing } });
  const id = await launchOne({ InstanceType });
  await clock.advance(120_000);
  if (rule) fault(rule);
  ec2.others.crash(id);
  let answers = {};
  clock.at(clock.now(), async () => {
    answers = await timeDeadMachine(client, id, clock);
  });
  await clock.advance(900_000);
  return judge(DEAD_MACHINE_BELIEFS, { ...newTrail(), answers }).map(({ seen, verdict }) => [seen, verdict]);
};

it('confirms the beliefs on an EC2 that behaves as in the drill', async () => {
  expect(await findingsOn(DEAD_MACHINE)).toEqual([
    [256, 'as believed'],
    ['shutting-down', 'as believed'],
    [12, 'as believed'],
  ]);
});

it('reports an EC2 that ignores the second call', async () => {
  const findings = await findingsOn(DEAD_MACHINE, { kind: 'slow-shutdown', ms: 252_000 });
  expect(findings[2]).toEqual([192, 'DIFFERS']);
});

it('reports the refusal of the second call', async () => {
  const findings = await findingsOn(DEAD_MACHINE, undefined, 't2.micro');
  expect(findings[2]).toEqual([expect.stringContaining('not supported on Xen'), 'DIFFERS']);
});

it('reports an EC2 that does not wait for a dead kernel', async () => {
  expect((await findingsOn({}))[1]).toEqual(['terminated after 30 s', 'DIFFERS']);
});
