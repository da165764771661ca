import type { GroupView } from '../app/api-types.js';
import { type BasedOn, baseRevision } from '../core/revision/based-on.js';
import type { Command } from './command.js';
import { Failure } from './failure.js';

/** The parameter that ties a command to the group as it was described before the prompt. */
export const basedOnView = ({ ID, Watch, Revision }: GroupView): { readonly BasedOn: BasedOn } => ({
  BasedOn: { [ID]: baseRevision({ watch: Watch, revision: Revision }) },
});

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
