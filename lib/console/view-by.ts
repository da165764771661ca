import type { AuthorView } from '../app/api-types.js';
import { actorDisplayName } from '../core/access/actor.js';
import type { AuthorInfo } from './protocol.js';

/** The author of a change, if the API reports one. */
export const toAuthorField = ({ By }: { readonly By?: AuthorView }): { readonly by?: AuthorInfo } => {
  if (By === undefined) return {};
  const { Kind, Name } = By;
  if (Kind !== 'caller') return { by: { kind: Kind, name: Name } };
  return { by: { kind: 'proved', name: actorDisplayName({ kind: Kind, name: Name }), arn: Name } };
};
