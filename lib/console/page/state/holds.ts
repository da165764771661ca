import type { ConsoleAction, ProblemCard } from '../../protocol.js';
import { runActionAndReport } from './act.js';
import { openConfirmation } from './dialogs.js';

/** Returns the control plane's data loss warnings for those suggested steps whose command contains `word`. */
export const dataLossRisksOf = (problems: readonly ProblemCard[], word: string): readonly string[] => {
  const steps = problems.flatMap(({ next }) => next);
  const risky = steps.filter(({ command, losesData }) => losesData && command?.split(' ').includes(word));
  return [...new Set(risky.map(({ does }) => `This ${does}.`))];
};

/** Returns the warnings of a thaw: the members that it lets Holdfast terminate, and the restores that it starts. */
export const thawRisksOf = (problems: readonly ProblemCard[]): readonly string[] => [
  ...dataLossRisksOf(problems, 'thaw'),
  ...new Set(problems.flatMap(({ isOpenRestore, cause }) => (isOpenRestore ? cause : []))),
];

/** Ends a freeze or a pause. It asks first if Holdfast may then terminate members with data. */
export const endFreezeOrPause = (action: ConsoleAction, verb: string, risks: readonly string[]): void => {
  const run = () => runActionAndReport(action);
  if (risks.length === 0) void run();
  else openConfirmation({ title: `${verb} anyway?`, lines: [], risks, verb, run });
};
