import type { SimulatedMachine, SimulationEnvironment } from './machine.js';
import {
  newDockerId,
  newJoinTokens,
  SIMULATED_SWARM_DELAYS_MS,
  type SimulatedSwarm,
  type SimulatedSwarmNode,
  type SwarmModelRole,
  swarmManagersOf,
  updateSwarmLeadership,
} from './swarm-state.js';

export interface SwarmMembership {
  readonly swarm: SimulatedSwarm;
  readonly node: SimulatedSwarmNode;
}

/** All simulated swarms, and the state of their engines. */
export interface SwarmRegistry {
  readonly site: SimulationEnvironment;
  all(): readonly SimulatedSwarm[];
  settle(): void;
  /** The swarm that lists this instance, as it is now. */
  homeOf(instance: string): SwarmMembership | undefined;
  /** A new swarm of one manager. */
  found(machine: SimulatedMachine): SimulatedSwarm;
  enter(swarm: SimulatedSwarm, machine: SimulatedMachine, role: SwarmModelRole): void;
  /** Removes a node from the list, whether or not it is running. */
  remove(swarm: SimulatedSwarm, node: SimulatedSwarmNode): void;
  /** Whether the instance's boot script has succeeded, in which case it does not run again. */
  isDone(instance: string): boolean;
  done(instance: string): void;
  snapshot(): unknown;
  restore(state: unknown): void;
}

export const swarmRegistry = (site: SimulationEnvironment): SwarmRegistry => {
  let swarms: SimulatedSwarm[] = [];
  let finished: string[] = [];
  const settle = () => {
    for (const swarm of swarms) updateSwarmLeadership(site, swarm);
  };
  const changed = () => {
    settle();
    site.changed();
  };
  const enter = (swarm: SimulatedSwarm, { id }: SimulatedMachine, role: SwarmModelRole) => {
    const contact = { there: true, since: site.clock.now() };
    swarm.nodes.push({ id: newDockerId(site, 25), instance: id, role, availability: 'active', contact });
    changed();
  };
  return {
    site,
    all: () => swarms,
    settle,
    homeOf: (instance) => {
      settle();
      for (const swarm of swarms) {
        const node = swarm.nodes.findLast((it) => it.instance === instance);
        if (node !== undefined) return { swarm, node };
      }
      return undefined;
    },
    found: (machine) => {
      const node = newDockerId(site, 25);
      const now = site.clock.now();
      const swarm: SimulatedSwarm = {
        id: newDockerId(site, 25),
        tokens: newJoinTokens(site),
        nodes: [
          {
            id: node,
            instance: machine.id,
            role: 'manager',
            availability: 'active',
            contact: { there: true, since: now },
          },
        ],
        leadership: { kind: 'leads', leader: node, since: now },
        heartbeatMs: SIMULATED_SWARM_DELAYS_MS.heartbeatMs,
      };
      swarms.push(swarm);
      changed();
      return swarm;
    },
    enter,
    remove: (swarm, node) => {
      swarm.nodes = swarm.nodes.filter((it) => it !== node);
      // A leader that is demoted hands over at once.
      const [next] = swarmManagersOf(swarm).filter(({ contact }) => contact.there);
      if (next && swarm.leadership.kind === 'leads' && swarm.leadership.leader === node.id)
        swarm.leadership = { ...swarm.leadership, leader: next.id };
      changed();
    },
    isDone: (instance) => finished.includes(instance),
    done: (instance) => {
      finished.push(instance);
      site.changed();
    },
    snapshot: () => ({ swarms, finished }),
    restore: (state) => {
      ({ swarms, finished } = state as { swarms: SimulatedSwarm[]; finished: string[] });
    },
  };
};
