import { HOOK_NAMES, type HookName } from '../../core/member/hooks.js';
import type { HookResult } from '../../core/member/instance.js';
import { toCamelCaseObject } from '../camel.js';
import type { Command } from '../command.js';
import { usageError } from '../failure.js';
import { utcTimeText } from '../render/time.js';

const hookOf = (word: string): HookName => {
  const hook = HOOK_NAMES.find((name) => name.toLowerCase() === word.toLowerCase().replaceAll('-', ''));
  if (hook === undefined) throw usageError(`no hook "${word}"; known: ${HOOK_NAMES.join(', ')}`);
  return hook;
};

export const completeHookCommand: Command = {
  name: 'complete-hook',
  summary: 'complete a lifecycle hook for an instance that is waiting for it, or will be',
  words: [
    { name: 'ID', help: 'the group' },
    { name: 'INSTANCE', help: 'an instance ID or a logical ID' },
    { name: 'HOOK', help: HOOK_NAMES.join(' or ') },
  ],
  flags: [
    { flags: '--fail', help: 'report that the hook failed' },
    { flags: '--more', help: 'restart the timeout, up to three times Timeout in total' },
    { flags: '--reason <text>', help: 'a reason to record in the events' },
  ],
  examples: [
    'holdfast group complete-hook web i-0abc BeforeEnd',
    'holdfast group complete-hook web i-0abc BeforeEnd --fail --reason "no disk"',
  ],
  run: async (context, given) => {
    const [fail, more, reason] = [given.flag('fail'), given.flag('more'), given.text('reason')?.trim()];
    if (fail && more) throw usageError('--fail ends the wait and --more extends it: leave one out');
    const Result: HookResult = fail ? 'fail' : more ? 'more' : 'done';
    const Hook = hookOf(given.word(2));
    const target = await context.targetToChange();
    const answer = await target.call('Group.CompleteHook', {
      ID: given.word(0),
      Instance: given.word(1),
      Hook,
      Result,
      ...(reason ? { Reason: reason } : {}),
      RequestId: context.world.random.id(),
    });
    const named = `${answer.Hook} of ${answer.Instance}`;
    const until = answer.Until === undefined ? '' : `: waited for until ${utcTimeText(answer.Until)} UTC`;
    const text = answer.Accepted
      ? `Answered ${named}: ${Result}${until}`
      : `Nothing changed for ${named}: ${answer.Reason ?? 'the instance is not waiting'}`;
    return { text, json: toCamelCaseObject(answer) };
  },
};
