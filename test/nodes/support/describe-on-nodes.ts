import { beforeEach, describe, type TestContext } from 'vitest';
import { missingRealNodeRequirements } from '../../../lib/local/real/requirements.js';

/** Vitest prints errors when the whole run has ended, which can be half an hour later. */
const printFailureAtOnce = ({ onTestFailed }: TestContext): void =>
  onTestFailed(({ task }) => {
    for (const { message } of task.result?.errors ?? [])
      process.stderr.write(`failed: ${task.fullName}\n${message}\n`);
  });

/** A suite that runs where real nodes can, and is skipped elsewhere, loudly. @param programs that it needs besides. */
export const describeOnNodes = (name: string, suite: () => void, programs: readonly string[] = []): void => {
  const missing = missingRealNodeRequirements([...new Set([...programs, 'mmdebstrap', 'nft'])]);
  if (missing.length === 0)
    return void describe(name, () => {
      beforeEach(printFailureAtOnce);
      suite();
    });
  process.stderr.write(`SKIPPED on this machine: "${name}" (${missing.join('; ')})\n`);
  describe.skip(name, suite);
};
