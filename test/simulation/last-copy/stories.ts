import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { putParameter } from '../../support/cluster-parameters.js';
import { completed } from '../../support/completed.js';
import { LONE_STORIES } from './lone-stories.js';
import { expectFirstStep } from './operator.js';
import { ID, SOFTWARE, type Subject, type UnderTest } from './under-test.js';
import { Violation } from './witness.js';

interface Incident {
  readonly appliesTo?: (subject: Subject) => boolean;
  /** Only an event reports the incident, and no read shows it. */
  readonly needsEvent?: boolean;
  /** It deletes a resource of the account, so launches are checked. */
  readonly changesAccount?: true;
  /** It begins when the last member has joined, before the group has converged. */
  readonly isEarly?: boolean;
  /** Begins with a healthy cluster. The operator follows `status` afterwards. */
  readonly play: (it: UnderTest, subject: Subject) => Promise<void>;
}

const START = 'aws ec2 start-instances';
const RESTORE = 'aws ssm put-parameter';

const hasNoVolumes = ({ mount }: Subject) => mount === undefined;

const stopAll = ({ members, world }: UnderTest) => {
  for (const id of members()) world.cloud.ec2.others.stop(id);
};

/** An impatient user. The override allows repairs, but no loss of the cluster. */
const overrideBreaker = async (it: UnderTest) => {
  await it.holdfast(`group repair ${ID} --override-breaker 8m`);
  await it.wait(9);
};

/** A cluster of one grows, and a larger one loses a member. */
const needMember = async (it: UnderTest, { size }: Subject) =>
  size === 1 ? it.commit(3) : it.terminate(it.members()[0]);

const launchWithoutParameters = async (it: UnderTest, subject: Subject, meanwhile?: FaultRule) => {
  const before = it.models.clusters().length;
  await it.deleteParameters();
  const fault = meanwhile && it.world.faults.add(meanwhile);
  await needMember(it, subject);
  await overrideBreaker(it);
  if (fault !== undefined) it.world.faults.remove(fault);
  if (it.models.clusters().length > before) throw new Violation('founded once', 'a second cluster runs');
};

const recover = async (it: UnderTest) => {
  await it.wait(6);
  const before = it.models.clusters().length;
  const { exitCode, err } = await it.holdfast(`flavor recover ${ID}`);
  if (exitCode !== 0) throw new Violation('returns', err);
  await it.wait(3, () => it.models.clusters().length > before);
  it.witness.followRecovery();
  if (!(await it.wait(30, it.isComplete))) throw new Violation('returns', (await it.holdfast('status')).out);
};

/** Cuts off all members but the first, and recovers from that one. @returns the function that reconnects them. */
const recoverInPartition = async (
  { members, models, wait, holdfast, world }: UnderTest,
  fault?: FaultRule,
) => {
  const [survivor, ...others] = members();
  for (const id of others) models.cutOff(id);
  await wait(6);
  const added = fault && world.faults.add(fault);
  await holdfast(`flavor recover ${ID} --survivor ${survivor}`);
  if (added !== undefined) world.faults.remove(added);
  return () => others.map((id) => models.reconnect(id));
};

const writableClusters = ({ models }: UnderTest) => models.clusters().filter(({ decides }) => decides).length;

const isLoneOnVolumes = ({ size, mount }: Subject) => size === 1 && mount !== undefined;

/** The only member is silent and fails its system check for this long. @returns whether it was kept. */
const isKeptOnFailedHost = async ({ world, models, members, wait }: UnderTest, minutes: number) => {
  const [only = ''] = members();
  models.cutOff(only);
  world.cloud.ec2.others.impair(only, 'system');
  if (await wait(minutes, () => !members().includes(only))) return false;
  world.cloud.ec2.others.heal(only);
  models.reconnect(only);
  await wait(2);
  return true;
};

const INCIDENTS: Readonly<Record<string, Incident>> = {
  stopped: {
    play: async (it, { size, mount, flavor }) => {
      stopAll(it);
      await it.wait(6);
      const healsAlone = size === 1 && mount !== undefined && flavor?.Quorum !== 'leader';
      if (healsAlone && !it.isComplete()) throw new Violation('returns', 'the lone member was not replaced');
      if (!healsAlone) await expectFirstStep(it, START);
      await overrideBreaker(it);
    },
  },
  'stopped-in-turn': {
    appliesTo: (subject) => subject.size === 3 && hasNoVolumes(subject),
    play: async (it) => {
      for (const id of it.members()) {
        it.world.cloud.ec2.others.stop(id);
        await it.wait(1.5);
      }
      await overrideBreaker(it);
      await expectFirstStep(it, START);
    },
  },
  'stopped-and-restarted': {
    appliesTo: (subject) => subject.size === 3 && hasNoVolumes(subject),
    play: async (it) => {
      stopAll(it);
      await it.wait(1);
      await it.holdfast(`group restart ${ID}`);
      await overrideBreaker(it);
    },
  },
  'stopped-in-a-drain': {
    appliesTo: (subject) => subject.size === 3 && hasNoVolumes(subject),
    play: async (it) => {
      it.world.handler.alive = false;
      await it.commit(3, { Hooks: { BeforeEnd: { Timeout: '3m' } } });
      await it.holdfast(`group destroy-instance ${ID} ${it.members()[0]}`);
      await it.wait(1);
      const before = it.members().join();
      stopAll(it);
      await it.wait(8);
      if (it.members().join() !== before) throw new Violation('returns', 'a stopped member was terminated');
    },
  },
  'stopped-and-given-up': {
    appliesTo: hasNoVolumes,
    play: async (it) => {
      stopAll(it);
      await it.wait(2);
      for (const id of it.members()) {
        it.witness.allowLoss(id);
        await it.holdfast(`group destroy-instance ${ID} ${id}`);
        await it.wait(2);
        if (it.members().includes(id)) throw new Violation('returns', `${id} was named, and stays`);
      }
      await recover(it);
    },
  },
  'rolled-back-without-a-boot': {
    appliesTo: ({ size, mount, plugin }) => size === 1 && mount !== undefined && plugin === 'etcd',
    play: async (it) => {
      await it.commit(1, { Updating: { AllowQuorumLoss: true } }, { run: { ImageId: 'ami-0bad' } });
      await it.wait(6);
      await it.holdfast(`group rollback ${ID}`);
      if (!(await it.wait(6, it.isComplete))) throw new Violation('returns', 'the release was not replaced');
    },
  },
  'host-fails': {
    appliesTo: isLoneOnVolumes,
    play: async (it) => {
      if (await isKeptOnFailedHost(it, 15))
        throw new Violation('returns', 'the only member was not repaired');
    },
  },
  'host-fails-without-volumes': {
    appliesTo: (subject) => subject.size === 1 && hasNoVolumes(subject) && subject.plugin === 'etcd',
    play: async (it) => void (await isKeptOnFailedHost(it, 10)),
  },
  'host-fails-while-a-release-waits': {
    appliesTo: (subject) => isLoneOnVolumes(subject) && subject.plugin === 'etcd',
    play: async (it) => {
      await it.commit(1, {}, { run: { ImageId: 'ami-0def' } });
      if (!(await isKeptOnFailedHost(it, 10)))
        throw new Violation('last copy', 'a release has reached the only volume without AllowQuorumLoss');
      await it.commit(1, { Updating: { AllowQuorumLoss: true } });
    },
  },
  'host-fails-without-an-image': {
    appliesTo: (subject) => isLoneOnVolumes(subject) && subject.plugin === 'etcd',
    changesAccount: true,
    play: async (it) => {
      const fault = it.world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      if (!(await isKeptOnFailedHost(it, 10)))
        throw new Violation('returns', 'the only member was terminated, and no successor can be launched');
      it.world.faults.remove(fault);
    },
  },
  'lost-while-young': {
    appliesTo: ({ size, mount, plugin }) => size === 3 && mount !== undefined && plugin === 'etcd',
    isEarly: true,
    play: async (it) => {
      for (const id of it.members()) it.world.cloud.ec2.others.terminate(id);
      if (!(await it.wait(15, it.isComplete))) throw new Violation('returns', 'the young cluster stays down');
    },
  },
  'replaced-while-attachments-hang': {
    appliesTo: ({ size, mount, plugin }) => size === 3 && mount !== undefined && plugin === 'etcd',
    play: async (it) => {
      const before = it.members();
      const successor = () => it.members().find((id) => !before.includes(id));
      const fault = it.world.faults.add({ kind: 'hang', service: 'EC2', operation: 'AttachVolume' });
      it.world.cloud.ec2.others.terminate(before[0] ?? '');
      await it.wait(5, () => successor() !== undefined);
      const first = successor();
      if (!(await it.wait(15, () => successor() !== first)))
        throw new Violation('returns', `${first} keeps waiting for its volume`);
      it.world.faults.remove(fault);
    },
  },
  deleted: {
    appliesTo: ({ size }) => size === 3,
    play: async (it) => {
      await it.deleteParameters();
      await it.wait(6);
      await expectFirstStep(it, RESTORE);
    },
  },
  'deleted-before-a-launch': { play: launchWithoutParameters },
  'deleted-and-unreadable': {
    appliesTo: (subject) => subject.size === 1 && hasNoVolumes(subject),
    play: async (it, subject) => {
      await launchWithoutParameters(it, subject, { kind: 'deny', operation: 'GetParametersByPath' });
      await it.wait(2);
    },
  },
  'deleted-during-a-launch': {
    appliesTo: hasNoVolumes,
    play: async (it, subject) => {
      const before = it.members();
      await needMember(it, subject);
      await it.wait(5, () => it.members().some((id) => !before.includes(id)));
      await it.deleteParameters();
      await it.wait(2);
      await overrideBreaker(it);
    },
  },
  'deleted-while-stopped': {
    appliesTo: (subject) => subject.size === 3 && hasNoVolumes(subject),
    play: async (it) => {
      stopAll(it);
      await it.deleteParameters();
      await overrideBreaker(it);
    },
  },
  'deleted-while-unwatched': {
    appliesTo: (subject) => subject.size === 1 && hasNoVolumes(subject),
    play: async (it, subject) => {
      await it.holdfast(`group unwatch ${ID}`);
      await it.wait(6);
      await launchWithoutParameters(it, subject);
    },
  },
  'left-out-and-back': {
    appliesTo: (subject) =>
      subject.size === 3 && hasNoVolumes(subject) && ['etcd', 'zookeeper', 'mysql'].includes(subject.plugin),
    play: async (it) => {
      const reconnect = await recoverInPartition(it);
      it.witness.followRecovery();
      reconnect();
      await it.wait(1);
      if (writableClusters(it) > 1) throw new Violation('one cluster', 'the old cluster has formed again');
    },
  },
  'overwritten-after-a-failed-recovery': {
    appliesTo: (subject) => hasNoVolumes(subject) && subject.plugin === 'mysql',
    play: async (it) => {
      const { cloud, clock, planes } = it.world;
      const reconnect = await recoverInPartition(it, { kind: 'deny', operation: 'PutParameter' });
      const name = `/holdfast/${planes.one.stack}/${ID}/cluster`;
      const id = cloud.ssm.value(name) ?? '';
      await completed(clock, () => putParameter(cloud, name, 'another'));
      reconnect();
      await it.wait(3);
      if (writableClusters(it) === 0) throw new Violation('returns', 'the old members were stopped');
      await completed(clock, () => putParameter(cloud, name, id));
    },
  },
  'deleted-after-a-recovery': {
    appliesTo: (subject) =>
      subject.size === 3 &&
      hasNoVolumes(subject) &&
      subject.plugin !== 'kubernetes/manager' &&
      !subject.flavor?.Quorum,
    play: async (it, subject) => {
      for (const id of it.members().slice(1)) it.terminate(id);
      await recover(it);
      await it.wait(2);
      await launchWithoutParameters(it, subject);
    },
  },
};

/** Every incident with every cluster, by names such as `etcd/3/volumes/stopped`. */
export const STORIES = new Map<string, Incident & { readonly subject: Subject }>([
  ...Object.entries(SOFTWARE).flatMap(([software, given]) =>
    (software === 'mysql' ? [3] : [1, 3]).flatMap((size) =>
      [...new Set([undefined, given.mount])].flatMap((mount) => {
        const subject = { ...given, size, mount };
        return Object.entries(INCIDENTS)
          .filter(([, { appliesTo }]) => appliesTo?.(subject) ?? true)
          .map(
            ([name, incident]) =>
              [
                [software, size, mount ? 'volumes' : 'root', name].join('/'),
                { ...incident, subject },
              ] as const,
          );
      }),
    ),
  ),
  ...LONE_STORIES,
]);
