import type { GroupView } from '../../app/api-types.js';
import type { Instant } from '../../core/base/ids.js';
import { bytesText } from '../../core/text/bytes-text.js';
import type { CommandContext } from '../command.js';
import { elapsedSinceText, utcTimeText } from './time.js';

const newestText = (
  { At, From, Bytes }: NonNullable<NonNullable<GroupView['Backup']>['Newest']>,
  now: Instant,
) =>
  From === undefined
    ? `newest backup ${elapsedSinceText(At, now)} old, ${bytesText(Bytes)}`
    : `restorable from ${utcTimeText(From)} up to ${utcTimeText(At)} UTC; base backup of ${bytesText(Bytes)}`;

/** The age and location of the newest good backup, and any failure. */
export const backupLines = (
  { Backup }: Pick<GroupView, 'Backup'>,
  now: Instant,
  paint: CommandContext['paint'],
): readonly string[] => {
  if (Backup === undefined) return [];
  const { Newest, Due, Running, Failed, Late } = Backup;
  const newest = Newest === undefined ? 'no backup yet' : newestText(Newest, now);
  const next =
    Running === undefined ? `next at ${utcTimeText(Due)} UTC` : `one is under way on ${Running.Instance}`;
  const { From, GapFrom } = Newest ?? {};
  return [
    `  ${Late ? paint('bad', newest) : newest}${From === undefined ? `; ${next}` : ''}`,
    ...(Newest === undefined ? [] : [`  ${Newest.URL}`]),
    ...(From && GapFrom
      ? [`  the archive has a gap between ${utcTimeText(GapFrom)} and ${utcTimeText(From)} UTC`]
      : []),
    ...(Failed === undefined
      ? []
      : [
          Failed.Times === 0
            ? `  a backup waits: ${Failed.Reason}`
            : `  ${paint('bad', `${Failed.Times} failed since`)}, the last one: ${Failed.Reason}`,
        ]),
  ];
};

/**
 * Returns the line that names the archive from which a group was restored. The URL is printed without `s3://`, because scripts
 * search the output for that prefix to find the group's own archive.
 */
export const restoreSourceLines = ({ RestoredFrom }: Pick<GroupView, 'RestoredFrom'>): readonly string[] => {
  if (RestoredFrom === undefined) return [];
  const { From, Time, Pending } = RestoredFrom;
  const time = Time === undefined ? 'up to its end' : `as of ${utcTimeText(Time)} UTC`;
  return [
    `  ${Pending ? 'not yet restored' : 'restored'} from the archive ${From.replace('s3://', '')}, ${time}`,
  ];
};
