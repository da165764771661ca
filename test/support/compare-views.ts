import { expect } from 'vitest';
import type { GroupSummaryView, GroupView } from '../../lib/app/api-types.js';
import { groupStatusBadge } from '../../lib/console/page/format/group-status.js';
import { toGroupDetail } from '../../lib/console/view-group.js';
import { toGroupSummary } from '../../lib/console/view-state.js';
import { type Ran, run } from '../cli/world.js';
import type { World } from './world.js';

const STEP_SECONDS = 3;
const MOST_STEPS = 150;
const COUNTED = ['healthy', 'booting', 'waiting', 'unhealthy', 'unknown', 'absent', 'leaving'];

/** What the API answers at one time. The commands run against this, so that all of them show the same moment. */
const snapshotOf = async (world: World, ID: string) => ({
  list: await world.api('Group.List', {}),
  view: await world.api('Group.DescribeGroup', { ID }),
  history: await world.api('Group.History', { ID }),
  evacuations: await world.api('Group.Evacuations', {}),
});
type Snapshot = Awaited<ReturnType<typeof snapshotOf>>;

const cliOn = ({ list, view, history, evacuations }: Snapshot, line: string): Promise<Ran> =>
  run(line, {
    answers: {
      'Group.List': () => list,
      'Group.DescribeGroup': () => view,
      'Group.History': () => history,
      'Group.Evacuations': () => evacuations,
    },
  });

/** What one view shows, read from its output as a user would read it. */
interface Shown {
  readonly state: string | undefined;
  readonly instances: number;
  readonly healthy: number;
  readonly upToDate: number;
}

const countsIn = (text: string) => {
  const [, instances, healthy, upToDate] =
    /(\d+) instances? \((\d+) (?:healthy|unchecked)[^)]*\), (\d+) up to date/.exec(text) ?? [];
  return { instances: Number(instances), healthy: Number(healthy), upToDate: Number(upToDate) };
};
const nameIn = (cell = '') => cell.split(/, | \(blocked\)|: /)[0];

const lsShows = (out: string, id: string): Shown => {
  const row = out.split('\n').find((line) => line.startsWith(`${id} `)) ?? '';
  const [, , instances, healthy, upToDate, state] = row.split(/ {2,}/);
  return {
    state: nameIn(state),
    instances: Number(instances),
    healthy: Number(healthy),
    upToDate: Number(upToDate),
  };
};

const metricsShow = (out: string, id: string): Shown => {
  const sample = (name: string) =>
    new RegExp(`^holdfast_group_${name}\\{stack="local",group="${id}"(.*)\\} (\\d+)$`, 'm').exec(out);
  return {
    state: /state="([^"]*)"/.exec(sample('state')?.[1] ?? '')?.[1],
    instances: Number(sample('instances')?.[2]),
    healthy: Number(sample('healthy_instances')?.[2]),
    upToDate: Number(sample('up_to_date_instances')?.[2]),
  };
};

const consoleShows = (summary: ReturnType<typeof toGroupSummary>): Shown => {
  const { instances, healthy, upToDate } = summary;
  return { state: groupStatusBadge(summary).word, instances, healthy, upToDate };
};

/** Compares the views with each other. @returns the `HEALTH` column of `describe`. */
async function compareViews(
  snapshot: Snapshot,
  line: GroupSummaryView,
  view: GroupView,
): Promise<readonly string[]> {
  const { ID } = view;
  const text = async (command: string) => {
    const { out, err } = await cliOn(snapshot, command);
    return out + err;
  };
  const described = await text(`group describe ${ID}`);
  const shown: Shown = { state: nameIn(/^Group \S+: (.*)/.exec(described)?.[1]), ...countsIn(described) };
  const detail = toGroupDetail(view, snapshot.history.Revisions);
  expect({
    ls: lsShows(await text('group ls'), ID),
    metrics: metricsShow(await text('metrics --once'), ID),
    fleetPage: consoleShows(toGroupSummary(line)),
    groupPage: consoleShows(detail),
  }).toEqual({ ls: shown, metrics: shown, fleetPage: shown, groupPage: shown });
  // A hook's wait begins outside a plan, so the list learns of it with the next pass.
  const keysOf = ({ State, Counts }: GroupSummaryView | GroupView) => ({
    State,
    ...Counts,
    Booting: (Counts?.Booting ?? 0) + (Counts?.Waiting ?? 0),
    Waiting: 0,
  });
  expect(keysOf(line)).toEqual(keysOf(view));
  for (const word of ['booting', 'waiting']) {
    const numbers = [...described.matchAll(new RegExp(`(\\d+) ${word}[ ,)]`, 'g'))].map(([, count]) => count);
    expect(new Set(numbers).size, described).toBeLessThanOrEqual(1);
    if (numbers.length > 0) expect(described.split('\n')[1], described).toContain(`${numbers[0]} ${word}`);
  }

  const waited = await text(`group wait ${ID} --timeout 0s`);
  // A failure ends the wait, which then names its cause.
  const hasFailed = view.State?.Problems.some(
    ({ Name }) => Name === 'rollout failed' || Name === 'rolled back',
  );
  expect(waited).toContain(hasFailed ? view.Rollout?.Failure?.Cause : shown.state);
  if (waited.includes(' declared, ')) expect(countsIn(waited)).toEqual(countsIn(described));

  const isBlocked = described.split('\n')[0]?.includes('(blocked)');
  const status = await cliOn(snapshot, 'status');
  // The state names the worst problem, which `status` may show as the result of another.
  const entry = new RegExp(`^${ID}: ${shown.state} \\(blocked\\)|as a result: ${shown.state}`, 'm');
  expect(entry.test(status.out), status.out).toBe(isBlocked);
  if (isBlocked) expect(status.exitCode).toBe(6);

  const rows = [
    ...described.matchAll(/^(i-\w+) .*?(?:pending|running|stopping|stopped|shutting-down|missing) +(\w+)/gm),
  ];
  // The column has `unchecked` in place of `healthy` if nothing checks the group's software.
  const passing = view.State.Unchecked ? 'unchecked' : 'healthy';
  const statusOf = (word = '') => (word === passing ? 'healthy' : word);
  if (view.State.Unchecked) expect(rows.map(([, , word]) => word)).not.toContain('healthy');
  const column = rows.map(([, , word]) => statusOf(word));
  expect(column.filter((word) => COUNTED.includes(word))).toHaveLength(shown.instances);
  expect(column.filter((word) => word === 'healthy')).toHaveLength(shown.healthy);
  const squares = detail.cells.flatMap(({ instance, bucket }) =>
    instance === undefined
      ? []
      : [`${instance} ${['outdated', 'surplus'].includes(bucket) ? 'healthy' : bucket}`],
  );
  const isDrawn = (text: string) => !text.endsWith(' terminating');
  expect(squares.filter(isDrawn).sort()).toEqual(
    rows
      .map(([, id, word]) => `${id} ${statusOf(word)}`)
      .filter(isDrawn)
      .sort(),
  );
  expect(
    detail.cells.filter(({ instance, bucket }) => instance === undefined && bucket === 'booting'),
  ).toEqual([]);
  return column;
}

/**
 * Moves time in small steps, and at each step compares every view of a group with the others and with the cloud. A step in which the
 * cloud changed or a pass was at work is skipped, since a view then lags by design; most steps must be compared.
 */
export function comparingViews(world: World, id: string) {
  const names = new Set<string>();
  const blockedBy = new Set<string>();
  const statuses = new Set<string>();
  const evacuations = new Set<string>();

  const truth = () =>
    world.cloud.ec2
      .instances()
      .filter(({ tags, state }) => tags['infrakit.group'] === id && state !== 'terminated');
  const fingerprint = async () => {
    const { fence, wake, seen, lease } = await world.record(id);
    return { fence, isIdle: wake === seen && lease === undefined };
  };
  const cloudText = () =>
    truth()
      .map((it) => `${it.id} ${it.state} ${it.zone}`)
      .sort();

  const step = async () => {
    const before = cloudText();
    await world.advance(STEP_SECONDS);
    const pass = await fingerprint();
    const snapshot = await snapshotOf(world, id);
    const { view } = snapshot;
    const isQuiet =
      pass.isIdle && pass.fence === (await fingerprint()).fence && `${before}` === `${cloudText()}`;
    const line = snapshot.list.Groups.find(({ ID }) => ID === id);
    if (!isQuiet || line === undefined) return undefined;
    for (const word of await compareViews(snapshot, line, view)) statuses.add(word);
    // No pass is spent on a new member that begins to run, or on the end of one that is shutting down. Neither changes a count.
    const live = (texts: readonly string[]) =>
      texts
        .filter((text) => !text.includes(' shutting-down '))
        .map((text) => text.replace(' pending ', ' running '));
    const listed = view.Instances.map((it) => `${it.ID} ${it.State} ${it.Zone}`);
    expect(live(listed).sort()).toEqual(live(cloudText()));

    const evacuate = (await cliOn(snapshot, 'evacuate')).out;
    for (const { Zone } of snapshot.evacuations.Evacuations) {
      const left = truth().filter(({ zone }) => zone === Zone).length;
      expect(evacuate.trimEnd().split('\n').at(-1)).toMatch(
        left === 0 ? /^ {2}done/ : `  ${left} still in the zone`,
      );
      evacuations.add(evacuate);
    }
    names.add(view.State?.Name ?? '');
    if (view.State?.Condition === 'blocked') blockedBy.add(view.State.Name);
    return { name: view.State?.Name, evacuate };
  };

  return {
    until: async (name: string, holds = (_: { evacuate: string }) => true): Promise<void> => {
      let skipped = 0;
      for (let steps = 1; steps <= MOST_STEPS; steps += 1) {
        const seen = await step();
        if (seen === undefined) skipped += 1;
        if (seen?.name !== name || !holds(seen)) continue;
        expect(skipped, 'steps that were skipped').toBeLessThanOrEqual(Math.max(5, steps / 2));
        return;
      }
      throw new Error(
        `group "${id}" never became "${name}": ${JSON.stringify((await world.view(id)).State)}`,
      );
    },
    cli: async (line: string): Promise<Ran> => cliOn(await snapshotOf(world, id), line),
    names: () => [...names],
    blockedBy: () => [...blockedBy],
    statuses: () => [...statuses],
    evacuations: () => [...evacuations],
  };
}
