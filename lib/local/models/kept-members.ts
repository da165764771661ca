import { setUpCertificates } from './certificates.js';
import { volumeContainingFolder } from './disks.js';
import { type EnsembleRegistry, ensembleHasLeader, type SimulatedEnsemble } from './ensembles.js';
import { majorityOfVoters } from './leadership.js';
import {
  type BootScriptRun,
  EMPTY_SUCCESS_RESULT,
  EXIT_QUORUM_REFUSED,
  failureResult,
  retryBootStep,
  type SimulatedSsmDocumentHandler,
} from './machine.js';
import type { NodeParameterStore } from './node-parameters.js';

interface Return {
  /** The software's data folder. */
  readonly folder: string;
  readonly startMs: number;
  readonly limitMs: number;
  /** Writes the cluster's other SSM parameters again before its ID is written, because destroying a group deletes them. */
  tellAgain?(ensemble: SimulatedEnsemble): Promise<void>;
}

/**
 * Lets a machine with its predecessor's disk continue as the same member, unless that member was removed or the ensemble is a
 * different one. This does nothing if the data is not on a persistent volume.
 */
export const rejoinWithInheritedDisk = async (
  world: EnsembleRegistry,
  run: BootScriptRun,
  { folder, startMs, limitMs, tellAgain }: Return,
): Promise<void> => {
  const { site } = world;
  const { machine, software } = run;
  const { Path: path = '' } = software.settings;
  const volume = volumeContainingFolder(machine.disks, folder);
  if (volume === undefined) return;
  await retryBootStep(site, run, limitMs, async () => {
    await site.clock.sleep(startMs);
    world.inherit(machine.id, volume);
    const disk = world.diskOf(machine.id);
    if (disk === undefined) return 'done';
    const parameters = site.parameters(machine);
    const founded = await parameters.get(`${path}/cluster`);
    world.setUp(machine.id, { ...disk, ...(await setUpCertificates(site, run, founded === undefined)) });
    const home = world.homeOf(machine.id);
    const isListed = home?.members.some(({ name }) => name === disk.name);
    if (home !== undefined && founded === undefined && isListed) {
      await tellAgain?.(home);
      await parameters.create(`${path}/cluster`, disk.ensemble);
    } else if (disk.ensemble !== founded || !isListed) world.clear(machine.id);
    return 'done';
  });
};

/** Models the document that stops a member, which stays in the member list. */
export const simulateMemberStopCommand =
  (world: EnsembleRegistry): SimulatedSsmDocumentHandler =>
  (machine, { Least = '1' }) => {
    const ensemble = world.homeOf(machine.id);
    const disk = world.diskOf(machine.id);
    if (ensemble === undefined || disk === undefined || disk.stopped) return EMPTY_SUCCESS_RESULT;
    const voters = ensemble.members.filter(({ votes }) => votes);
    if (Least !== '0' && voters.some(({ instance }) => instance === machine.id)) {
      const serving = voters.filter(
        (it) => it.instance !== machine.id && world.isServing(it.instance),
      ).length;
      const least = Math.max(majorityOfVoters(voters.length), Number(Least));
      if (serving < least || !ensembleHasLeader(ensemble)) {
        const why = `without it ${serving} of ${voters.length} voters would be healthy, fewer than ${least}`;
        return failureResult(EXIT_QUORUM_REFUSED, why);
      }
    }
    world.stop(machine.id);
    return EMPTY_SUCCESS_RESULT;
  };

/** Models the document that stops a member which a recovery has left out. */
export const simulateFenceCommand =
  (world: EnsembleRegistry): SimulatedSsmDocumentHandler =>
  ({ id }, { Recovered }) => {
    if ((world.diskOf(id)?.ensemble ?? Recovered) === Recovered) return EMPTY_SUCCESS_RESULT;
    world.stop(id);
    return FENCED_RESULT;
  };

export const FENCED_RESULT = { ...EMPTY_SUCCESS_RESULT, stdout: 'stopped\n' };

/** Publishes a recovered cluster's ID. @returns the script's failure if Parameter Store refuses that. */
export const publishClusterId = (parameters: NodeParameterStore, path: string, id: string) =>
  parameters.put(`${path}/cluster`, id, 'String').then(
    () => undefined,
    ({ name }: Error) => failureResult(1, `cannot write ${path}/cluster: ${name}`),
  );
