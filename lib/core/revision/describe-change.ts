import { actorDisplayName } from '../access/actor.js';
import type { CommittedRevision } from '../group/group-record.js';
import { sanitizedLine } from '../text/plain-text.js';
import { revisionOriginOf } from './origin.js';

/** Names a revision with its author and time, such as `the scale by alice at 2026-01-01T09:00:00Z (revision 4)`. */
export const describeRevisionChange = (entry: CommittedRevision): string => {
  const { by, at, number } = entry;
  const name = by === undefined ? '' : sanitizedLine(actorDisplayName(by));
  const who = { upload: ` of ${name}`, caller: ` by ${name}`, stated: ` by ${name} (unverified)`, none: '' };
  return `the ${kindOf(entry)}${who[by?.kind ?? 'none']} at ${new Date(at).toISOString().slice(0, 19)}Z (revision ${number})`;
};

const kindOf = (entry: CommittedRevision): string => {
  const origin = revisionOriginOf(entry);
  if (entry.edited) return 'edit';
  if (origin === 'rollback' && (entry.by ?? entry.restores) === undefined) return 'automatic rollback';
  return origin === 'api' || origin === 'other' ? 'commit' : origin;
};
