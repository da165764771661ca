import type { EventView } from '../../app/api-types.js';
import { parseDuration } from '../../core/base/duration.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { formatIsoTimesForDisplay } from '../../core/text/readable-times.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandArguments, CommandContext } from '../command.js';
import { usageError } from '../failure.js';
import { GROUP_PATTERN_HELP, resolveGroupIds } from '../named-groups.js';
import { readNewEvents } from '../new-events.js';
import { validateDurationOption } from '../options/duration-option.js';
import { authorText } from '../render/by.js';
import { utcTimeText } from '../render/time.js';
import { hangingIndentText } from '../render/wrap.js';
import type { ControlPlaneClient } from '../target/target.js';

const EVENTS_POLL_MS = 1_000;
/** Several groups are polled less often, because each takes a call. */
const SEVERAL_GROUPS_POLL_MS = 5_000;
const AT_ONCE = 8;
const LIMIT = '100';
/** The number of events that are searched when a filter is set. */
const SEARCHED = 1_000;

export const groupEventsCommand: Command = {
  name: 'events',
  summary: 'show what happened to a group and why, oldest first; without ID for all groups',
  words: [{ name: 'ID', help: `${GROUP_PATTERN_HELP}; default: all groups`, optional: true, several: true }],
  flags: [
    { flags: '-f, --follow', help: 'keep printing new events until stopped' },
    {
      flags: '--instance <instance>',
      help: 'only what happened to this instance, or to the present one of a logical ID',
    },
    { flags: '--since <duration>', help: 'only what happened within this time, such as 1h' },
    { flags: '--limit <n>', help: 'at most this many, the newest', fallback: LIMIT },
  ],
  examples: [
    'holdfast group events web',
    'holdfast group events --since 1h',
    'holdfast group events web --instance i-0abc --follow',
  ],
  run: async (context, given) => {
    const limit = limitOf(given.text('limit') ?? LIMIT);
    const wanted = wantedBy(context, given);
    const target = await context.target();
    const ids = await (given.words.length === 0 ? allGroups(target) : resolveGroupIds(target, given.words));
    const several = ids.length > 1;
    const isSearch = given.text('instance') !== undefined || given.text('since') !== undefined;
    const asked = isSearch ? Math.max(limit, SEARCHED) : limit;
    const last = new Map<string, string>();
    const found = await mapConcurrently(AT_ONCE, ids, async (id) => {
      const { Events } = await target.call('Group.Events', { ID: id, Limit: Math.min(asked, SEARCHED) });
      const key = Events.at(-1)?.Key;
      if (key !== undefined) last.set(id, key);
      return Events;
    });
    const shown = inOrder(found).filter(wanted).slice(-limit);
    if (given.flag('follow')) {
      for (const event of shown) emit(context, event, several);
      await follow(context, target, { ids, last, wanted });
      return { text: '' };
    }
    return {
      text:
        shown.length === 0
          ? 'no events'
          : shown.map((event) => eventText(event, context, several)).join('\n'),
      json: { events: shown.map(toCamelCaseJson) },
    };
  },
};

const allGroups = async (target: ControlPlaneClient): Promise<readonly string[]> =>
  (await target.call('Group.List', {})).Groups.map(({ ID }) => ID);

const inOrder = (found: readonly (readonly EventView[])[]): readonly EventView[] =>
  found.length === 1
    ? (found[0] ?? [])
    : found.flat().sort((a, b) => Date.parse(a.Time) - Date.parse(b.Time));

type Wanted = (event: EventView) => boolean;

const wantedBy = ({ world }: CommandContext, given: CommandArguments): Wanted => {
  const instance = given.text('instance');
  const since = given.text('since');
  const from =
    since === undefined ? 0 : world.clock.now() - (parseDuration(validateDurationOption(since)) ?? 0);
  return ({ Instance, Time }) =>
    (instance === undefined || Instance === instance) && Date.parse(Time) >= from;
};

/** Follows events until the user interrupts, and tolerates a brief outage of the target. */
async function follow(
  context: CommandContext,
  target: ControlPlaneClient,
  from: { readonly ids: readonly string[]; readonly last: Map<string, string>; readonly wanted: Wanted },
): Promise<void> {
  const { ids, last, wanted } = from;
  while (!context.io.signal.aborted) {
    await context.world.clock.sleep(ids.length === 1 ? EVENTS_POLL_MS : SEVERAL_GROUPS_POLL_MS);
    if (context.io.signal.aborted) return;
    const fresh = await mapConcurrently(AT_ONCE, ids, async (id) => {
      const found = await readNewEvents(target, id, last.get(id));
      const key = found.at(-1)?.Key;
      if (key !== undefined) last.set(id, key);
      return found;
    });
    for (const event of inOrder(fresh).filter(wanted)) emit(context, event, ids.length > 1);
  }
}

const emit = (
  context: CommandContext,
  { Pool: _, SpotFull: __, ...event }: EventView,
  several: boolean,
): void => context.emit({ text: eventText(event, context, several), json: toCamelCaseJson(event) });

/** Formats an event, with its group if there are several. */
function eventText(event: EventView, { paint, width }: CommandContext, several: boolean): string {
  const { Group, Time, Event, Instance, Reason, By } = event;
  const about = `${several ? `  ${Group}` : ''}${Instance === undefined ? '' : `  ${Instance}`}`;
  const who = By === undefined ? '' : `  by ${authorText(By)}`;
  const head = `${paint('faint', utcTimeText(Time))}  ${paint('heading', Event)}${about}${who}`;
  return Reason === ''
    ? head
    : `${head}\n${hangingIndentText('    ', formatIsoTimesForDisplay(Reason), width)}`;
}

function limitOf(text: string): number {
  if (!/^[1-9]\d{0,3}$/.test(text))
    throw usageError(`"${text}" is not a number of events; give one from 1 to 9999`);
  return Number(text);
}
