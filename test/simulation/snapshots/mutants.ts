import type { AnyMutant } from '../simulation.js';
import { EXPIRY_STORY } from './expiry.js';
import type { Rule } from './rules.js';
import type { StoryName } from './stories.js';

const SCHEDULE = 'lib/core/volumes/snapshot-schedule.ts';
const GUARDS = 'lib/core/plan/remove/pet-data.ts';
const RESTORE = 'lib/core/volumes/pet-restore.ts';

const ofExpiry = (name: string, rule: Rule, find: string, replace: string): AnyMutant => ({
  name,
  file: 'lib/core/volumes/snapshots.ts',
  find,
  replace,
  rule,
  story: EXPIRY_STORY,
});

const OF_STORIES: readonly (AnyMutant & { readonly story: StoryName; readonly rule: Rule })[] = [
  {
    name: 'delete a disk without waiting for its snapshot',
    file: GUARDS,
    find: '|| !losesData)',
    replace: '|| true)',
    story: 'a set fails before a repair, and the next is slow',
    rule: 'last set',
  },
  {
    name: 'count a pending set as completed',
    file: SCHEDULE,
    find: "if (state === 'pending') continue;",
    replace: '',
    story: 'a set fails before a repair, and the next is slow',
    rule: 'last set',
  },
  {
    name: 'count a failed set as completed',
    file: SCHEDULE,
    find: "...(state === 'error' ?",
    replace: '...(false ?',
    story: 'a set fails before a repair, and the next is slow',
    rule: 'last set',
  },
  {
    name: 'let a scheduled set release a termination',
    file: SCHEDULE,
    find: "set.reason === 'replacement' && !isOutOfDate",
    replace: 'true',
    story: 'a set fails before a repair, and the next is slow',
    rule: 'last set',
  },
  {
    name: 'mark no set as young',
    file: SCHEDULE,
    find: 'adoptedUnder === undefined && now - launchedAt < HOUR_MS',
    replace: 'false',
    story: 'a new pet is repaired',
    rule: 'loop',
  },
  {
    name: "mark an adopted instance's sets as young",
    file: SCHEDULE,
    find: 'adoptedUnder === undefined && ',
    replace: '',
    story: 'an adopted pet is repaired',
    rule: 'the last of its disk',
  },
  {
    name: "mark an old instance's sets as young",
    file: SCHEDULE,
    find: ' && now - launchedAt < HOUR_MS',
    replace: '',
    story: 'a pet is repaired after an hour',
    rule: 'the last of its disk',
  },
  {
    name: 'terminate a pet before the volumes of its restore are available',
    file: GUARDS,
    find: '?.isReady === true',
    replace: ' !== undefined',
    story: 'EC2 throttles the volumes of a restore',
    rule: 'untouched',
  },
  {
    name: 'launch a pet before the tags of its restore are raised',
    file: 'lib/core/plan/capacity/disks-for-slot.ts',
    find: 'if (record?.unranked)',
    replace: 'if (false)',
    story: 'the tags of a restore are throttled, and the table is lost',
    rule: 'kept',
  },
  {
    name: 'adopt the pending volume of a restore',
    file: RESTORE,
    find: 'restoreRankOf(volume) < 0;',
    replace: 'false;',
    story: 'a restore fails at its second volume, and the table is lost with the first',
    rule: 'whole',
  },
  {
    name: 'adopt a restored volume without the rest of its set',
    file: RESTORE,
    find: '[rank, ...names]',
    replace: '[rank]',
    also: [
      {
        file: 'lib/app/pass/volumes/adopt-volumes.ts',
        find: 'isDoubtful ? await snapshotsOf(state) : []',
        replace: '[]',
      },
    ],
    story: 'a restored volume is lost with the table',
    rule: 'whole',
  },
  {
    name: 'create an empty volume in the place of one that snapshots show',
    file: 'lib/app/pass/volumes/adopt-volumes.ts',
    find: 'isDoubtful ? await snapshotsOf(state) : []',
    replace: '[]',
    story: 'a volume is lost with the table',
    rule: 'whole',
  },
];

export const SNAPSHOT_MUTANTS: readonly AnyMutant[] = [
  ofExpiry("expire others' snapshots", 'not its own', 'set.reason !== undefined && ', ''),
  ofExpiry(
    'expire copies of snapshots',
    'not its own',
    'tags[SNAPSHOT_SET_TAG] === description\n    ? SNAPSHOT_SET_REASONS.find((it) => description',
    'true ? SNAPSHOT_SET_REASONS.find((it) => tags[SNAPSHOT_SET_TAG]?',
  ),
  ofExpiry("expire another pet's snapshots", 'of another pet', ' && set.slot === slot', ''),
  ofExpiry('expire manual snapshots', 'manual', "reason !== 'manual'", 'true'),
  ofExpiry('expire pending snapshots', 'pending', "state === 'pending' || at", 'at'),
  ofExpiry('expire all sets but one', 'among the newest', 'scheduled.at(-keep)', 'scheduled.at(-1)'),
  ofExpiry(
    'expire in favour of sets that have not completed',
    'among the newest',
    "own.filter(({ state }) => state === 'completed')",
    'own',
  ),
  ofExpiry('expire in favour of unscheduled sets', 'among the newest', "reason === 'scheduled'", 'true'),
  ofExpiry('expire by count alone', 'too recent', 'keep * everySeconds * 1000', '0'),
  ofExpiry(
    "expire a disk's last snapshot",
    'the last of its disk',
    'isLast && !isOfYoungDisk(snapshot)',
    'false',
  ),
  ofExpiry(
    'expire a last snapshot without the young mark',
    'the last of its disk',
    "tags[NEW_INSTANCE_SNAPSHOT_TAG] === 'true' && ",
    '',
  ),
  ofExpiry(
    'expire the last snapshot of a persistent volume',
    'the last of its disk',
    ' && tags[VOLUME_TAG] === undefined',
    '',
  ),
  ofExpiry('expire any number at once', 'too many at once', 'count <= MAX_EXPIRED_PER_VOLUME', 'true'),
  ...OF_STORIES,
];
