import type { InstanceId } from '../core/base/ids.js';
import { lastLine } from '../core/text/last-line.js';
import type { CommandStatusOnNode } from '../ports/node-shell.js';

export interface NodeCommandOutcome {
  readonly failure?: string;
  readonly warnings: readonly string[];
}

/** A finished command's failure or warnings. A script warns with a line `holdfast: warning: ...` on standard error. */
export const nodeCommandOutcome = (
  answer: Exclude<CommandStatusOnNode, { kind: 'running' }>,
  node: InstanceId,
): NodeCommandOutcome => {
  if (answer.kind === 'failed') return { failure: `it failed on ${node}: ${answer.reason}`, warnings: [] };
  const { exitCode, stderr } = answer.output;
  if (exitCode !== 0)
    return { failure: `it failed on ${node}: exit code ${exitCode}, ${lastLine(stderr)}`, warnings: [] };
  return { warnings: [...stderr.matchAll(/^holdfast: warning: (.{1,500})/gm)].map(([, text = '']) => text) };
};
