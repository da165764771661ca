import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { IMAGES, type Settings, TYPES } from './kinds.js';
import type { Scene } from './scene.js';

/** A fault of the successors that only their boot output shows. */
export interface BootFault {
  /** Reads the boot output of an instance, and ends the fault if it shows there. @returns whether it has ended the fault. */
  cureBy(instance: string): boolean;
}

/** What takes the service down. Every volume keeps its data. */
export interface Outage {
  /** `most`: just enough members to take the service, with the leader. `released`: those that a new release has reached by then. */
  readonly hits: 'most' | 'all' | 'released';
  /** Runs before the first member is hit. */
  begin?(scene: Scene, hit: readonly TrueInstanceState[]): BootFault;
  /** Happens once to each member that is hit. */
  strike?(scene: Scene, member: TrueInstanceState): void;
  /** The server of such an instance dies at every start, and its log says why. */
  dies?(member: TrueInstanceState): boolean;
  /** The change that the log suggests. */
  readonly fix?: Partial<Settings>;
}

/** EC2 runs its status checks each minute (EC2 User Guide, "Status checks for Amazon EC2 instances"). Two minutes are an assumption. */
const IMPAIRED_AFTER_MS = 120_000;

const terminate: Outage['strike'] = ({ world }, { id }) => world.others.terminate(id);

const failHost: Outage['strike'] = ({ world, nodes }, { id }) => {
  nodes.cutOff(id);
  world.clock.at(world.now() + IMPAIRED_AFTER_MS, () => {
    if (world.cloud.ec2.instance(id)?.state === 'running') world.others.impair(id, 'system');
  });
};

/** No file system can be mounted until a person repairs it, so each boot script turns its instance off. */
const damageVolumes: Outage['begin'] = ({ world, volumeOf }, hit) => {
  const damaged = new Set(hit.flatMap(({ id }) => volumeOf(id)?.id ?? []));
  const failed = new Set<string>();
  for (const id of damaged) world.others.writeVolume(id, 'zeros');
  world.cloud.ec2.onAttached(({ id }, instance) => void (damaged.has(id) && failed.add(instance.id)));
  return {
    cureBy: (instance) => {
      if (!failed.has(instance) || damaged.size === 0) return false;
      for (const id of damaged) world.others.writeVolume(id, 'data');
      damaged.clear();
      return true;
    },
  };
};

export const OUTAGES: Readonly<Record<string, Outage>> = {
  mostTerminated: { hits: 'most', strike: terminate },
  allTerminated: { hits: 'all', strike: terminate },
  mostHosts: { hits: 'most', strike: failHost },
  allHosts: { hits: 'all', strike: failHost },
  mostServers: { hits: 'most', strike: ({ nodes }, { id }) => nodes.kill(id) },
  noMount: { hits: 'all', begin: damageVolumes, strike: terminate },
  config: {
    hits: 'all',
    dies: ({ instanceType }) => instanceType === TYPES.small,
    fix: { types: [TYPES.large] },
  },
  release: {
    hits: 'released',
    dies: ({ imageId }) => imageId === IMAGES.release,
    fix: { image: IMAGES.old },
  },
  stopped: { hits: 'most', strike: ({ world }, { id }) => world.others.stop(id) },
};
