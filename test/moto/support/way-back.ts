import type { MotoServer } from './moto-server.js';

/** In milliseconds since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/**
 * Denied calls, without the one that a deployment of 0.1.0 over a later release can cause. CloudFormation updates a role before its
 * function, so for a moment the later sweep runs with a role that has no `dynamodb:PutItem`. That write is the sweep's last step.
 */
export const deniedBesideWayBack = async (
  server: MotoServer,
  { from, to }: Period,
): Promise<readonly string[]> =>
  (await server.denials())
    .filter(
      ({ at, words }) =>
        at < from || at > to || !/Sweep\S* is not authorized to perform: dynamodb:PutItem /.test(words),
    )
    .map(({ words }) => words);
