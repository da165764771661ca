import { isTransientError, NotFoundError, RefusedError } from '../../../core/base/errors.js';
import type { InputIssue } from '../../../core/base/issue.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';

/** Checks that the control plane can invoke each hook function that this revision adds. */
export const checkHooks = async (
  { hookFunctions }: Pick<Runtime, 'hookFunctions'>,
  before: Revision | undefined,
  { spec }: Revision,
): Promise<CommitFindings> => {
  const known = Object.values(before?.spec.hooks ?? {}).map((hook) => hook.function);
  const named = [
    ['BeforeService', spec.hooks?.beforeService?.function],
    ['BeforeEnd', spec.hooks?.beforeEnd?.function],
  ] as const;
  const issues: InputIssue[] = [];
  const warnings: string[] = [];
  for (const [key, arn] of named) {
    if (arn === undefined || known.includes(arn)) continue;
    const path = `Properties.Hooks.${key}.Function`;
    try {
      await hookFunctions.check(arn);
    } catch (error) {
      if (error instanceof NotFoundError) issues.push({ path, message: `there is ${error.message}` });
      else if (error instanceof RefusedError)
        issues.push({
          path,
          message: `the control plane may not call this function: add "${arn}" to its hookFunctions and deploy it`,
          transient: true,
        });
      else if (isTransientError(error)) warnings.push(error.message);
      else throw error;
    }
  }
  return { issues, warnings };
};
