import { describeSetAsideKind, type SetAsideKind } from '../../core/member/set-aside.js';
import { toCamelCaseObject } from '../camel.js';
import type { Command } from '../command.js';
import { usageError } from '../failure.js';
import { validateDurationOption } from '../options/duration-option.js';
import { utcTimeText } from '../render/time.js';

interface Way {
  readonly name: string;
  readonly as: SetAsideKind;
  readonly summary: string;
  /** A reason, for the examples. */
  readonly why: string;
  /** The message on success. The time of expiry is appended to it. */
  readonly done: string;
  readonly back: string;
}

const settingAside = ({ name, as, summary, why, done, back }: Way): Command => ({
  name,
  summary,
  words: [
    { name: 'ID', help: 'the group' },
    { name: 'INSTANCE', help: 'an instance ID or a logical ID' },
  ],
  flags: [
    { flags: '--reason <text>', help: 'the reason; required without --end' },
    { flags: '--for <duration>', help: 'how long, up to 168h (default: 24h)' },
    { flags: '--end', help: 'end it now' },
  ],
  examples: [
    `holdfast group ${name} web i-0abc --reason "${why}" --for 4h`,
    `holdfast group ${name} web i-0abc --end`,
  ],
  run: async (context, given) => {
    const [end, reason, duration] = [given.flag('end'), given.text('reason')?.trim(), given.text('for')];
    if (end && (reason !== undefined || duration !== undefined))
      throw usageError('--end ends it now: leave --for and --reason out');
    if (!end && !reason) throw usageError(`say why: --reason "${why}"`);
    const lasting = duration === undefined ? {} : { For: validateDurationOption(duration) };
    const target = await context.targetToChange();
    const asked = {
      ID: given.word(0),
      Instance: given.word(1),
      As: as,
      RequestId: context.world.random.id(),
    };
    const named = `${asked.Instance} of group ${asked.ID}`;
    if (end) {
      const answer = await target.call('Group.TakeBack', asked);
      const text = answer.Changed
        ? `${named} ${back}`
        : `${named} was not ${describeSetAsideKind(as)}: nothing changed`;
      return { text, json: toCamelCaseObject(answer) };
    }
    const answer = await target.call('Group.SetAside', { ...asked, Reason: reason ?? '', ...lasting });
    return { text: `${named} ${done} ${utcTimeText(answer.Until)} UTC`, json: toCamelCaseObject(answer) };
  },
});

export const PROTECT_STANDBY_DETACH_COMMANDS: readonly Command[] = [
  settingAside({
    name: 'protect',
    as: 'protected',
    summary: 'protect an instance from scale-in, rolling updates and its maximum lifetime, for a time',
    why: 'nightly report',
    done: 'is protected until',
    back: 'is no longer protected',
  }),
  settingAside({
    name: 'standby',
    as: 'standby',
    summary: 'take an instance out of service for a time, without terminating it; another takes its place',
    why: 'looking at a leak',
    done: 'is in standby until',
    back: 'goes back into service',
  }),
  settingAside({
    name: 'detach',
    as: 'detached',
    summary: 'remove an instance from its group and keep it running; another takes its place',
    why: 'evidence',
    done: 'is being detached; reminders begin on',
    back: 'becomes a member again',
  }),
];
