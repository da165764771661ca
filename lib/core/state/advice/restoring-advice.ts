import { causeOfProblem, type Problem, type ProblemName } from '../../problem/problem.js';
import {
  type AdviceStep,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToWait,
  asFollowUpStep,
  ec2CliCommand,
  type GroupAdviceContext,
} from './step.js';

/** The problems that a running restore or recovery causes, or ends. */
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

/**
 * Inserts the advice to stop a member that has gone silent during a recovery or restore. Holdfast refuses another recovery while
 * that member may still be running one.
 */
const afterSilentRestorer = (
  steps: readonly AdviceStep[],
  where: GroupAdviceContext,
): readonly AdviceStep[] => {
  const instance = where.cluster?.silentRestorer;
  const at = steps.findIndex(({ command = '' }) => /flavor (?:recover|restore) /.test(command));
  const refused = steps[at];
  if (instance === undefined || refused === undefined) return steps;
  const stop = adviceOutsideHoldfast(
    'host',
    `stop ${instance} if its host has failed. It has become silent during a recovery or restore, and no other member can begin one while it runs`,
    ec2CliCommand(where, `stop-instances --instance-ids ${instance}`),
  );
  return steps.toSpliced(
    at,
    1,
    { ...stop, ...(refused.isNext && { isNext: true }) },
    asFollowUpStep(refused),
  );
};

/** While a member restores or recovers its cluster, the outage's only step is to wait, and no other problem offers to remove that member. */
export const adjustAdviceDuringRestore = (
  steps: readonly AdviceStep[],
  problem: Problem,
  where: GroupAdviceContext,
): readonly AdviceStep[] => {
  const { cluster, group, now } = where;
  if (cluster?.restoring === undefined || now >= cluster.restoring.until)
    return afterSilentRestorer(steps, where);
  const { instance, until } = cluster.restoring;
  if (!SYMPTOMS.includes(problem.name) && causeOfProblem(problem).kind !== 'never-healthy')
    return steps.filter(
      ({ command = '' }) =>
        !(/(?:destroy|terminate|stop)-instance/.test(command) && command.includes(instance)),
    );
  return [
    adviceToWait(
      `${instance} is restoring or recovering the cluster, and a server with much data needs long to start. Do not stop or terminate it`,
      until,
    ),
    adviceToCheckMembers({ group }),
  ];
};
