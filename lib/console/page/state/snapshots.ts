import { plural } from '../../../core/text/plural.js';
import type { ActionResponse, ActionResult } from '../../protocol.js';
import { postAction, showActionOutcome } from './act.js';
import { openConfirmation } from './dialogs.js';
import { showProgressUntilSettled } from './notes.js';
import { confirmPlannedAction } from './planned.js';

const POLL_MS = 2_000;
const MAX_POLLS = 30;

const done = (message: string): ActionResponse => ({ ok: true, result: { kind: 'done', message } });

const unfinished = (message: string): ActionResponse => ({
  ok: false,
  error: { code: 'Unanswered', message, issues: [] },
});

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, POLL_MS));

/**
 * Requests snapshots of a group's pets, and waits until they have started for each pet. The control plane takes them
 * asynchronously, and EC2 may still refuse.
 */
const takeSnapshot = async (group: string): Promise<ActionResponse> => {
  const ordered = await postAction({ kind: 'snapshot', group });
  if (!ordered.ok || ordered.result.kind !== 'set') return ordered;
  const { set, pets } = ordered.result;
  for (let polls = 0; polls < MAX_POLLS; polls += 1) {
    await pause();
    const progress = await postAction({ kind: 'set-progress', group, set });
    if (!progress.ok) return progress;
    if (progress.result.kind === 'set' && progress.result.pets >= pets)
      return done(`the snapshot of ${plural(pets, 'pet')} has begun`);
  }
  return unfinished(
    `the snapshot ${set} is ordered, but has not begun for every pet; the list shows it when it has`,
  );
};

export const confirmSnapshot = (group: string): void =>
  openConfirmation({
    title: `Take a snapshot of ${group}?`,
    lines: ["Takes a snapshot of each pet's disks, which stays, and is billed, until you delete it."],
    verb: 'Take snapshot',
    run: async () => showActionOutcome(await showProgressUntilSettled(takeSnapshot(group))),
  });

/** A restore is followed for 30 minutes, as in the CLI. */
const MAX_RESTORE_POLLS = 900;

/** Waits until this request for a restore has ended, or until a freeze holds it. */
const awaitRestore = async (group: string, begun: ActionResult): Promise<ActionResponse> => {
  if (begun.kind !== 'restoring') return { ok: true, result: begun };
  const { pet, request, edit } = begun;
  for (let polls = 0; polls < MAX_RESTORE_POLLS; polls += 1) {
    const progress = await postAction({ kind: 'restore-progress', group, pet, request });
    if (!progress.ok) return progress;
    const { result } = progress;
    if (result.kind === 'done')
      return edit === undefined
        ? progress
        : done(`${result.message}, but no instance until you commit this edit: ${edit}`);
    if (result.kind === 'restoring' && result.isFrozen)
      return done(`nothing is restored yet: the restore of ${pet} begins when you thaw the group`);
    await pause();
  }
  return unfinished(`the restore of ${pet} has not ended; the page of ${group} shows what it waits for`);
};

const followRestore = (group: string, pet: string) => async (begun: ActionResult) =>
  showActionOutcome(
    await showProgressUntilSettled(awaitRestore(group, begun), `Restoring ${pet} of ${group}…`),
  );

export const confirmRestore = (
  group: string,
  pet: string,
  sources: { readonly from: readonly string[]; readonly only?: boolean },
  title = `Restore ${pet} of ${group}?`,
): Promise<void> =>
  confirmPlannedAction(
    { kind: 'restore', group, ...sources },
    { title, lines: [], verb: 'Restore' },
    followRestore(group, pet),
  );

/** `volume` is one that the pet has now. */
export const confirmRestoreCancel = (group: string, pet: string, volume: string): Promise<void> =>
  confirmPlannedAction(
    { kind: 'restore', group, from: [volume], cancels: true },
    { title: `Cancel the restore of ${pet}?`, lines: [], verb: 'Keep the present data' },
  );
