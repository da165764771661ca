import { plural } from '../../../core/text/plural.js';
import type { ActionResponse } from '../../protocol.js';
import { postAction, showActionOutcome } from './act.js';
import { openConfirmation } from './dialogs.js';
import { showProgressUntilSettled } from './notes.js';
import { confirmPlannedAction } from './planned.js';

const POLL_MS = 2_000;
const MAX_POLLS = 30;

const done = (message: string): ActionResponse => ({ ok: true, result: { kind: 'done', message } });

/**
 * Requests snapshots of a group's pets, and waits until they have started for each pet. The control plane takes them
 * asynchronously, and EC2 may still refuse.
 */
const takeSnapshot = async (group: string): Promise<ActionResponse> => {
  const ordered = await postAction({ kind: 'snapshot', group });
  if (!ordered.ok || ordered.result.kind !== 'set') return ordered;
  const { set, pets } = ordered.result;
  for (let polls = 0; polls < MAX_POLLS; polls += 1) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    const progress = await postAction({ kind: 'set-progress', group, set });
    if (!progress.ok) return progress;
    if (progress.result.kind === 'set' && progress.result.pets >= pets)
      return done(
        `the snapshot of ${plural(pets, 'pet')} has begun, and can be restored once it is completed`,
      );
  }
  const message = `the snapshot ${set} is ordered, but has not begun for every pet; the list shows it when it has`;
  return { ok: false, error: { code: 'Unanswered', message, issues: [] } };
};

export const confirmSnapshot = (group: string): void =>
  openConfirmation({
    title: `Take a snapshot of ${group}?`,
    lines: ["Takes a snapshot of each pet's disks, which stays, and is billed, until you delete it."],
    verb: 'Take snapshot',
    run: async () => showActionOutcome(await showProgressUntilSettled(takeSnapshot(group))),
  });

export const confirmRestore = (
  group: string,
  pet: string,
  sources: { readonly from: readonly string[]; readonly only?: boolean },
): Promise<void> =>
  confirmPlannedAction(
    { kind: 'restore', group, ...sources },
    { title: `Restore ${pet} of ${group}?`, lines: [], verb: 'Restore' },
  );
