import type { Ec2Context } from './context.js';
import type { Ec2TagMap, InstanceLaunchFacts, StoredInstance } from './instance-item.js';
import type { LocalNetworkInterface } from './world.js';

/** A new instance's facts, without those that the cloud assigns. */
export type NewInstance = Omit<
  InstanceLaunchFacts,
  'id' | 'sequence' | 'networkInterface' | 'keepsInterface' | 'publicIp' | 'volumes' | 'checksEndAs'
> & {
  /** The existing interface to launch on. Without it, one is created. */
  readonly onInterface?: LocalNetworkInterface;
  readonly devices: readonly string[];
  /** The devices whose disks outlive the instance. */
  readonly keptDevices?: readonly string[];
  readonly tags: Ec2TagMap;
  readonly volumeTags: Ec2TagMap;
  readonly interfaceTags: Ec2TagMap;
  readonly protected: boolean | 'stop';
  readonly foreign: boolean;
  /** Set if the instance terminates by itself right after its launch. */
  readonly death?: ReturnType<Ec2Context['faults']['deathAtLaunch']>;
};

/** Creates an instance: reserves its address, records it in the ground truth and starts its lifecycle. */
export function createLocalInstance(context: Ec2Context, wanted: NewInstance): StoredInstance {
  const { clock, faults, timing, state, books, lifecycle, newId } = context;
  const { devices, tags, volumeTags, interfaceTags, protected: isProtected, foreign, ...rest } = wanted;
  const { onInterface, keptDevices = [], death: certainDeath, ...asked } = rest;
  const now = clock.now();
  const facts: InstanceLaunchFacts = {
    ...asked,
    id: newId('i'),
    sequence: context.nextSequence(),
    networkInterface: onInterface?.id ?? newId('eni'),
    ...(onInterface === undefined ? {} : { keepsInterface: true }),
    ...(onInterface?.publicIp === undefined ? {} : { publicIp: onInterface.publicIp }),
    volumes: devices.map((device) => ({ id: newId('vol'), device })),
    checksEndAs: faults.checksNeverPass() ?? imageOf(context, asked)?.checksEndAs ?? 'ok',
  };
  const item = state.add(facts, {
    since: now,
    state: 'pending',
    launchedAt: now,
    tags,
    volumeTags,
    interfaceTags,
    checks: { instance: 'not-applicable', system: 'not-applicable' },
    protected: isProtected,
    stateReason: { code: 'pending', message: 'pending' },
    transition: '',
    ...(keptDevices.length > 0 && { keptDevices }),
  });
  books.open({
    id: facts.id,
    ...(facts.token === undefined ? {} : { token: facts.token }),
    launchIndex: facts.launchIndex,
    foreign,
    tagsAtLaunch: tags,
    zone: facts.zone,
    subnet: facts.subnet,
    instanceType: facts.instanceType,
    imageId: facts.imageId,
    privateIp: facts.privateIp,
    launchedAt: now,
    state: 'pending',
  });
  const death = certainDeath ?? faults.deathAtLaunch(facts);
  lifecycle.begin(item, { bootMs: faults.bootMs() ?? timing.bootMs, ...(death ? { death } : {}) });
  return item;
}

const imageOf = ({ world }: Ec2Context, { imageId }: Pick<InstanceLaunchFacts, 'imageId'>) =>
  world().images.find(({ id }) => id === imageId);
