import { expect, it } from 'vitest';
import { repeatedDivergenceNotices } from '../../../lib/app/api/relapse-notices.js';
import { intermittentDivergenceSince } from '../../../lib/core/state/relapse.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import { sampleGroup } from '../../contract/sample-group.js';

it.each([
  { pause: 30, at: 599, notices: 0 },
  { pause: 30, at: 600, notices: 1 },
  { pause: 30, at: 930, notices: 0 },
  { pause: 61, at: 600, notices: 0 },
])(
  'gives $notices notices after $at s of divergence with a pause of $pause s at 300 s',
  async ({ pause, at, notices }) => {
    const [ended, again] = [300_000, (300 + pause) * 1000];
    const paused = {
      divergentUntil: ended,
      relapsingSince: intermittentDivergenceSince({ divergentSince: 0 }, false, ended),
    };
    const group = sampleGroup();
    const status = {
      ...group.status,
      divergentSince: again,
      relapsingSince: intermittentDivergenceSince(paused, true, again),
    };
    const clock = virtualClock(at * 1000);
    expect(await repeatedDivergenceNotices({ clock }, [{ ...group, status, openOrders: 0 }])).toHaveLength(
      notices,
    );
  },
);
