import type { Action, Problem } from '../../protocol.js';
import { actAndTell } from './act.js';
import { ask } from './dialogs.js';

/** The control plane's warnings for the step whose command has this word. */
export const risksOf = (problems: readonly Problem[], word: string): readonly string[] => {
  const steps = problems.flatMap(({ next }) => next);
  const risky = steps.filter(({ command, losesData }) => losesData && command?.split(' ').includes(word));
  return [...new Set(risky.map(({ does }) => `This ${does}.`))];
};

/** Ends a freeze or a pause. It asks first if Holdfast may then terminate members with data. */
export const endHold = (action: Action, verb: string, risks: readonly string[]): void => {
  const run = () => actAndTell(action);
  if (risks.length === 0) void run();
  else ask({ title: `${verb} anyway?`, lines: [], risks, verb, run });
};
