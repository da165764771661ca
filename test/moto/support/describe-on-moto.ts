import { afterAll, beforeAll, describe, it } from 'vitest';
import { missingRealNodeRequirements } from '../../../lib/local/real/requirements.js';
import { type MotoServer, startMoto } from './moto-server.js';
import { missingForMoto } from './programs.js';

/** One step of a story. */
export type Step = (title: string, act: () => Promise<void>) => void;

/**
 * A story on an AWS of its own: its steps build on each other, so that after one that failed the others are skipped. It is skipped
 * as a whole, loudly, where moto is missing.
 * @param software what real machines are to run; models run on the instances when absent.
 */
export function describeOnMoto(
  name: string,
  story: (step: Step, server: () => MotoServer) => void,
  software?: readonly string[],
): void {
  const missing = [...missingForMoto(), ...(software ? missingRealNodeRequirements(software) : [])];
  if (missing.length > 0) {
    process.stderr.write(`SKIPPED on this machine: "${name}" (${missing.join('; ')})\n`);
    describe.skip(name, () => it('needs moto', () => {}));
    return;
  }
  describe(name, () => {
    let server: MotoServer | undefined;
    let failed = false;
    beforeAll(async () => {
      server = await startMoto(software ? { MACHINES: 'real' } : {});
    });
    afterAll(() => server?.stop(failed));
    const running = (): MotoServer => {
      if (server === undefined) throw new Error('moto does not run yet');
      return server;
    };
    story((title, act) => {
      it(title, async ({ skip, onTestFailed }) => {
        if (failed) skip('a step before it failed');
        // A step that times out throws nothing.
        onTestFailed(() => {
          failed = true;
        });
        try {
          await act();
        } catch (error) {
          const complaints = running().complaints().slice(-10).join('\n');
          if (error instanceof Error)
            error.message += `\nlogs are in ${running().folder}; the server said:\n${complaints}`;
          throw error;
        }
      });
    }, running);
  });
}
