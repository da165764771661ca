import type { EvacuationView } from '../../app/api-types.js';
import { evacuationProgressText } from '../../app/views/attention.js';
import { formatIsoTimesForDisplay } from '../../core/text/readable-times.js';
import { toCamelCaseObject } from '../camel.js';
import type { Command } from '../command.js';
import { usageError } from '../failure.js';
import { validateDurationOption } from '../options/duration-option.js';
import { hasPretendFlag, PRETEND_FLAGS } from '../options/pretend-option.js';
import { escapeToOneLine } from '../render/terminal-text.js';
import { utcTimeText } from '../render/time.js';

export const evacuateCommand: Command = {
  name: 'evacuate',
  summary: 'move the instances of all groups out of a zone for a time; without --zone, show the progress',
  flags: [
    { flags: '--zone <name>', help: 'the availability zone, such as eu-west-1a' },
    { flags: '--for <duration>', help: 'how long, up to 168h (default: 4h)' },
    { flags: '--reason <text>', help: 'the reason, shown with the groups' },
    ...PRETEND_FLAGS,
    { flags: '--end', help: 'end it now' },
  ],
  examples: [
    'holdfast evacuate --zone eu-west-1a --for 4h --reason "half of it is down"',
    'holdfast evacuate --zone eu-west-1a --pretend',
    'holdfast evacuate',
    'holdfast evacuate --zone eu-west-1a --end',
  ],
  run: async (context, given) => {
    const [Zone, For, Reason] = [given.text('zone'), given.text('for'), given.text('reason')?.trim()];
    const [isPretended, ends] = [hasPretendFlag(given), given.flag('end')];
    const isAsked = For !== undefined || Reason !== undefined || isPretended;
    if (Zone === undefined) {
      if (isAsked || ends) throw usageError('name the zone: --zone eu-west-1a');
      const { Evacuations } = await (await context.target()).call('Group.Evacuations', {});
      return {
        text:
          Evacuations.length === 0
            ? 'No zone is evacuated'
            : Evacuations.map((view) => evacuationText(view, false)).join('\n\n'),
        json: { evacuations: Evacuations.map(toCamelCaseObject) },
      };
    }
    if (ends) {
      if (isAsked) throw usageError('--end ends it now: leave --for, --reason and --pretend out');
      const asked = { Zone, RequestId: context.world.random.id() };
      const answer = await (await context.targetToChange()).call('Group.EndEvacuation', asked);
      const text = answer.Changed
        ? `${Zone} is not evacuated any more. Instances move back only with Repair.Rebalance; \`holdfast group restart GROUP\` spreads a group again`
        : `${Zone} was not evacuated: nothing changed`;
      return { text, json: toCamelCaseObject(answer) };
    }
    const wanted = {
      Zone,
      ...(For === undefined ? {} : { For: validateDurationOption(For) }),
      ...(Reason ? { Reason } : {}),
    };
    if (isPretended) {
      const view = await (await context.target()).call('Group.Evacuate', { ...wanted, Pretend: true });
      return { text: evacuationText(view, true), json: toCamelCaseObject(view) };
    }
    const target = await context.targetToChange();
    const view = await target.call('Group.Evacuate', { ...wanted, RequestId: context.world.random.id() });
    const hint = `\`holdfast evacuate\` shows the progress, \`holdfast evacuate --zone ${Zone} --end\` ends it`;
    return { text: `${evacuationText(view, false)}\n${hint}`, json: toCamelCaseObject(view) };
  },
};

const evacuationText = (view: EvacuationView, isPretended: boolean): string => {
  const { Zone, Until, Reason, By, Groups, Unreadable = [] } = view;
  const by = By === undefined ? '' : ` by ${By}`;
  const head = `${Zone} ${isPretended ? 'would be' : evacuationProgressText(view) === 'done' ? 'is' : 'is being'} evacuated until ${utcTimeText(Until)} UTC${by}: ${Reason}`;
  const lines = [...Groups.flatMap(groupLines), ...Unreadable.map((id) => `${id}: cannot be read`)];
  const progress = evacuationProgressText(view);
  const end = isPretended
    ? lines.length === 0 && 'no member of a watched group is in the zone'
    : progress === 'done'
      ? 'done: no member of a watched group is in the zone'
      : progress;
  return [
    head,
    ...[...lines, ...(end ? [end] : [])].map(
      (line) => `  ${formatIsoTimesForDisplay(escapeToOneLine(line))}`,
    ),
  ].join('\n');
};

const groupLines = (group: EvacuationView['Groups'][number]): readonly string[] => {
  const { ID, Leaving, Draining = [], Terminating = [], Staying, Frozen, Blocked } = group;
  const waiting = Leaving.length - Draining.length;
  const thaw = Frozen === undefined ? '' : ` after the thaw (frozen: ${Frozen})`;
  const moves = [
    ...(waiting === 0 ? [] : [`${waiting} to leave${thaw}`]),
    ...(Draining.length === 0 ? [] : [`${Draining.length} draining`]),
    ...(Terminating.length === 0 ? [] : [`${Terminating.length} terminating`]),
  ];
  return [
    ...(moves.length === 0 ? [] : [moves.join(', ')]),
    ...Staying.map(({ Instance, Why }) => `${Instance} stays: ${Why}`),
    ...(Blocked === undefined ? [] : [`${Blocked.Name} (blocked): ${Blocked.Cause}`]),
  ].map((line) => `${ID}: ${line}`);
};
