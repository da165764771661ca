import { instanceId } from '../../../lib/core/base/ids.js';
import type { SetAsideEntry, SetAsideKind } from '../../../lib/core/member/set-aside.js';

/** What users set aside for so many milliseconds. */
export const asideFor = (
  as: SetAsideKind,
  at: number,
  milliseconds: number,
  ...ids: readonly string[]
): { readonly aside: readonly SetAsideEntry[] } => ({
  aside: ids.map((id) => ({
    instance: instanceId(id),
    as,
    reason: 'a story',
    at,
    until: at + milliseconds,
  })),
});
