import { describe, expect, it } from 'vitest';
import { problemViews } from '../../../lib/app/views/problem-views.js';
import type { ClusterTraits } from '../../../lib/core/cluster/recovery.js';
import type { Cause } from '../../../lib/core/problem/cause.js';
import { PROBLEM_NAMES, type Problem } from '../../../lib/core/problem/problem.js';
import type { GroupAdviceContext } from '../../../lib/core/state/advice/step.js';
import { ADVICE_BY_CAUSE } from '../../../lib/core/state/advice/steps-for.js';
import { STORED_OBSTACLES, storedCause } from './stored-causes.js';

const instance = 'i-0a1b2c3d4e5f60001';

/** A value for each optional fact that makes an advice choose other steps. */
const OPTIONAL_FACTS = Object.entries({
  agent: instance,
  alsoUntagged: 'vol-2 Key=a,Value=b',
  boundBy: '10.0.1.10',
  canCopy: true,
  canResume: true,
  clusterId: 'abc',
  count: 2,
  device: '/dev/xvdf',
  failedHosts: instance,
  graceSeconds: 300,
  hasBooted: true,
  held: 'vol-1',
  instances: instance,
  key: 'Some.Key',
  lateBoots: instance,
  offers: 'report',
  oldData: { paths: '/data/old' },
  removedCopy: '10.0.1.10',
  resource: 'thing',
  retryAt: 2,
  since: 1,
  sizeKey: 'Some.Size',
  snapshot: 'snap-1',
  subnetKey: 'Some.Subnet',
  survivor: instance,
  tags: 'Key=a,Value=b',
  targetWorks: true,
  unit: 'etcd',
  unreached: instance,
}).map(([name, value]) => ({ [name]: value }));

const cluster: ClusterTraits = { path: '/holdfast/prod/web', recovery: 'guided', restoresAlone: false };
const PLACES: readonly GroupAdviceContext[] = [
  { group: 'web', now: 0 },
  { group: 'web', now: 0, plugin: 'acme/metal', cluster },
  { group: 'web', now: 0, cluster: { ...cluster, archive: 'restoring' } },
];

/** Returns the texts of a problem's entry that print a missing fact. */
const faultsOf = (problem: Problem): readonly string[] =>
  PLACES.flatMap((where) => problemViews([problem], where)).flatMap(({ Diagnosis, Steps }) => {
    const faults = Steps.map((step) => JSON.stringify(step)).filter((text) => text.includes('undefined'));
    return faults.map((text) => `${Diagnosis?.Kind}: ${text}`);
  });

const problemWith = (cause: Cause): Problem => ({ name: 'diverged', why: '', instance, cause });

describe('status prints no missing fact', () => {
  const kinds = Object.keys(ADVICE_BY_CAUSE);

  it('for a cause with only the facts that every release has stored', () => {
    expect(kinds.flatMap((kind) => faultsOf(problemWith(storedCause(kind))))).toEqual([]);
  });

  it('for a cause with any one of the optional facts', () => {
    const causes = kinds.flatMap((kind) => OPTIONAL_FACTS.map((facts) => storedCause(kind, facts)));
    expect(causes.flatMap((cause) => faultsOf(problemWith(cause)))).toEqual([]);
  });

  it('for each obstacle of a stuck rollout', () => {
    const causes = Object.entries(STORED_OBSTACLES).map(([stuckOn, facts]) =>
      storedCause('rollout-stuck', { stuckOn, ...facts }),
    );
    expect(causes.flatMap((cause) => faultsOf(problemWith(cause)))).toEqual([]);
  });

  it('for a problem that is stored without a cause', () => {
    const stored: readonly Problem[] = JSON.parse(
      JSON.stringify(PROBLEM_NAMES.map((name) => ({ name, why: '', instance }))),
    );
    expect(stored.flatMap(faultsOf)).toEqual([]);
  });
});

it.each([
  ['cause', storedCause('new-kind')],
  ['obstacle', storedCause('rollout-stuck', { stuckOn: 'new-obstacle' })],
])('offers to describe the group for any %s that only a later release knows', (_, cause) => {
  const [view] = problemViews([problemWith(cause)], { group: 'web', now: 0 });
  expect(view?.Steps[0]?.Command).toBe('holdfast group describe web');
});
