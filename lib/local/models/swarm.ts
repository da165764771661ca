import { FENCED_RESULT } from './kept-members.js';
import {
  appendDataPositionToOutput,
  EMPTY_SUCCESS_RESULT,
  EXIT_QUORUM_LOST,
  EXIT_QUORUM_REFUSED,
  EXIT_STATE_UNKNOWN,
  failureResult,
  type SimulatedMachine,
  type SimulatedSsmDocumentHandler,
  type SimulationEnvironment,
  type SoftwareModel,
  successResult,
} from './machine.js';
import { swarmBootModel } from './swarm-boot.js';
import {
  newJoinTokens,
  SIMULATED_SWARM_DELAYS_MS,
  type SimulatedSwarm,
  type SimulatedSwarmNode,
  swarmManagerStatus,
  swarmManagersOf,
  swarmNodeStatus,
  trueSwarmState,
} from './swarm-state.js';
import { swarmRegistry } from './swarm-world.js';

type Values = Readonly<Record<string, string>>;

/** Models Docker in swarm mode: managers keep a quorum, workers report to them, and nodes stay listed after they are gone. */
export const swarmModel = (site: SimulationEnvironment): SoftwareModel => {
  const world = swarmRegistry(site);
  const forget = (machine: SimulatedMachine, path: string, instance: string) =>
    site.parameters(machine).delete(`${path}/managers/${instance}`);

  /** Runs `answer` only on a manager of the cluster that has a leader. */
  const asManager =
    (
      answer: (
        swarm: SimulatedSwarm,
        machine: SimulatedMachine,
        values: Values,
      ) => ReturnType<SimulatedSsmDocumentHandler>,
    ): SimulatedSsmDocumentHandler =>
    async (machine, values) => {
      const { Path = '' } = values;
      const parameters = site.parameters(machine);
      const id = await parameters.get(`${Path}/cluster`);
      if (id === undefined)
        return { ...failureResult(EXIT_STATE_UNKNOWN, 'no swarm is founded yet'), stdout: 'cluster none\n' };
      if ((await parameters.get(`${Path}/managers/${machine.id}`)) === undefined)
        return failureResult(EXIT_STATE_UNKNOWN, 'is not announced as a manager');
      const home = site.isUp(machine.id) ? world.homeOf(machine.id) : undefined;
      if (home?.node.role !== 'manager')
        return failureResult(EXIT_STATE_UNKNOWN, 'is not a manager, or its engine does not answer');
      const { swarm } = home;
      if (swarm.id !== id) return failureResult(EXIT_STATE_UNKNOWN, `belongs to another swarm: ${swarm.id}`);
      if (swarm.leadership.kind !== 'leads') {
        await site.clock.sleep(SIMULATED_SWARM_DELAYS_MS.leaderlessCallMs);
        world.settle();
      }
      if (swarm.leadership.kind === 'electing')
        return failureResult(EXIT_STATE_UNKNOWN, 'the swarm elects a leader');
      if (swarm.leadership.kind === 'lost') {
        const managers = swarmManagersOf(swarm);
        const reached = managers.filter(({ contact }) => contact.there).length;
        const why = `the swarm has no leader: ${reached} of ${managers.length} managers can be reached`;
        return appendDataPositionToOutput(failureResult(EXIT_QUORUM_LOST, why), 'voter');
      }
      return answer(swarm, machine, values);
    };

  const look: SimulatedSsmDocumentHandler = async (machine, values) => {
    const result = await list(machine, values);
    return site.isUp(machine.id)
      ? result
      : { ...result, stderr: `holdfast: engine is down\n${result.stderr}` };
  };

  const list = asManager((swarm) => {
    const now = site.clock.now();
    const line = (node: SimulatedSwarmNode) =>
      [
        'node',
        node.id,
        node.instance,
        node.role,
        swarmNodeStatus(swarm, node, now),
        node.availability,
        swarmManagerStatus(swarm, node, now),
      ].join(' ');
    return successResult([`cluster ${swarm.id}`, ...swarm.nodes.map(line)]);
  });

  /** The reason why removing this node would break the quorum, if it would. */
  const needs = (swarm: SimulatedSwarm, node: SimulatedSwarmNode): string | undefined => {
    const now = site.clock.now();
    const rest = swarmManagersOf(swarm).filter((it) => it !== node);
    const left = rest.filter((it) => /^(leader|reachable)$/.test(swarmManagerStatus(swarm, it, now))).length;
    return left * 2 > rest.length
      ? undefined
      : `${left} of the ${rest.length} other managers can be reached, not a majority`;
  };

  const drain = asManager(async (swarm, machine, { Path = '', Instance = '' }) => {
    for (const node of swarm.nodes.filter(({ instance }) => instance === Instance)) {
      if (Instance === machine.id) return failureResult(EXIT_STATE_UNKNOWN, 'a node cannot drain itself');
      const isManager = node.role === 'manager';
      const before = isManager ? needs(swarm, node) : undefined;
      if (before !== undefined) return failureResult(EXIT_QUORUM_REFUSED, before);
      const { availability } = node;
      node.availability = 'drain';
      if (node.contact.there) await site.clock.sleep(SIMULATED_SWARM_DELAYS_MS.drainMs);
      world.settle();
      const after = isManager ? needs(swarm, node) : undefined;
      if (after !== undefined) {
        node.availability = availability;
        return failureResult(EXIT_QUORUM_REFUSED, after);
      }
      world.remove(swarm, node);
    }
    await forget(machine, Path, Instance);
    return EMPTY_SUCCESS_RESULT;
  });

  const tidy = asManager(async (swarm, machine, { Path = '', Nodes = '' }) => {
    const now = site.clock.now();
    const stays: string[] = [];
    for (const name of Nodes.split(' ')) {
      const node = swarm.nodes.find(({ id }) => id === name);
      if (node === undefined) continue;
      const state = swarmNodeStatus(swarm, node, now);
      if (state !== 'down' && swarmManagerStatus(swarm, node, now) !== 'unreachable') {
        stays.push(`${name} is ${state}, so it is not removed`);
        continue;
      }
      world.remove(swarm, node);
      await forget(machine, Path, node.instance);
    }
    return stays.length === 0 ? EMPTY_SUCCESS_RESULT : failureResult(1, stays.join('\n'));
  });

  const rotate = asManager(async (swarm, machine, { Path = '' }) => {
    await shareTokens(swarm, machine, Path);
    swarm.tokens = newJoinTokens(site);
    site.changed();
    await shareTokens(swarm, machine, Path);
    return EMPTY_SUCCESS_RESULT;
  });
  const shareTokens = async (swarm: SimulatedSwarm, machine: SimulatedMachine, path: string) => {
    const parameters = site.parameters(machine);
    await parameters.put(`${path}/manager-token`, swarm.tokens.manager);
    await parameters.put(`${path}/worker-token`, swarm.tokens.worker);
  };

  /** Creates a swarm with one manager, which keeps the old ID and node list. */
  const recover: SimulatedSsmDocumentHandler = async (machine, { Path = '' }) => {
    const parameters = site.parameters(machine);
    const id = await parameters.get(`${Path}/cluster`);
    const home = site.isUp(machine.id) ? world.homeOf(machine.id) : undefined;
    if (home === undefined || home.swarm.id !== id)
      return failureResult(EXIT_STATE_UNKNOWN, 'belongs to another swarm');
    const { swarm, node } = home;
    const others = swarmManagersOf(swarm).filter((it) => it !== node && it.contact.there);
    if (swarm.leadership.kind === 'leads' && others.length > 0)
      return failureResult(1, 'the swarm has a leader: nothing to recover');
    await parameters.put(`${Path}/managers/${machine.id}`, machine.address, 'SecureString');
    await parameters.put(`${Path}/first`, machine.id, 'String');
    for (const instance of (await parameters.under(`${Path}/managers`)).keys())
      if (instance !== machine.id) await forget(machine, Path, instance);
    swarm.nodes = swarm.nodes.filter((it) => it === node || it.role === 'worker');
    swarm.leadership = { kind: 'leads', leader: node.id, since: site.clock.now() };
    site.changed();
    let stderr = '';
    for (const [role, token] of Object.entries(swarm.tokens)) {
      const name = `${Path}/${role}-token`;
      if ((await parameters.get(name).catch(() => undefined)) === token) continue;
      await parameters.put(name, token).catch(() => {
        stderr += `holdfast: warning: cannot write the ${role} token\n`;
      });
    }
    return { ...EMPTY_SUCCESS_RESULT, stderr };
  };

  /** A manager that a recovery has left out belongs to no simulated swarm, so nothing is left to stop. */
  const fence: SimulatedSsmDocumentHandler = async (machine, { Path = '' }) => {
    const announced = await site.parameters(machine).get(`${Path}/managers/${machine.id}`);
    return world.isDone(machine.id) && announced === undefined ? FENCED_RESULT : EMPTY_SUCCESS_RESULT;
  };

  return {
    flavors: ['swarm/manager', 'swarm/worker'],
    documents: {
      'swarm-look': look,
      'swarm-drain': drain,
      // A planned drain is the same as any other here, because the simulation has no services to wait for.
      'swarm-drain-planned': drain,
      // Binding a node to its instance does nothing, because a simulated node always reports its true instance.
      'swarm-bind': asManager(() => EMPTY_SUCCESS_RESULT),
      'swarm-tidy': tidy,
      'swarm-rotate': rotate,
      'swarm-recover': recover,
      'swarm-fence': fence,
    },
    boot: swarmBootModel(world),
    settle: world.settle,
    truth: () => {
      world.settle();
      return world.all().map(trueSwarmState);
    },
    snapshot: world.snapshot,
    restore: world.restore,
  };
};
