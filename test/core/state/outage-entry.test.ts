import { describe, expect, it } from 'vitest';
import { problemViews } from '../../../lib/app/views/problem-views.js';
import type { Problem } from '../../../lib/core/problem/problem.js';

const LOST: Problem = {
  name: 'quorum lost',
  why: 'no quorum',
  cause: { kind: 'majority-returning', count: 1 },
};
const PARTITION: Problem = { ...LOST, cause: { kind: 'quorum-lost', count: 3 } };
const IMAGE: Problem = {
  name: 'launches failing',
  why: 'ami-1 is gone',
  cause: { kind: 'image-missing', resource: 'ami-1', key: 'Instance.Properties.RunInstancesInput.ImageId' },
};
const SOLD_OUT: Problem = {
  name: 'no capacity',
  why: 'sold out',
  cause: { kind: 'no-capacity', boundBy: 'vol-1' },
};
const UNTAGGED: Problem = {
  name: 'action refused',
  why: 'vol-1 is not found',
  cause: {
    kind: 'volume-lost',
    resource: 'vol-1',
    tags: 'Key=a,Value=1 Key=b,Value=1',
    alsoUntagged: 'vol-2 Key=a,Value=2 Key=b,Value=2',
  },
};
const HELD: Problem = {
  name: 'launches failing',
  why: 'held',
  cause: { kind: 'volume-stuck', held: 'vol-3 vol-4', instances: 'i-3 i-4' },
};

const entriesOf = (...problems: Problem[]) =>
  problemViews(problems, { group: 'db', now: 0 }).filter(({ Diagnosis }) => !Diagnosis?.ConsequenceOf);
const remediesOf = (...problems: Problem[]) =>
  (entriesOf(...problems)[0]?.Steps ?? []).filter(({ Kind }) => Kind !== 'inspect');
const outline = (...problems: Problem[]) =>
  remediesOf(...problems).map(({ Kind, Command, Target }) =>
    Kind === 'edit' ? Target : (Command ?? Target ?? Kind),
  );

describe('the entry of an outage', () => {
  it('has the cures of all obstacles, then its wait, and then the steps that give up data', () => {
    expect(outline(LOST, HELD, UNTAGGED)).toEqual([
      'aws ec2 detach-volume --volume-id vol-3 --instance-id i-3 --force',
      'aws ec2 detach-volume --volume-id vol-4 --instance-id i-4 --force',
      'volume',
      'aws ec2 create-tags --resources vol-1 --tags Key=a,Value=1 Key=b,Value=1',
      'aws ec2 create-tags --resources vol-2 --tags Key=a,Value=2 Key=b,Value=2',
      'wait',
      'snapshot',
      'holdfast volume forget db vol-1',
      'holdfast flavor recover db',
    ]);
    const alternatives = remediesOf(LOST, HELD, UNTAGGED).flatMap((it, at) => (it.Alternative ? at : []));
    expect(alternatives).toEqual([2, 6, 8]);
    expect(entriesOf(LOST, HELD, UNTAGGED).map(({ Cause }) => Cause)).toEqual([
      'no quorum; held; vol-1 is not found',
    ]);
  });

  it('states the risk of a forced detach, and begins with a step that has none', () => {
    for (const problems of [[LOST, HELD], [HELD]]) {
      expect(remediesOf(...problems)[0]?.Loses).toContain('not flushed');
      expect(entriesOf(...problems)[0]?.Steps?.[0]?.Kind).toBe('inspect');
    }
  });

  it('promises the quorum only while nothing blocks it', () => {
    expect(remediesOf(LOST)[0]?.Does).toContain('volumes, and the quorum returns');
    expect(remediesOf(LOST, IMAGE)[1]?.Does).toContain('unless something above blocks them');
  });

  it('is that of a shortage only if nothing else has to be done', () => {
    expect(entriesOf(LOST, SOLD_OUT).map(({ Name }) => Name)).toEqual(['no capacity']);
    expect(entriesOf(LOST, SOLD_OUT, UNTAGGED).map(({ Name }) => Name)).toEqual(['quorum lost']);
    expect(outline({ ...LOST, wayForward: { revision: 2, consent: 'needed' } }, SOLD_OUT)).toEqual([
      'holdfast group resume db --without-canary',
      'Instance.Properties.InstanceTypes',
      'wait',
      'Allocation.LogicalIDs',
      'holdfast flavor recover db',
    ]);
  });

  it('has a failed launch check only if the way back needs a launch', () => {
    const check: Problem = { ...IMAGE, name: 'cannot replace' };
    expect(outline(PARTITION, check)).toEqual(['wait', 'network', 'holdfast flavor recover db']);
    const hosts: Problem = { ...LOST, cause: { kind: 'quorum-lost', failedHosts: 'i-1 i-2' } };
    expect(outline(hosts, check).slice(0, 3)).toEqual([
      'aws ec2 terminate-instances --instance-ids i-1 i-2',
      'Instance.Properties.RunInstancesInput.ImageId',
      'wait',
    ]);
  });

  it("leaves the thaw of the fleet to its own entry, which names the other groups' risks", () => {
    const frozen: Problem = { name: 'frozen', why: 'audit', cause: { kind: 'fleet-frozen' } };
    expect(entriesOf(LOST, frozen, IMAGE).map(({ Name }) => Name)).toEqual(['quorum lost', 'frozen']);
    expect(outline(LOST, frozen, IMAGE)[0]).toBe('freeze');
  });
});
