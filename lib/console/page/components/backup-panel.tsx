import { bytesText } from '../../../core/text/bytes-text.js';
import { plural } from '../../../core/text/plural.js';
import type { BackupView, GroupDetail } from '../../protocol.js';
import { timeAgoText, timeUntilText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';
import { MessageText } from './message-text.js';
import { StatusLabel } from './status.js';

/** A cluster's last backup, and the failures since. It comes from the group's record, so it is also shown while no member answers. */
export const BackupPanel = ({ group: { backup } }: { readonly group: GroupDetail }) => {
  if (backup === undefined) return null;
  const { newest, due, runningOn, failed } = backup;
  const next =
    due > controlPlaneTime.value
      ? `the next is due ${timeUntilText(due, controlPlaneTime.value)}`
      : 'the next is due';
  return (
    <section class="block backup" aria-label="Backup">
      <h2>
        Backup <span class="soft">{runningOn === undefined ? next : `one is running on ${runningOn}`}</span>
      </h2>
      <p>
        <Newest backup={backup} />
        {newest === undefined ? null : (
          <span class="soft">
            : {bytesText(newest.bytes)}, <span class="code">{newest.url}</span>
          </span>
        )}
      </p>
      {newest?.from === undefined || newest.gapFrom === undefined ? null : (
        <p class="soft">
          The archive has a gap between {utc(newest.gapFrom)} and {utc(newest.from)} UTC
        </p>
      )}
      {failed === undefined ? null : (
        <p>
          {failed.times === 0 ? (
            <StatusLabel sign="question" tone="doubt" word="a backup waits" />
          ) : (
            <StatusLabel sign="cross" tone="bad" word={`${plural(failed.times, 'backup')} failed`} />
          )}
          <span class="soft">
            : <MessageText text={failed.reason} />
          </span>
        </p>
      )}
    </section>
  );
};

const utc = (at: number): string => new Date(at).toISOString().slice(0, 19).replace('T', ' ');

const newestText = ({ at, from }: NonNullable<BackupView['newest']>): string =>
  from === undefined
    ? `last backup ${timeAgoText(at, controlPlaneTime.value)}`
    : `restorable from ${utc(from)} up to ${utc(at)} UTC`;

const Newest = ({ backup: { newest, late } }: { readonly backup: BackupView }) => {
  const word = newest === undefined ? 'no backup yet' : newestText(newest);
  if (late) return <StatusLabel sign="cross" tone="bad" word={`${word}, overdue`} />;
  return newest === undefined ? (
    <StatusLabel sign="dot" tone="still" word={word} />
  ) : (
    <StatusLabel sign="check" tone="good" word={word} />
  );
};
