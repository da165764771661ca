import { instanceId } from '../../../lib/core/base/ids.js';
import type { AsideAs, SetAside } from '../../../lib/core/member/set-aside.js';

/** What users set aside for so many milliseconds. */
export const asideFor = (
  as: AsideAs,
  at: number,
  milliseconds: number,
  ...ids: readonly string[]
): { readonly aside: readonly SetAside[] } => ({
  aside: ids.map((id) => ({
    instance: instanceId(id),
    as,
    reason: 'a story',
    at,
    until: at + milliseconds,
  })),
});
