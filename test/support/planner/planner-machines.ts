import { type InstanceId, instanceId, type LogicalId, type OrderId } from '../../../lib/core/base/ids.js';
import {
  type HealthReport,
  type InstanceDescription,
  type InstanceRecord,
  type InstanceState,
  isLiveState,
} from '../../../lib/core/member/instance.js';
import type { PurchaseMarket, Revision } from '../../../lib/core/spec/group-spec.js';

/** EC2's code for an instance that a person stopped. */
const BY_A_PERSON = 'Client.UserInitiatedShutdown';

const PENDING_MS = 10_000;
const BOOT_MS = 60_000;
const ENDING_MS = 20_000;
/** How long the boot script of one that is to wait takes. */
const PREPARING_MS = 180_000;
/** From its start until it serves. */
const START_MS = 20_000;

/** One virtual instance: what is true of it, whatever a read shows. */
export interface Machine {
  readonly id: InstanceId;
  readonly zone: string;
  readonly subnet: string;
  readonly slot: LogicalId | undefined;
  launchedAt: number;
  runsAt: number;
  healthyAt: number;
  readonly hash: string;
  readonly token: OrderId;
  readonly market: PurchaseMarket | undefined;
  /** It was launched to wait. */
  warm: boolean;
  /** When it stops itself, its script being at its end. */
  readyAt: number;
  readonly networkInterface?: string | undefined;
  diesAt: number;
  /** It ends by its own shutdown. */
  finishes: boolean;
  /** EC2 has said that it ends then. */
  announced: boolean;
  state: InstanceState;
  endsAt: number;
  ill: boolean;
  leads: boolean;
  hidden: boolean;
  /** EC2's code for who stopped it. */
  stoppedBy: string;
  byUs: boolean;
}

/** How machines launched from now on behave. */
export interface Nature {
  /** They end so long after their launch. */
  readonly dieAfterMs?: number;
  readonly neverHealthy?: boolean;
  /** Those that are to wait never stop themselves. */
  readonly neverReady?: boolean;
  /** They end by their own shutdown. */
  readonly finish?: boolean;
  /** How long they take to become healthy; a minute unless told. */
  readonly bootMs?: number;
}

export type Launch = Pick<
  Machine,
  'zone' | 'subnet' | 'slot' | 'hash' | 'token' | 'market' | 'warm' | 'networkInterface'
>;

/** What an instance has of the revision that it is launched from. */
export const madeOf = ({ spec, interfaces }: Revision, slot: LogicalId | undefined) => ({
  hash: spec.configHash,
  networkInterface: interfaces?.[slot ?? '']?.id,
});

/** Machines that boot, fall ill and end, on the time that they are told. */
export const plannerMachines = () => {
  const all: Machine[] = [];
  return {
    all,
    /** The stand-in of one that is stopped, or that EC2 has announced to take, comes first; a pet's place has to be free. */
    takingRoom: () =>
      all.filter(
        ({ state, announced, slot, warm }) =>
          isLiveState(state) && !((announced || warm || state === 'stopped') && slot === undefined),
      ).length,
    launch: (launch: Launch, nature: Nature, now: number): Machine => {
      const bootMs = nature.bootMs ?? BOOT_MS;
      const machine: Machine = {
        ...launch,
        id: instanceId(`i-${String(all.length + 1).padStart(2, '0')}`),
        launchedAt: now,
        runsAt: now + Math.min(PENDING_MS, bootMs),
        healthyAt: nature.neverHealthy ? Number.POSITIVE_INFINITY : now + bootMs,
        diesAt: nature.dieAfterMs === undefined ? Number.POSITIVE_INFINITY : now + nature.dieAfterMs,
        readyAt: launch.warm && !nature.neverReady ? now + PREPARING_MS : Number.POSITIVE_INFINITY,
        finishes: nature.finish ?? false,
        announced: false,
        state: 'pending',
        endsAt: Number.POSITIVE_INFINITY,
        ill: false,
        leads: false,
        hidden: false,
        stoppedBy: BY_A_PERSON,
        byUs: false,
      };
      all.push(machine);
      return machine;
    },
    stop: (id: InstanceId) => {
      const machine = all.find((candidate) => candidate.id === id);
      if (machine !== undefined) Object.assign(machine, { state: 'stopped', stoppedBy: BY_A_PERSON });
    },
    /** A warm one is needed now. */
    draw: (id: InstanceId, now: number) => {
      const machine = all.find((candidate) => candidate.id === id);
      if (machine?.state !== 'stopped' || !machine.warm)
        throw new Error(`${id} is no warm one that is stopped`);
      Object.assign(machine, {
        warm: false,
        state: 'pending',
        launchedAt: now,
        runsAt: now + PENDING_MS,
        healthyAt: now + START_MS,
      });
    },
    /** False when it does not run any more. */
    end: (id: InstanceId, now: number): boolean => {
      const machine = all.find((candidate) => candidate.id === id);
      if (machine === undefined || !isLiveState(machine.state)) return false;
      machine.byUs = true;
      machine.state = 'shutting-down';
      machine.endsAt = now + ENDING_MS;
      return true;
    },
    /** Lets every machine become what it is by now. */
    age: (now: number) => {
      for (const machine of all) {
        if (machine.state === 'shutting-down' && now >= machine.endsAt) machine.state = 'terminated';
        if (isLiveState(machine.state) && now >= machine.diesAt) machine.state = 'terminated';
        if (machine.state === 'pending' && now >= machine.runsAt) machine.state = 'running';
        if (machine.warm && machine.state === 'running' && now >= machine.readyAt)
          Object.assign(machine, {
            state: 'stopped',
            stoppedBy: FINISHED.code,
            readyAt: Number.POSITIVE_INFINITY,
          });
      }
    },
    /** When EC2 would tell of something by itself. */
    nextEvent: (now: number): number => {
      let next = Number.POSITIVE_INFINITY;
      for (const machine of all)
        for (const time of [machine.runsAt, machine.endsAt, machine.diesAt, machine.readyAt])
          if (time > now && time < next) next = time;
      return next;
    },
    /** What EC2 shows: who lives, and who else is on record. */
    shown: (records: readonly InstanceRecord[], shuffle: <T>(items: readonly T[]) => readonly T[]) => {
      const { listed, asked } = shownOf(all, records);
      return { listed: shuffle(listed), describedById: shuffle(asked) };
    },
    /** What its flavor says; nothing of one that does not run. */
    healthOf: (machine: Machine, now: number): HealthReport | undefined => {
      if (machine.state !== 'running' || machine.hidden || machine.warm) return undefined;
      if (machine.ill) return { health: 'unhealthy', reason: 'impaired' };
      if (now < machine.healthyAt) return { health: 'unknown', reason: 'initializing' };
      return { health: 'healthy', reason: 'checks pass' };
    },
  };
};

const FINISHED = { code: 'Client.InstanceInitiatedShutdown', message: 'it shut itself down' };

export const describeMachine = (machine: Machine): InstanceDescription => ({
  id: machine.id,
  state: machine.state,
  tags: {
    'holdfast.stack': 'prod',
    'infrakit.group': 'web',
    'infrakit.config.hash': machine.hash,
    ...(machine.slot === undefined ? {} : { 'infrakit.logical_id': machine.slot }),
    ...(machine.warm ? { 'holdfast.warm': 'yes' } : {}),
  },
  launchedAt: machine.launchedAt,
  token: machine.token,
  zone: machine.zone,
  subnet: machine.subnet,
  ...(machine.networkInterface === undefined ? {} : { networkInterface: machine.networkInterface }),
  ...(machine.market === 'spot' ? { spot: true as const } : {}),
  ...(machine.state === 'terminated' && !machine.byUs ? { stateReason: reasonOf(machine) } : {}),
  ...(machine.state === 'stopped'
    ? { stateReason: { code: machine.stoppedBy, message: 'it was stopped' } }
    : {}),
});

const shownOf = (machines: readonly Machine[], records: readonly InstanceRecord[]) => {
  const shown = machines.filter((machine) => !machine.hidden).map(describeMachine);
  const listed = shown.filter(({ state }) => isLiveState(state));
  const unlisted = new Set(records.filter(({ goneAt }) => goneAt === undefined).map(({ id }) => id));
  for (const { id } of listed) unlisted.delete(id);
  return { listed, asked: shown.filter(({ id }) => unlisted.has(id)) };
};

const reasonOf = ({ finishes, market, announced }: Machine) => {
  if (finishes) return FINISHED;
  const code = market === 'spot' && announced ? 'Server.SpotInstanceTermination' : 'Server.Failure';
  return { code, message: 'it ended by itself' };
};
