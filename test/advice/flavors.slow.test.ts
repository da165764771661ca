/** Runs each command in the table of advice against each flavor that can get it. */

import { expect, it } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { CLUSTER_ADVICE } from '../../lib/core/state/advice/cluster-advice.js';
import { LEADER_ADVICE } from '../../lib/core/state/advice/leader-advice.js';
import type { AdviceStep, GroupAdviceContext } from '../../lib/core/state/advice/step.js';
import { ADVICE_BY_CAUSE, adviceForProblem } from '../../lib/core/state/advice/steps-for.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { storedCause } from '../core/state/stored-causes.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { holdfast, withKey } from './operator.js';
import { ID, start } from './story.js';

interface Subject {
  readonly plugin: string;
  readonly flavor?: Readonly<Record<string, Json>>;
  readonly variant?: string;
  readonly votes?: true;
  readonly backsUp?: true;
  readonly managers?: Subject;
  readonly instance?: { readonly Volumes: Json };
}

const Cluster = ID;
const SWARM: Subject = { plugin: 'swarm/manager', flavor: { Cluster }, votes: true };
const KUBERNETES: Subject = {
  plugin: 'kubernetes/manager',
  flavor: { Cluster, Endpoint: 'kube.example.com:6443' },
  votes: true,
};
const COMMANDS = { Quorum: 'majority', Init: 'start', Members: 'list', Leave: 'leave', Remove: 'remove' };
const inCombo = ({ plugin, flavor = {} }: Subject): Subject => ({
  plugin: 'combo',
  variant: `with ${plugin}`,
  votes: true,
  flavor: {
    Flavors: [
      { Plugin: 'vanilla', Properties: {} },
      { Plugin: plugin, Properties: flavor },
    ],
  },
});

const SUBJECTS: readonly Subject[] = [
  { plugin: 'vanilla' },
  { plugin: 'containerd', flavor: { Image: '123456789012.dkr.ecr.eu-west-1.amazonaws.com/api:1' } },
  SWARM,
  KUBERNETES,
  { plugin: 'swarm/worker', flavor: { Cluster }, managers: SWARM },
  { plugin: 'kubernetes/worker', flavor: { Cluster }, managers: KUBERNETES },
  ...['etcd', 'zookeeper', 'mysql'].map(
    (plugin): Subject => ({ plugin, flavor: { Cluster }, votes: true, backsUp: true }),
  ),
  { plugin: 'cluster', flavor: { ...COMMANDS, Recover: 'recover' }, votes: true },
  { plugin: 'cluster', variant: 'without Recover', flavor: COMMANDS, votes: true },
  {
    plugin: 'postgres',
    flavor: POSTGRES_KEYS,
    votes: true,
    backsUp: true,
    instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
  },
  inCombo(SWARM),
  inCombo(KUBERNETES),
];

const OF_QUORUM = [...Object.keys({ ...CLUSTER_ADVICE, ...LEADER_ADVICE }), 'stale-data', 'only-old-data'];
/** These need a state that no flavor affects. The operator's stories run them, except `doctor`, which reads the account. */
const ELSEWHERE =
  /^holdfast (?:doctor|volume (?:forget|restore)|group approve|group edit|flavor recover \S+ --survivor)/;
/** The commands that change what later ones need, in order. All others run before them. */
const LAST = [
  'group standby',
  'freeze',
  'thaw',
  'group resume',
  'group rollback',
  'group restart',
  'group destroy-instance',
  'group report-unhealthy',
  'group unwatch',
  'group watch',
  'group destroy ',
];
/** Values for the steps that add a key. Other edits correct a key that the flavor has accepted already. */
const ADDED: Readonly<Record<string, Json>> = {
  'Updating.AllowQuorumLoss': true,
  'Flavor.Properties.Recover': 'recover',
};

const stepsOf = (
  kinds: readonly string[],
  where: GroupAdviceContext,
  instance: string,
  resource?: string,
): readonly AdviceStep[] =>
  kinds.flatMap((kind) =>
    [undefined, 'report' as const].flatMap((offers) => {
      const named = [
        'no-logical-id',
        'no-leader',
        'zones-unbalanced',
        'members-abandoned',
        'last-shard',
      ].includes(kind)
        ? instance
        : resource;
      // The count of a rollback is an earlier `Size`, which these pets do not have.
      const count = kind === 'rolled-back' ? undefined : 3;
      const cause = storedCause(kind, { resource: named, instances: instance, count, offers });
      return adviceForProblem({ name: 'diverged', why: '', cause, instance, canRollBack: true }, where);
    }),
  );

const linesOf = (steps: readonly AdviceStep[]): readonly string[] => {
  const rank = (line: string) => LAST.findIndex((it) => line.startsWith(it));
  return [...new Set(steps.map(({ command = '' }) => command))]
    .filter((it) => it.startsWith('holdfast ') && !ELSEWHERE.test(it))
    .map((it) => it.replace('holdfast ', ''))
    .sort((a, b) => rank(a) - rank(b));
};

const expectAccepted = async (world: World, line: string) => {
  const replies = (question: string) => (question.includes('[y/N]') ? 'y' : ID);
  const { exitCode, err } = await holdfast(world, line, { types: [], replies });
  expect(exitCode, `${line}: ${err}`).toBe(0);
};

const lose = async (world: World, count: number) => {
  for (const { id } of world.members(ID).slice(0, count)) world.others.terminate(id);
  await world.until(
    'the quorum is lost',
    async () =>
      (await world.record(ID)).status.quorumCause?.kind ===
      (count === 2 ? 'majority-terminated' : 'all-terminated'),
    1_200,
  );
  await world.advance(90);
};

const documentOf = (subject: Subject, ImageId = 'ami-0abc'): SpecDocument =>
  pets(ID, PET_ADDRESSES, {
    ...subject,
    run: { ImageId },
    properties: subject.backsUp && { Backup: { Every: '10m', Bucket: 'backups' } },
  });

/** Starts the group, and takes the facts for its advice from the status of its first pass. */
const begin = async (world: World, subject: Subject) => {
  if (subject.managers) await start(world, cattle('managers', 1, subject.managers));
  await world.commit(documentOf(subject));
  await world.advance(5);
  const { cluster } = (await world.record(ID)).status;
  const where = { group: ID, now: 0, cluster };
  const [instance] = await start(world, documentOf(subject));
  const kinds = Object.keys(ADVICE_BY_CAUSE).filter(
    (it) => it !== 'all-terminated' && (subject.votes || !OF_QUORUM.includes(it)),
  );
  return { where, steps: stepsOf(kinds, where, instance, 'eu-west-1a') };
};

const isRecovery = (line: string) => line.startsWith('flavor recover');
const OPTIONS = { alone: true, models: true };

it('has a subject for every flavor', () => {
  expect(new Set(SUBJECTS.map(({ plugin }) => plugin))).toEqual(new Set(flavorRegistry().known));
});

for (const subject of SUBJECTS) {
  const name = [subject.plugin, subject.variant].filter(Boolean).join(' ');
  scenario(
    `${name} accepts the steps for a running group`,
    async (world) => {
      const { steps } = await begin(world, subject);
      for (const [key, value] of Object.entries(ADDED))
        if (steps.some(({ target }) => target === key))
          await world.api('Group.CommitGroup', {
            Spec: JSON.parse(withKey(JSON.stringify(documentOf(subject)), key, value)),
            Pretend: true,
          });
      for (const line of linesOf(steps).filter((it) => !isRecovery(it))) {
        if (line.startsWith('group resume')) {
          // The freeze keeps the member that later commands name.
          await world.api('Group.Freeze', { ID, Reason: 'test' });
          await world.commit(documentOf(subject, 'ami-0def'));
          await world.advance(5);
          await world.api('Group.StopUpdate', { ID });
        }
        if (line.startsWith('group watch'))
          await world.until('the unwatch has ended', async () => (await world.record(ID)).watch === 'free');
        await expectAccepted(world, line);
      }
    },
    OPTIONS,
  );

  // Members with volumes return after a termination, so it costs no quorum. `leader-stories.ts` has their outages.
  if (!subject.votes || subject.instance) continue;
  scenario(
    `${name} accepts the steps for a lost quorum, or refuses a recovery before it asks`,
    async (world) => {
      const { where, steps } = await begin(world, subject);
      if (subject.backsUp)
        await world.until(
          'a backup',
          async () => (await world.record(ID)).backup?.newest !== undefined,
          1_800,
        );
      await lose(world, 2);
      const recoveries = linesOf(steps).filter(isRecovery);
      for (const line of recoveries) await expectAccepted(world, line);
      if (recoveries.length > 0) await world.settle(ID, 3_600);
      else
        expect((await holdfast(world, `flavor recover ${ID}`)).err).toMatch(
          /^error: .* has no (?:recovery|command)/m,
        );
      const lines = linesOf(
        stepsOf(['all-terminated'], where, '', (await world.record(ID)).backup?.newest?.url),
      );
      for (const [index, line] of lines.entries()) {
        // A recovery after a restore is its alternative, and needs a new loss.
        if (index === 0 || lines[index - 1]?.startsWith('flavor restore')) await lose(world, 3);
        await expectAccepted(world, line);
        if (index > 0) await world.settle(ID, 3_600);
      }
    },
    OPTIONS,
  );
}
