import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Wanted } from './story.js';

const ONE_IN = 50;
const REST = 37;

const OF = { plane: 'one', group: 'quiet' } as const;

/** A separate group in which EC2 has no verdict on two or three members for long. A user names them at once. */
export const silentIn = (seed: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 4001 + 29));
  const wanted: Wanted = { kind: luck.one(['pets', 'pets', 'cattle']), size: 5, version: 0 };
  // In one story of four, the group's first checks may still be valid. In the others, a pass checks again before it removes a member.
  const at = (luck.from(200, 300) + (seed % (4 * ONE_IN) === REST ? 0 : 200)) * 1000;
  const members = [0, 0.2, 0.4].slice(0, luck.one([2, 2, 3])).map((share) => ({ ...OF, luck: share }));
  // The last member is named first, so that the others keep their position in the list.
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...members.map((member): Step => ({ at, do: 'silence', ...member })),
    ...members
      .toReversed()
      .map((member, index): Step => ({ at: at + 1_000 + index, do: 'replace', ...member })),
    { at: at + 1_020_000, do: 'thaw', ...OF },
  ];
};
