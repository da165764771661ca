import { TARGET_GROUP } from '../generators/spec-of.js';
import type { Mishap } from '../generators/story.js';
import type { SimulatedWorld } from './world.js';

type OnInstance = Exclude<
  Extract<Mishap, { luck: number }>['do'],
  'take-volume' | 'lose-volume' | 'wipe-volume'
>;

interface Details {
  readonly luck: number;
  readonly tag?: string;
  readonly ms?: number;
  readonly failsTarget?: true;
}

const PROTECTED_MS = 240_000;
const UNTAGGED_MS = 180_000;

/** What other actors do to an instance, and how it fails. */
export const ON_INSTANCE: Readonly<
  Record<OnInstance, (world: SimulatedWorld, id: string, details: Details) => void>
> = {
  terminate: ({ cloud }, id) => cloud.ec2.others.terminate(id),
  stop: ({ cloud }, id) => cloud.ec2.others.stop(id),
  halt: ({ cloud, truth }, id) => {
    cloud.ec2.others.shutDown(id);
    truth.halted.add(id);
  },
  start: ({ cloud }, id) => cloud.ec2.others.start(id),
  impair: ({ cloud }, id) => cloud.ec2.others.impair(id),
  silence: ({ cloud }, id) => cloud.ec2.others.silence(id),
  heal: ({ cloud }, id) => cloud.ec2.others.heal(id),
  interrupt: ({ cloud, truth, noteWarning }, id) => {
    cloud.ec2.others.interruptSpot(id);
    truth.leaving.add(id);
    truth.taken.add(id);
    noteWarning(id);
  },
  rebalance: ({ cloud, truth }, id) => {
    cloud.ec2.others.recommendRebalance(id);
    truth.leaving.add(id);
    if (!truth.advised.has(id)) truth.advised.set(id, cloud.clock.now());
  },
  'finish-job': ({ cloud: { ec2 }, truth }, id) => {
    const { state, checksEndAs } = ec2.instance(id) ?? {};
    if (state !== 'running' || checksEndAs === 'impaired') throw new Error(`${id} runs no job`);
    ec2.others.tag(id, { 'holdfast.job': 'done' });
    ec2.others.shutDown(id);
    truth.finished.add(id);
  },
  // An operator removes the protection later, or the instance could never be terminated.
  protect: ({ cloud: { clock, ec2 } }, id) => {
    ec2.others.protect(id);
    clock.at(clock.now() + PROTECTED_MS, () => ec2.others.protect(id, false));
  },
  // Without `holdfast.stack`, another control plane with a group of that ID would adopt it. So only groups with a unique ID lose that tag.
  untag: ({ cloud: { clock, ec2 }, truth }, id, { tag = 'infrakit.group', ms = UNTAGGED_MS }) => {
    const value = ec2.instance(id)?.tags[tag];
    if (value === undefined) return;
    ec2.others.untag(id, [tag]);
    truth.untagged.set(id, { tag, at: clock.now() });
    clock.at(clock.now() + ms, () => ec2.instance(id) && ec2.others.tag(id, { [tag]: value }));
  },
  'kill-software': ({ models }, id) => void models?.kill(id),
  'fill-root-disk': ({ faults }, instance) => void faults.add({ kind: 'root-disk-full', instance }),
  'cut-off': ({ cloud, models }, id, { failsTarget }) => {
    models?.cutOff(id);
    if (failsTarget) cloud.elb.setTarget(TARGET_GROUP, id, 'Request timed out');
  },
  reconnect: ({ models }, id) => void models?.reconnect(id),
};
