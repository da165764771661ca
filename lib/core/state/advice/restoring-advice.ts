import { causeOf, type Problem, type ProblemName } from '../../problem/problem.js';
import { checkMembers, type Step, type Surroundings, wait } from './step.js';

/** A running restore or recovery causes these, or ends them. */
const SYMPTOMS: readonly ProblemName[] = [
  'cluster stopped',
  'quorum lost',
  'cluster down',
  'no majority',
  'none healthy',
  'breaker open',
  'repair blocked',
  'health unknown',
  'diverged',
];

/** While a member restores or recovers its cluster, the outage's only step is to wait, and no other problem offers to remove that member. */
export const whileRestoring = (
  steps: readonly Step[],
  problem: Problem,
  { cluster, group, now }: Surroundings,
): readonly Step[] => {
  if (cluster?.restoring === undefined || now >= cluster.restoring.until) return steps;
  const { instance, until } = cluster.restoring;
  if (!SYMPTOMS.includes(problem.name) && causeOf(problem).kind !== 'never-healthy')
    return steps.filter(
      ({ command = '' }) =>
        !(/(?:destroy|terminate|stop)-instance/.test(command) && command.includes(instance)),
    );
  return [
    wait(
      `${instance} is restoring or recovering the cluster, and a server with much data needs long to start. Do not stop or terminate it`,
      until,
    ),
    checkMembers({ group }),
  ];
};
