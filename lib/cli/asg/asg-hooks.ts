import type { LifecycleHook } from '@aws-sdk/client-auto-scaling';
import {
  applicableOmittedSettings,
  type TranslatedAsgSettings,
  toDocumentDuration,
  withoutUndefinedKeys,
} from './leftover.js';

/**
 * Translates an Auto Scaling group's lifecycle hooks. A Holdfast group has at most one launch hook and one termination hook, and
 * their handlers must call Holdfast instead of Auto Scaling.
 */
export function translateLifecycleHooks(hooks: readonly LifecycleHook[]): TranslatedAsgSettings {
  const of = (transition: string) =>
    hooks.filter(({ LifecycleTransition = '' }) => LifecycleTransition.endsWith(transition));
  const [launching, terminating] = [of('LAUNCHING'), of('TERMINATING')];
  const [starts, ends] = [launching[0], terminating[0]];
  const kept = [starts, ends].flatMap((hook) => hook?.LifecycleHookName ?? []);
  const further = [...launching.slice(1), ...terminating.slice(1)].flatMap(
    (it) => it.LifecycleHookName ?? [],
  );
  // The defaults of PutLifecycleHook are 3600 seconds and ABANDON.
  const Timeout = ({ HeartbeatTimeout = 3600 }: LifecycleHook) => toDocumentDuration(HeartbeatTimeout);
  const Hooks = withoutUndefinedKeys({
    BeforeService: starts && {
      Timeout: Timeout(starts),
      OnTimeout: starts.DefaultResult === 'CONTINUE' ? 'continue' : 'fail',
    },
    BeforeEnd: ends && { Timeout: Timeout(ends) },
  });
  return {
    keys: kept.length > 0 ? { Hooks } : {},
    left: applicableOmittedSettings(
      [
        kept.length > 0,
        `handler of ${kept.join(', ')}`,
        'let it take the event instance.waiting and answer with Group.CompleteHook (docs/tasks/hooks.md) before you commit, or take Hooks out: without an answer each wait lasts for its whole Timeout; the answer "more" replaces a heartbeat, for up to three times the Timeout',
      ],
      [
        further.length > 0,
        `lifecycle hook ${further.join(', ')}`,
        'a group has one hook before service and one before termination; combine the work in that one',
      ],
    ),
  };
}
