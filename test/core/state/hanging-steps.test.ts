import { expect, it } from 'vitest';
import { adviceForProblem } from '../../../lib/core/state/advice/steps-for.js';

const remedies = (resource?: string) =>
  adviceForProblem(
    { name: 'instance hanging', why: '', instance: 'i-1', cause: { kind: 'instance-hanging', resource } },
    { group: 'db', now: 0 },
  ).flatMap(({ kind, command }) => (kind === 'inspect' ? [] : (command ?? kind)));

it('offers the forced termination of a hanging instance before the wait only if a pet waits for it', () => {
  const force = 'aws ec2 terminate-instances --instance-ids i-1 --force';
  expect(remedies('10.0.1.20')).toEqual([`${force} --skip-os-shutdown`, 'wait']);
  expect(remedies()).toEqual(['wait', force]);
});
