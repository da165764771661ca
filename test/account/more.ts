import { join } from 'node:path';
import { DescribeTargetHealthCommand } from '@aws-sdk/client-elastic-load-balancing-v2';
import { unlessDenied } from './denial.js';
import { isDeployed } from './deploy-allowed.js';
import { BEFORE_OUTPUT, deployApp, OWN_OUTPUT, templateIn } from './deploy-app.js';
import { textsNotTaken } from './document-texts.js';
import { type Ensemble, oneDocument, registryDocument } from './documents.js';
import {
  commit,
  destroy,
  keepHistory,
  type Life,
  loseOne,
  membersOf,
  placeOf,
  step,
  untilDestroyed,
  untilGone,
  whole,
} from './life.js';
import { watchStackOf } from './names.js';
import { ask } from './questions.js';
import { askOfSnapshots, DISKS } from './snapshot-questions.js';
import { outputOf } from './stacks.js';
import { startExperiment } from './start-experiment.js';
import { GROWING, playGrowth } from './volume-growth.js';

const BEFORE_APP = 'node --import tsx test/account/before-app.ts';
const REGISTRY = 'registry';
const KEYED_SPOT = 'keyed-spot';
/** An experiment takes a minute to begin, and EC2 waits for two. */
const LONGEST_INTERRUPTION_MS = 600_000;

/** What `--full` adds: a growing volume, questions on snapshots, a load balancer, Spot, an ensemble, then the release before and this one again, while the group of the life goes on. */
export async function playMore(life: Life): Promise<void> {
  const { clients, plane, stack, trail } = life;
  const committed: string[] = [];
  const part = async (group: string, play: () => Promise<void>): Promise<void> => {
    await unlessDenied(trail, `group ${group}`, play);
    if (!(await plane.call('Group.List', {})).Groups.some(({ ID }) => ID === group)) return;
    committed.push(group);
    await destroy(life, group);
  };
  await part(GROWING, async () => playGrowth(life, (await placeOf(life, 1)).subnet));
  await part(DISKS, () => askOfSnapshots(life));
  const targets =
    isDeployed(trail, 'balancer') &&
    (await outputOf(clients.cloudformation, watchStackOf(stack), 'TargetGroup'));
  if (targets) await part('balanced', () => playBalanced(life, targets));
  await part('spot', () => playSpot(life));
  if (trail.steps.spot?.to !== undefined) await part(KEYED_SPOT, () => askOfSpotWithKey(life));
  const { subnet, addresses } = await placeOf(life, 3);
  await part(REGISTRY, () => playEnsemble(life, subnet, addresses));
  // Each is sure of its end only after a minute.
  if (committed.length > 0) await untilDestroyed(life, ...committed);
  if (targets) await ask(life, 'targetsLeft', () => targetsIn(life, targets));
  const change = 'the change of releases';
  if (life.volumeKey === undefined) await unlessDenied(trail, change, () => changeReleases(life));
  else
    trail.skipped.push({
      step: change,
      why: "the earlier release's template may not use the default EBS key",
    });
}

/** One instance behind a load balancer, and the one that takes its place. */
async function playBalanced(life: Life, targets: string): Promise<void> {
  await step(life, 'balanced', 'a group of one is committed behind a load balancer', () =>
    commit(life, 'balanced', oneDocument(life, 'balanced', {}, { TargetGroupARNs: [targets] })),
  );
  await step(life, 'balanced loss', 'its instance is terminated', () => loseOne(life, 'balanced'));
}

async function targetsIn({ clients }: Life, TargetGroupArn: string): Promise<number> {
  const { TargetHealthDescriptions = [] } = await clients.elb.send(
    new DescribeTargetHealthCommand({ TargetGroupArn }),
  );
  return TargetHealthDescriptions.length;
}

/** One Spot instance, which EC2 then takes back. */
async function playSpot(life: Life): Promise<void> {
  const { clients, plane, stack } = life;
  const spot = { InstanceMarketOptions: { MarketType: 'spot' } };
  await step(life, 'spot', 'a group of one Spot instance is committed', () =>
    commit(life, 'spot', oneDocument(life, 'spot', spot)),
  );
  if (!isDeployed(life.trail, 'interruption')) return;
  const [victim = ''] = await membersOf(plane, 'spot');
  const experiment = await outputOf(clients.cloudformation, watchStackOf(stack), 'InterruptionExperiment');
  // Not every region can do this, nor everybody who may launch: the life goes on without it.
  await ask(life, 'interruption', async () => {
    await step(life, 'interruption', 'EC2 takes it back, two minutes after it has said so', async () => {
      await startExperiment(experiment, process.env);
      await untilGone(life, 'spot', victim, LONGEST_INTERRUPTION_MS);
      await whole(life, 'spot');
    });
    return undefined;
  });
  await keepHistory(life, 'spot');
}

/** Launches a Spot instance whose disk has a customer managed key, which only `volumeKeys` grants. */
const askOfSpotWithKey = (life: Life): Promise<void> =>
  ask(life, 'spotWithKey', async () => {
    const KmsKeyId = await outputOf(life.clients.cloudformation, life.stack, 'PetKeyArn');
    const document = oneDocument(life, KEYED_SPOT, {
      InstanceMarketOptions: { MarketType: 'spot' },
      BlockDeviceMappings: [
        {
          DeviceName: '/dev/sdf',
          Ebs: { VolumeSize: 1, Encrypted: true, KmsKeyId, DeleteOnTermination: true },
        },
      ],
    });
    try {
      await commit(life, KEYED_SPOT, document);
      return 'healthy';
    } catch (error) {
      life.signal.throwIfAborted();
      const { Groups } = await life.plane.call('Group.List', {});
      if (!Groups.some(({ ID }) => ID === KEYED_SPOT)) throw error;
      const { State } = await life.plane.call('Group.DescribeGroup', { ID: KEYED_SPOT });
      return `not healthy: ${State.Problems.map(({ Name, Diagnosis }) => Diagnosis?.Kind ?? Name).join(', ')}`;
    }
  });

/** Three members of etcd are founded, rolled, and lose one. */
async function playEnsemble(life: Life, subnet: string, addresses: readonly string[]): Promise<void> {
  const { clients, stack } = life;
  const profile = await outputOf(clients.cloudformation, stack, 'MembersProfile');
  const ensemble: Ensemble = { ...life, subnet, addresses, profile };
  await step(life, 'etcd', 'three members of etcd are committed', () =>
    commit(life, REGISTRY, registryDocument(ensemble, '1')),
  );
  await step(life, 'etcd roll', 'all of them are replaced, one after the other', () =>
    commit(life, REGISTRY, registryDocument(ensemble, '2')),
  );
  await step(life, 'etcd loss', 'one is terminated, and has to leave the list of members', () =>
    loseOne(life, REGISTRY),
  );
  await keepHistory(life, REGISTRY);
}

/** The release before is deployed over this one, and this one over it; each has to replace what is lost. */
async function changeReleases(life: Life): Promise<void> {
  const { clients, stack, tags, folder, signal } = life;
  const deployment = { stack, tags, folder, signal };
  await step(life, 'way back', 'the release before is deployed over this one', () =>
    deployApp({
      ...{ ...deployment, app: BEFORE_APP, output: BEFORE_OUTPUT },
      context: { released: join(folder, 'released') },
    }),
  );
  await ask(life, 'textsAfterWayBack', () =>
    textsNotTaken(clients, stack, templateIn(folder, BEFORE_OUTPUT)),
  );
  await step(life, 'loss after the way back', 'an instance is terminated', () => loseOne(life));
  await step(life, 'upgrade', 'this release is deployed over the one before', () =>
    deployApp({ ...deployment, app: join(folder, OWN_OUTPUT) }),
  );
  await ask(life, 'textsAfterUpgrade', () => textsNotTaken(clients, stack, templateIn(folder, OWN_OUTPUT)));
  await step(life, 'loss after the upgrade', 'an instance is terminated', () => loseOne(life));
}
