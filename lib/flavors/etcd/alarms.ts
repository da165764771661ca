import type { EtcdMemberReport } from './member-status.js';

const EFFECTS: Readonly<Record<string, string>> = {
  NOSPACE:
    'its database is full and refuses writes; compact it, defragment it and run "etcdctl alarm disarm"',
  CORRUPT: 'the data of its members differs',
};

/** Describes the active alarms for an operator; `undefined` when there are none. */
export const etcdAlarmText = ({ alarms }: EtcdMemberReport): string | undefined =>
  alarms
    .map((name) => `etcd has the alarm ${name}${name in EFFECTS ? `: ${EFFECTS[name]}` : ''}`)
    .join('; ') || undefined;
