import { setUpCertificates } from './certificates.js';
import { type EnsembleRegistry, ensembleHasLeader } from './ensembles.js';
import { majorityOfVoters } from './leadership.js';
import {
  type BootScriptRun,
  EMPTY_SUCCESS_RESULT,
  EXIT_QUORUM_REFUSED,
  failureResult,
  retryBootStep,
  type SimulatedSsmDocumentHandler,
  type SimulationEnvironment,
} from './machine.js';

const LIMIT_MS = 24 * 3_600_000;

/**
 * An existing cluster that a group joins: its ID, and the members to register under `ids/` in Parameter Store before a new one
 * joins.
 */
interface Running {
  readonly id: string;
  readonly ids?: readonly { readonly name: string; readonly address: string }[];
}

/**
 * Simulates how a boot script registers the existing cluster at the addresses in `Join`, as soon as that cluster is healthy. Does
 * nothing for a group that founds its own cluster.
 */
export const registerExistingClusterOnBoot = async (
  site: SimulationEnvironment,
  run: BootScriptRun,
  find: (addresses: readonly string[]) => Running | undefined,
): Promise<void> => {
  const { Path, Join = '' } = run.software.settings;
  if (Join === '') return;
  const parameters = site.parameters(run.machine);
  await retryBootStep(site, run, LIMIT_MS, async () => {
    if ((await parameters.get(`${Path}/cluster`)) !== undefined) return 'done';
    const running = find(Join.split(' '));
    if (running === undefined) return 'again';
    await setUpCertificates(site, run, true);
    for (const { name, address } of running.ids ?? [])
      await parameters.create(`${Path}/ids/${name}`, address);
    await parameters.create(`${Path}/first`, run.machine.id);
    await parameters.create(`${Path}/cluster`, running.id);
    return 'done';
  });
};

/**
 * Simulates the SSM document that removes a member from an existing cluster which a group has joined. The member is an original
 * one, or a new one whose group is destroyed while original ones remain.
 */
export const simulateClusterLeaveCommand =
  (world: EnsembleRegistry): SimulatedSsmDocumentHandler =>
  (machine, { Leaving = '', Old = '' }) => {
    const old = Old.split(' ');
    const ensemble = old.includes(Leaving) ? world.homeOf(machine.id) : world.at(old);
    const member = ensemble?.members.find(({ address }) => address === Leaving);
    if (ensemble === undefined || member === undefined) return EMPTY_SUCCESS_RESULT;
    const rest = ensemble.members.filter((it) => it !== member && it.votes);
    const serving = rest.filter(({ instance }) => world.isServing(instance)).length;
    if (!ensembleHasLeader(ensemble) || serving < majorityOfVoters(rest.length))
      return failureResult(
        EXIT_QUORUM_REFUSED,
        `without ${Leaving} ${serving} of ${rest.length} voters would be healthy`,
      );
    world.remove(ensemble, member);
    return EMPTY_SUCCESS_RESULT;
  };
