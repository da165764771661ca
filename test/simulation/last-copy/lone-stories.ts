import { PET_ADDRESSES } from '../../support/scenario/scenario-specs.js';
import { SOFTWARE, type Subject, type UnderTest } from './under-test.js';
import { Violation } from './witness.js';

const ALLOWED = { Updating: { AllowQuorumLoss: true } };
const IMAGE = { run: { ImageId: 'ami-0def' } };

/** Makes the only member due. @returns the plan, if a commit does that. */
type Cause = (it: UnderTest, mount: string | undefined) => Promise<string | undefined>;

const CAUSES: Readonly<Record<string, Cause>> = {
  'due-for-an-image': (it) => it.commit(1, ALLOWED, IMAGE),
  'due-for-an-address': (it) => it.commit(1, ALLOWED, { addresses: [...PET_ADDRESSES].reverse() }),
  'due-for-volumes': (it, mount) => it.commit(1, ALLOWED, { mount }),
  'due-for-a-rebalance': async (it) => {
    await it.commit(1, ALLOWED);
    it.world.cloud.ec2.others.recommendRebalance(it.members()[0] ?? '');
    return undefined;
  },
};

const converge = async (it: UnderTest, without?: string) => {
  const isDone = () => it.isComplete() && it.members().every((id) => id !== without);
  for (let round = 0; round < 10 && (await it.wait(30, isDone)); round += 1) {
    await it.wait(2);
    if (isDone() && (await it.holdfast('status')).out.includes('All is well')) return;
  }
  throw new Violation('returns', (await it.holdfast('status')).out);
};

/** The member stays in spite of `AllowQuorumLoss`. The way that the plan and `status` name replaces it without that key. */
const replaceOnly = async (it: UnderTest, { hasSize, plugin }: Subject, begin: () => ReturnType<Cause>) => {
  const [only] = it.members();
  const plan = await begin();
  await it.wait(4);
  const { out } = await it.holdfast('status');
  for (const text of [plan ?? out, out])
    if (!text.replace(/\s+/g, ' ').includes(hasSize ? 'MaxSurge' : 'declare three members'))
      throw new Violation('told', text);
  if (hasSize) await it.commit(1, { Updating: { MaxSurge: 1 } });
  else {
    await it.commit(3);
    await converge(it);
    const back = await it.commit(1);
    // The model's `Leave` removes its member from the list.
    if (plugin === 'cluster' && back.includes('stops at two')) await it.commit(1, ALLOWED);
  }
  await converge(it, only);
};

/** Each planned cause with each cluster of one that has no volumes, by names such as `swarm/1/size/due-for-an-image`. */
export const LONE_STORIES = Object.entries(SOFTWARE).flatMap(([software, { mount, ...given }]) => {
  if (software === 'mysql') return [];
  const pet: Subject = { ...given, size: 1 };
  return [pet, ...(mount ? [] : [{ ...pet, hasSize: true as const }])].flatMap((subject) =>
    Object.entries(CAUSES)
      .filter(([name]) => name !== 'due-for-volumes' || mount)
      // A leader moves to a new address by itself.
      .filter(([name]) => name !== 'due-for-an-address' || !(subject.hasSize || software === 'leader'))
      .map(([name, cause]) => {
        const play = (it: UnderTest) => replaceOnly(it, subject, () => cause(it, mount));
        const story = { subject, play, needsEvent: name === 'due-for-a-rebalance' };
        return [`${software}/1/${subject.hasSize ? 'size' : 'root'}/${name}`, story] as const;
      }),
  );
});
