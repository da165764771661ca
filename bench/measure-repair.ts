import { DEFAULT_EC2_DELAYS } from '../lib/local/ec2/world.js';
import { AWS_TIMINGS } from '../test/support/aws-timings.js';
import { bestTimeText, type Figure, type Measured } from './figure.js';
import {
  holdfastGroup,
  modelledGroup,
  type RepairedGroup,
  readySeconds,
  type Setup,
} from './repaired-groups.js';

interface Failure extends Partial<Setup> {
  readonly size: number;
  readonly lost: number;
  readonly apartMinutes?: number;
}

const USUAL = { bootMinutes: 2, graceMinutes: 10 };
const AT_AWS = {
  bootMinutes: (DEFAULT_EC2_DELAYS.bootMs + AWS_TIMINGS.installMs) / 60_000,
  checksMs: AWS_TIMINGS.checksMs,
};
const FAILURES: readonly Failure[] = [
  { size: 1, lost: 1 },
  { size: 1, lost: 1, launchFirst: true },
  { size: 4, lost: 1 },
  { size: 4, lost: 1, launchFirst: true },
  { size: 4, lost: 1, bootMinutes: 15, graceMinutes: 20 },
  { size: 6, lost: 2, apartMinutes: 8 },
  { size: 40, lost: 5 },
  { size: 2, lost: 2, apartMinutes: 5 },
  { size: 4, lost: 2, apartMinutes: 8 },
  { size: 10, lost: 3, apartMinutes: 3 },
  { size: 20, lost: 20 },
  { size: 1, lost: 1, ...AT_AWS },
  { size: 4, lost: 1, ...AT_AWS },
  { size: 20, lost: 20, ...AT_AWS },
];
const LONGEST_SECONDS = 7_200;

/** The results of Holdfast, and of the model without a warmup and with one. The story begins after the first instances' grace. */
const compare = async <Result>(setup: Setup, story: (group: RepairedGroup) => Promise<Result>) => {
  const play = async (group: RepairedGroup) => {
    try {
      await group.advance(Math.max(setup.graceMinutes, setup.bootMinutes) * 60 + 5);
      return await story(group);
    } finally {
      await group.stop();
    }
  };
  const own = await play(await holdfastGroup(setup));
  const [eager, warm] = [
    await play(modelledGroup(setup, 0)),
    await play(modelledGroup(setup, setup.bootMinutes)),
  ];
  return (what: string, unit: string, pick: (result: Result) => number): Figure => ({
    what,
    value: pick(own),
    unit,
    detail: `the model of Auto Scaling: ${pick(eager)} ${unit}${pick(warm) === pick(eager) ? '' : `, or ${pick(warm)} with a warmup`}`,
  });
};

const secondsToService = async (group: RepairedGroup, size: number): Promise<number> => {
  for (let seconds = 1; seconds < LONGEST_SECONDS; seconds += 1) {
    await group.advance(1);
    if (group.serving() >= size) return seconds;
  }
  throw new Error(`${group.serving()} of ${size} serve after two hours`);
};

const measureFailure = async ({ lost, apartMinutes = 0, ...given }: Failure): Promise<Figure> => {
  const setup = { ...USUAL, ...given };
  const { size, bootMinutes, launchFirst, checksMs } = setup;
  const row = await compare(setup, async (group) => {
    if (group.serving() < size) throw new Error(`the group of ${size} was never in full service`);
    for (const [at, id] of group.live().slice(0, lost).entries()) {
      if (at > 0) await group.advance(apartMinutes * 60);
      group.dead.add(id);
    }
    return secondsToService(group, size);
  });
  const name = [
    `software dies on ${lost} of ${size}`,
    apartMinutes > 0 && `${apartMinutes} minutes apart`,
    checksMs ? "at AWS's timings" : given.bootMinutes && `boot of ${bootMinutes} minutes`,
    launchFirst && 'LaunchFirst',
  ];
  const bootSeconds = Math.max(bootMinutes * 60, (DEFAULT_EC2_DELAYS.bootMs + (checksMs ?? 0)) / 1000);
  // The default of `Repair.MaxUnhealthy` is a fifth.
  const atMost = lost > Math.ceil(size / 5) ? 2 * bootSeconds + 180 : bootSeconds + 90;
  const figure = row(`${name.filter(Boolean).join(', ')}: virtual time to full service`, 's', (it) => it);
  return {
    ...figure,
    detail: `${bestTimeText(readySeconds(setup))}; ${figure.detail}`,
    ...((size > 1 || launchFirst) && { limit: { atMost } }),
  };
};

const measureShortGrace = async (): Promise<Figure> => {
  const row = await compare({ size: 4, bootMinutes: 15, graceMinutes: 2 }, async (group) => {
    await group.advance(600);
    return group.serving();
  });
  return row(
    '4 new members, boot of 15 minutes, grace of 2: in service after 25 minutes',
    'instances',
    (it) => it,
  );
};

/** Every instance fails for a while, also a new one, as when their database is down. */
const measureSharedOutage = async (minutes: number): Promise<readonly Figure[]> => {
  const size = 6;
  const row = await compare({ ...USUAL, size }, async (group) => {
    const first = group.live();
    group.dead.add('all');
    await group.advance(minutes * 60);
    group.dead.clear();
    await group.advance(1_800);
    const live = group.live();
    return {
      launches: group.launches() - size,
      terminations: group.launches() - live.length,
      lost: first.filter((id) => !live.includes(id)).length,
    };
  });
  const name = `shared outage of ${minutes} minutes, ${size} members`;
  return [
    row(`${name}: launched`, 'instances', (it) => it.launches),
    row(`${name}: terminated`, 'instances', (it) => it.terminations),
    { ...row(`${name}: earlier members terminated`, 'instances', (it) => it.lost), limit: { atMost: 0 } },
  ];
};

/** The repair of instances that keep running while their software fails the load balancer's check. */
export const measureRepair = async (): Promise<Measured> => {
  const figures: Figure[] = [];
  for (const failure of FAILURES) figures.push(await measureFailure(failure));
  figures.push(await measureShortGrace());
  for (const minutes of [3, 90]) figures.push(...(await measureSharedOutage(minutes)));
  return {
    figures,
    notes: [
      "Where software dies, a boot takes 2 minutes and the grace is 10, or 20 for the slow boot. Times count from the load balancer's verdict on the last member, 5 s after a sweep. The limit is one boot that begins at once. The target is one boot plus 90 s, or two boots plus 3 minutes beyond the breaker's limit. A group of one gets no stand-in by default, and then has no target. A shared outage is counted until 30 minutes after its end.",
      "At [AWS's timings](../docs/reference/figures.md#awss-timings), the software is ready two minutes before the status checks pass. Holdfast waits for those, and the model does not. So a boot counts as 188 s in these targets; with the software's 68 s, both would be missed.",
      'Auto Scaling is a model, written from its User Guide and not compared with the service. It has the same grace, and replaces a tenth of the group at a time. The guide gives no period for its checks, so the model assumes a minute. It starts the next batch at its next check, or after a warmup of one boot. The service may replace fewer instances when all targets fail; the model does not.',
    ],
  };
};
