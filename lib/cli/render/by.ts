import type { AuthorView } from '../../app/api-types.js';
import { actorDisplayName } from '../../core/access/actor.js';

/** The author of a request. An ARN is shortened to its name. */
export const authorText = ({ Kind, Name }: AuthorView): string =>
  `${actorDisplayName({ kind: Kind, name: Name })}${Kind === 'stated' ? ' (unverified)' : ''}`;
