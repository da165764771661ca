import type { GroupView } from '../app/api-types.js';
import { type BasedOn, baseRevision } from '../core/revision/based-on.js';
import { groupOf } from './asg/waiting.js';
import type { Command } from './command.js';
import { Failure } from './failure.js';
import type { Target } from './target/target.js';

/** The parameter that ties a command to the group as it was described before the prompt. */
export const basedOnView = ({ ID, Watch, Revision }: GroupView): { readonly BasedOn: BasedOn } => ({
  BasedOn: { [ID]: baseRevision({ watch: Watch, revision: Revision }) },
});

/** Describes a group before a prompt, and returns that parameter. The group may be absent or destroyed. */
export const basedOnGroup = async (target: Target, id: string): Promise<{ readonly BasedOn: BasedOn }> => {
  const view = await groupOf(target, id);
  return view === undefined ? { BasedOn: { [id]: baseRevision(undefined) } } : basedOnView(view);
};

/** For a command that makes its own plan: it begins again if a group was changed during its prompt. */
export const planningAgain =
  (run: Command['run']): Command['run'] =>
  async (context, given) => {
    for (;;) {
      try {
        return await run(context, given);
      } catch (error) {
        if (!(error instanceof Failure) || error.basedOn === undefined) throw error;
        context.io.stderr.write(`${error.message}\n`);
      }
    }
  };
