import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeVolumesCommand, RebootInstancesCommand } from '@aws-sdk/client-ec2';
import { NodesRefusedError } from '../../lib/core/base/errors.js';
import { VOLUME_TAG } from '../../lib/core/member/tags.js';
import { askDeadMachine, DEAD_MACHINE_BELIEFS } from './dead-machine.js';
import { unlessDenied } from './denial.js';
import { LEDGER_MOUNT, ledgerDocument } from './documents.js';
import { interfacesOf } from './interfaces.js';
import type { Belief } from './judge.js';
import {
  commit,
  destroy,
  keepHistory,
  type Life,
  loseOne,
  membersOf,
  step,
  untilDestroyed,
  whole,
} from './life.js';
import { secondsOf } from './look-back.js';
import { documentOf, LEDGER as GROUP } from './names.js';
import { type Expected, inspectScript, KEPT, type Sight, sightOf, verdictOn } from './pet-file.js';
import { ask, askByDocument, onlineNode } from './questions.js';
import { runScript } from './run-script.js';
import { outputOf } from './stacks.js';

const ATTACHED = 'attached';
const RESTORED = "from the snapshot, with the customer's key";
const LARGER_GIB = 2;
const POLL_MS = 10_000;
/** The longest wait for a reboot, for EC2's change of the volume, or for the file system to follow. */
const LONGEST_MS = 600_000;

/**
 * A file on a pet's volume goes through a replacement, a reboot and a larger `VolumeSize`. Then its kernel dies, and the group is
 * destroyed. With `full`, the volume has a customer managed key, and is also restored from a snapshot.
 */
export async function playPet(
  life: Life,
  networkInterface: string,
  { full }: { readonly full: boolean },
): Promise<void> {
  const key = full ? await outputOf(life.clients.cloudformation, life.stack, 'PetKeyArn') : undefined;
  const declare = (sizeGib: number) =>
    commit(life, GROUP, ledgerDocument(life, networkInterface, sizeGib, key));
  await unlessDenied(life.trail, `group ${GROUP}`, () => followFile(life, declare, { restores: full }));
  if (!(await life.plane.call('Group.List', {})).Groups.some(({ ID }) => ID === GROUP)) return;
  await keepHistory(life, GROUP);
  await destroy(life, GROUP);
  await untilDestroyed(life, GROUP);
}

async function followFile(
  life: Life,
  declare: (sizeGib: number) => Promise<void>,
  { restores }: { readonly restores: boolean },
): Promise<void> {
  const text = randomUUID();
  let last: Sight | undefined;
  /** Inspects the pet until it is as expected. A node that has never printed a result is not waited for. */
  const check = (name: string, expected: Omit<Expected, 'text'>) =>
    askByDocument(life, name, async () => {
      const verdict = async () => {
        const sight = await inspect(life);
        last = sight ?? last;
        return verdictOn(sight, { text, ...expected });
      };
      return last !== undefined ? until(life, verdict, KEPT) : verdict();
    });
  try {
    await step(life, 'volume', 'a pet with an encrypted volume is committed on an existing interface', () =>
      declare(1),
    );
  } finally {
    // Also after a failure, so that the report tells a refused launch from a failed boot.
    if (!life.signal.aborted)
      await ask(life, 'petInterface', async () => {
        const [own] = await interfacesOf(life.clients, life.stack, GROUP);
        return own?.isFree === false ? ATTACHED : 'not attached';
      });
  }
  await askByDocument(life, 'fileWritten', async () => {
    last = await inspect(life, text);
    return verdictOn(last, { text });
  });
  await step(life, 'volume loss', 'it is terminated, and its successor gets the volume', () =>
    loseOne(life, GROUP),
  );
  await check('fileAfterLoss', {});
  const [instance = ''] = await membersOf(life.plane, GROUP);
  await step(life, 'volume reboot', 'the pet is rebooted', async () => {
    await life.clients.ec2.send(new RebootInstancesCommand({ InstanceIds: [instance] }));
    await check('fileAfterReboot', { instance, notBoot: last?.boot });
    await whole(life, GROUP);
  });
  await step(life, 'volume growth', `its volume is enlarged to ${LARGER_GIB} GiB`, async () => {
    await declare(LARGER_GIB);
    await ask(life, 'sizeAfterGrowth', () =>
      until(life, async () => (await volumeOf(life))?.Size, LARGER_GIB),
    );
    await check('fileAfterGrowth', { instance, aboveGib: 1 });
  });
  if (restores)
    await unlessDenied(life.trail, 'the restore of a pet', async () => {
      await restoreEarlierFile(life);
      await check('fileAfterRestore', {});
    });
  await askDeadMachine(life, GROUP);
}

/** Takes a set, overwrites the file, and restores the set. */
async function restoreEarlierFile(life: Life): Promise<void> {
  const { clients, plane } = life;
  await step(life, 'snapshot', 'a snapshot of it is taken', () =>
    plane.holdfast('volume', 'snapshot', GROUP),
  );
  const { Sets } = await plane.call('Volume.Snapshots', { ID: GROUP });
  const snapshot = Sets.find(({ Reason }) => Reason === 'manual')?.Snapshots[0]?.ID ?? '';
  await askByDocument(life, 'fileOverwritten', async () => {
    const text = randomUUID();
    return verdictOn(await inspect(life, text), { text });
  });
  await step(life, 'restore', 'its file is overwritten, and the snapshot is restored', () =>
    plane.holdfast('volume', 'restore', GROUP, snapshot, '--yes'),
  );
  await ask(life, 'restoredVolume', async () => {
    const { SnapshotId, KmsKeyId } = (await volumeOf(life)) ?? {};
    if (SnapshotId !== snapshot) return `from ${SnapshotId || 'no snapshot'}`;
    return KmsKeyId === (await outputOf(clients.cloudformation, life.stack, 'PetKeyArn'))
      ? RESTORED
      : `with the key ${KmsKeyId}`;
  });
}

/** Asks until the answer is `wanted` or the time is up. @returns the last answer. */
async function until<Answer>({ signal }: Life, answer: () => Promise<Answer>, wanted: Answer) {
  for (const end = Date.now() + LONGEST_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    const given = await answer();
    if (given === wanted || Date.now() > end) return given;
  }
}

/** What the pet sees on its volume, after writing `text` if that is given; `undefined` if it does not answer, as during a reboot. */
async function inspect(life: Life, text?: string): Promise<Sight | undefined> {
  const { clients, plane, stack, signal } = life;
  const node = await onlineNode(clients.ssm, await membersOf(plane, GROUP));
  if (node === undefined) return undefined;
  try {
    const script = inspectScript(LEDGER_MOUNT, text);
    const wait = (ms: number) => sleep(ms, undefined, { signal });
    const { answer } = await runScript(clients.ssm, documentOf(stack), node, script, wait);
    return answer.kind === 'done' ? sightOf(node, answer.output.stdout) : undefined;
  } catch (error) {
    if (error instanceof NodesRefusedError && !error.denied) return undefined;
    throw error;
  }
}

/** The volume that is attached to the pet. */
async function volumeOf({ clients, plane }: Life) {
  const Filters = [
    { Name: 'attachment.instance-id', Values: [...(await membersOf(plane, GROUP))] },
    { Name: 'tag-key', Values: [VOLUME_TAG] },
  ];
  return (await clients.ec2.send(new DescribeVolumesCommand({ Filters }))).Volumes?.[0];
}

const ON_NODE = 'a command on the pet that reads the file, the boot ID and the size of the file system';

/** The beliefs that only a command on the pet can confirm. */
export const FILE_BELIEFS: readonly Belief[] = [
  {
    name: 'file on a new volume',
    says: 'the boot script finds the volume among the devices, and mounts it',
    source: 'EC2 User Guide, "Amazon EBS and NVMe": the serial number is the ID of the volume',
    observed: 'a command on the pet that writes a random text to a file, and reads it',
    expected: { is: KEPT },
    seen: ({ answers }) => answers.fileWritten,
  },
  {
    name: 'file after a replacement',
    says: 'the successor of a terminated pet has the file',
    source: 'EC2 User Guide, "Terminate your instance": a volume that was attached later is kept',
    observed: ON_NODE,
    expected: { is: KEPT },
    seen: ({ answers }) => answers.fileAfterLoss,
  },
  {
    name: 'file after a reboot',
    says: 'a rebooted pet mounts its volume again, and is not replaced',
    source: 'our own line in /etc/fstab',
    observed: `after RebootInstances, ${ON_NODE}`,
    expected: { is: KEPT },
    seen: ({ answers }) => answers.fileAfterReboot,
  },
  {
    name: 'file after growth',
    says: 'the file system follows a larger volume within ten minutes, on the same instance and with the file',
    source: 'our own timer, which runs resize2fs each minute',
    observed: ON_NODE,
    expected: { is: KEPT },
    seen: ({ answers }) => answers.fileAfterGrowth,
  },
];

export const PET_BELIEFS: readonly Belief[] = [
  {
    name: 'launch on an existing interface',
    says: "EC2 authorizes a launch on an existing interface under that interface's ARN alone",
    source: 'an assumption, on which every StatefulGroup depends',
    observed: "DescribeNetworkInterfaces after the pet's commit",
    expected: { is: ATTACHED },
    seen: ({ answers }) => answers.petInterface,
  },
  {
    name: 'encrypted volume',
    says: 'a pet on Debian 13 formats a new encrypted volume, installs the SSM agent, and is healthy within ten minutes',
    source:
      'EBS User Guide, "Data security": blocks that were never written hold zeros or pseudorandom bytes',
    observed: 'from `group commit` until `group wait` ends',
    expected: { atMost: 600, unit: 's' },
    seen: (trail) => secondsOf(trail, 'volume'),
  },
  {
    name: 'volume follows its pet',
    says: 'the successor of a terminated pet mounts its volume, and is healthy within ten minutes',
    source: 'an estimate: EC2 detaches the volume once the instance has terminated',
    observed: 'from TerminateInstances until `group wait` ends',
    expected: { atMost: 600, unit: 's' },
    seen: (trail) => secondsOf(trail, 'volume loss'),
  },
  {
    name: 'larger volume',
    says: 'EC2 enlarges an attached volume within ten minutes of a commit',
    source: 'EC2 API Reference, ModifyVolume',
    observed: 'the size in GiB that DescribeVolumes reports',
    expected: { is: LARGER_GIB },
    seen: ({ answers }) => answers.sizeAfterGrowth,
  },
  ...FILE_BELIEFS,
  ...DEAD_MACHINE_BELIEFS,
];

/** What only `--full` sees of the pet. */
export const RESTORE_BELIEFS: readonly Belief[] = [
  {
    name: 'snapshot of a pet',
    says: 'the control plane may take a set of a volume with a customer managed key, which completes within ten minutes',
    source: 'Service Authorization Reference, CreateSnapshots; the time is an estimate for 2 GiB',
    observed: 'from `volume snapshot` until it ends',
    expected: { atMost: 600, unit: 's' },
    seen: (trail) => secondsOf(trail, 'snapshot'),
  },
  {
    name: 'restore of a pet',
    says: 'a restored pet is healthy within fifteen minutes',
    source: 'an estimate: the creation of a volume, and a replacement',
    observed: 'from `volume restore` until it ends',
    expected: { atMost: 900, unit: 's' },
    seen: (trail) => secondsOf(trail, 'restore'),
  },
  {
    name: 'restored volume',
    says: 'the pet then has a volume from the snapshot, with the same key',
    source: "EC2 API Reference, CreateSnapshot: a snapshot has its volume's encryption",
    observed: 'DescribeVolumes',
    expected: { is: RESTORED },
    seen: ({ answers }) => answers.restoredVolume,
  },
  {
    name: 'file after a restore',
    says: 'the file that was overwritten after the snapshot has its earlier text',
    source: 'EC2 API Reference, CreateSnapshots: a snapshot has the data that was written before it',
    observed: ON_NODE,
    expected: { is: KEPT },
    // The earlier text proves nothing if the file was never overwritten.
    seen: ({ answers }) =>
      answers.fileOverwritten === KEPT ? answers.fileAfterRestore : answers.fileOverwritten,
  },
];
