import type { GroupView } from '../app/api-types.js';
import { type BaseRevisionsByGroup, baseRevision } from '../core/revision/based-on.js';
import { describeGroupIfExists } from './asg/waiting.js';
import type { Command } from './command.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

/** The parameter that ties a command to the group as it was described before the prompt. */
export const baseRevisionParamOf = ({
  ID,
  Watch,
  Revision,
}: GroupView): { readonly BasedOn: BaseRevisionsByGroup } => ({
  BasedOn: { [ID]: baseRevision({ watch: Watch, revision: Revision }) },
});

/** Describes a group before a prompt, and returns that parameter. The group may be absent or destroyed. */
export const readBaseRevisionParam = async (
  target: ControlPlaneClient,
  id: string,
): Promise<{ readonly BasedOn: BaseRevisionsByGroup }> => {
  const view = await describeGroupIfExists(target, id);
  return view === undefined ? { BasedOn: { [id]: baseRevision(undefined) } } : baseRevisionParamOf(view);
};

/** Wraps a command that makes its own plan, so that it starts again if a group was changed during its prompt. */
export const restartIfGroupChanged =
  (run: Command['run']): Command['run'] =>
  async (context, given) => {
    for (;;) {
      try {
        return await run(context, given);
      } catch (error) {
        if (!(error instanceof CommandFailure) || error.basedOn === undefined) throw error;
        context.io.stderr.write(`${error.message}\n`);
      }
    }
  };
