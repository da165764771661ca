import {
  addedDocumentValues,
  clusterCommandNameOf,
  documentValues,
} from '../../../core/access/document-keys.js';
import type { Revision } from '../../../core/spec/group-spec.js';

/**
 * Returns a note that a rollout does not run the user's `Leave` command for members that keep their volumes, because they must stay
 * in the cluster's member list. It runs `Stop` instead, if that is set.
 */
const commandOfRollout = (revision: Revision): string | undefined => {
  const commands = documentValues(revision).map(clusterCommandNameOf);
  if (!commands.includes('Leave') || (revision.volumes ?? []).length === 0) return undefined;
  return commands.includes('Stop')
    ? 'members keep their volumes, so a rollout runs Stop instead of Leave'
    : 'members keep their volumes and Stop is not set, so a rollout runs neither Leave nor Stop: set Stop if a member must hand over or refuse first';
};

/** Warns of new or changed commands that a quorum depends on, and of a change in which of them a rollout runs. */
export const clusterCommandWarnings = (
  before: Revision | undefined,
  revision: Revision,
): readonly string[] => {
  const names = addedDocumentValues(before, revision).flatMap((value) => clusterCommandNameOf(value) ?? []);
  const inRollout = commandOfRollout(revision);
  const reach =
    before === undefined ? '' : '; a changed command reaches all members at once, without a canary';
  const depends = `the cluster's quorum and data depend on your commands (${names.sort().join(', ')})${reach}. Check the member list with holdfast flavor healthy ${revision.spec.id}`;
  const isNews =
    names.includes('Leave') || names.includes('Stop') || inRollout !== (before && commandOfRollout(before));
  return [...(names.length > 0 ? [depends] : []), ...(inRollout !== undefined && isNews ? [inRollout] : [])];
};
