import { groupId } from '../../core/base/ids.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import type { FlavorContext } from '../../ports/flavor.js';
import { bootScriptsOfComboParts } from './merge.js';
import type { ComboPart } from './parts.js';

/** A feature that only one part of a combo may have, because a group's record stores it once. */
interface Single {
  readonly what: string;
  has(part: ComboPart, context: FlavorContext): boolean;
}

const SINGLES: readonly Single[] = [
  {
    what: 'form a cluster',
    has: ({ flavor, properties }, context) =>
      flavor.quorum(properties, context.allocation) !== undefined ||
      flavor.cluster?.(properties, context) !== undefined,
  },
];

/** The conflicts between flavors that are each valid. */
export const conflictsBetweenComboFlavors = (
  parts: readonly ComboPart[],
  allocation: Allocation,
): readonly InputIssue[] => {
  const context = { stack: 'stack', group: groupId('group'), allocation };
  const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
  return [
    ...SINGLES.flatMap(({ what, has }) => {
      const [first, second] = [...parts.entries()].filter(([, part]) => has(part, context));
      if (first === undefined || second === undefined) return [];
      const [index, { flavor }] = second;
      const message = `only one flavor of a combo can ${what}: "${first[1].flavor.name}" before it does, and "${flavor.name}" as well; put them into two groups`;
      return [{ path: `[${index}]`, message }];
    }),
    ...shellIssues(bootScriptsOfComboParts(parts, context, slot)),
  ];
};

/**
 * Reports a first shebang that is not bash. Built-in scripts need bash, and the first shebang decides the shell of the joined
 * script.
 */
const shellIssues = (scripts: readonly { readonly index: number; readonly init: string }[]) => {
  const [first, ...others] = scripts;
  const shell = /^#!.*/.exec(first?.init ?? '')?.[0];
  if (first === undefined || shell === undefined || /\bbash\b/.test(shell)) return [];
  const bash = others.find(({ init }) => init.startsWith('#!/bin/bash\n'));
  if (bash === undefined) return [];
  const message = `its script begins with "${shell}", and that of [${bash.index}], which runs in the same shell, is for bash: begin with "#!/bin/bash"`;
  return [{ path: `[${first.index}]`, message }];
};
