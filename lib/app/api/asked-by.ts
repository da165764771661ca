import type { Actor } from '../../core/access/actor.js';
import { requestDigest } from '../../core/access/caller-proof.js';
import type { RpcRequest } from '../api-types.js';
import type { Runtime } from '../runtime.js';

/** Identifies the caller: the verified ARN if there is a valid proof, else the unverified name that the client sent, if any. */
export const identifyCaller = async (
  { callers }: Pick<Runtime, 'callers'>,
  request: Pick<RpcRequest, 'id' | 'method' | 'params' | 'caller'>,
  functionArn: string,
): Promise<Actor | undefined> => {
  const { Proof, Stated } = request.caller ?? {};
  const arn = Proof && (await callers?.prove(Proof, requestDigest(functionArn, request)));
  if (arn !== undefined) return { kind: 'caller', name: arn };
  return Stated === undefined ? undefined : { kind: 'stated', name: Stated };
};
