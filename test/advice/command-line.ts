import { randomUUID } from 'node:crypto';
import type { ApiMethod } from '../../lib/app/api-types.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import type { VirtualClock } from '../../lib/local/time/clock.js';
import { type Given, type Ran, run } from '../cli/world.js';
import { ApiError, type World } from '../support/world.js';

export interface ControlPlane {
  readonly api: World['api'];
  readonly clock: VirtualClock;
}

/** Runs the real command line against the control plane. */
export const holdfast = (plane: ControlPlane, line: string, given: Given = {}): Promise<Ran> => {
  let last: Promise<unknown> = Promise.resolve();
  const call = (method: string, params: unknown) => {
    return plane.api(method as ApiMethod, Object(params)).then(
      (result) => ({ result }),
      (error) => {
        if (!(error instanceof ApiError)) throw error;
        return { error: { code: error.code, message: error.message, data: error.data } };
      },
    );
  };
  return run(line, {
    random: { id: randomUUID },
    parseGroups: parseGroupFile,
    onSleep: (ms) => plane.clock.advance(ms),
    connect: async () => ({
      name: 'the local cloud',
      // A call moves virtual time, so calls take turns.
      send: ({ id, method, params }) => {
        last = last.then(async () => ({ jsonrpc: '2.0', id, ...(await call(method, params)) }));
        return last;
      },
    }),
    ...given,
  });
};
