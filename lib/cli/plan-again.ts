import type { GroupView } from '../app/api-types.js';
import { type BaseRevisionsByGroup, baseRevision } from '../core/revision/based-on.js';
import { describeGroupIfExists } from './asg/waiting.js';
import type { Command } from './command.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

/**
 * Returns the request parameter `BasedOn` with the group's revision. The control plane uses it to refuse a command if the group
 * changes while the user is prompted.
 */
export const baseRevisionParamOf = ({
  ID,
  Watch,
  Revision,
}: GroupView): { readonly BasedOn: BaseRevisionsByGroup } => ({
  BasedOn: { [ID]: baseRevision({ watch: Watch, revision: Revision }) },
});

/**
 * Reads a group's current revision, and returns it as the request parameter `BasedOn`. Call it before prompting the user; the group
 * may be absent or destroyed.
 */
export const readBaseRevisionParam = async (
  target: ControlPlaneClient,
  id: string,
): Promise<{ readonly BasedOn: BaseRevisionsByGroup }> => {
  const view = await describeGroupIfExists(target, id);
  return view === undefined ? { BasedOn: { [id]: baseRevision(undefined) } } : baseRevisionParamOf(view);
};

/** Wraps a command that plans, prompts and then acts, so that the command starts again if a group was changed during the prompt. */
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
