import type { ExternalEc2Changes, LocalEc2 } from '../ec2/index.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { StateWriter } from './persist.js';

const READ = /^(Describe|Get|List)/;

/** Persists EC2's state before a mutating call returns or throws. */
export const persistingEc2Handler =
  (answer: SdkOperationHandler, keeper: StateWriter): SdkOperationHandler =>
  async (operation, input) => {
    if (READ.test(operation)) return answer(operation, input);
    try {
      return await answer(operation, input);
    } finally {
      keeper.flush();
    }
  };

/** Wraps EC2's external changes, so that each is persisted too. */
export function persistAfterExternalEc2Changes(
  { others }: LocalEc2,
  keeper: StateWriter,
): ExternalEc2Changes {
  const kept =
    <Arguments extends readonly unknown[], Result>(act: (...values: Arguments) => Result) =>
    (...values: Arguments): Result => {
      try {
        return act(...values);
      } finally {
        keeper.flush();
      }
    };
  return {
    terminate: kept(others.terminate),
    stop: kept(others.stop),
    shutDown: kept(others.shutDown),
    start: kept(others.start),
    changeType: kept(others.changeType),
    impair: kept(others.impair),
    crash: kept(others.crash),
    silence: kept(others.silence),
    heal: kept(others.heal),
    interruptSpot: kept(others.interruptSpot),
    recommendRebalance: kept(others.recommendRebalance),
    schedule: kept(others.schedule),
    protect: kept(others.protect),
    tag: kept(others.tag),
    untag: kept(others.untag),
    launchForeign: kept(others.launchForeign),
    deleteVolume: kept(others.deleteVolume),
    deleteOnTermination: kept(others.deleteOnTermination),
    detachVolume: kept(others.detachVolume),
    writeVolume: kept(others.writeVolume),
    snapshotVolume: kept(others.snapshotVolume),
    moveSnapshot: kept(others.moveSnapshot),
    tagVolume: kept(others.tagVolume),
  };
}
