import type { DataCause } from '../../problem/cause.js';
import {
  type Advice,
  change,
  checkMembers,
  ec2,
  edit,
  events,
  type Incident,
  losing,
  run,
  terminate,
  unhealthy,
  wait,
} from './step.js';

export const declareRemovedCopy = (it: Incident) =>
  it.removedCopy !== undefined &&
  edit(
    it,
    'Allocation.LogicalIDs',
    `declare ${it.removedCopy} again: its volume has a copy of the data, which flavor recover can then use`,
  );

export const enlargeVolume = (it: Incident) =>
  it.sizeKey !== undefined && edit(it, it.sizeKey, 'raise the size if the volume is full; its data stays');

export const recoverCommand = ({ group, survivor }: Incident): string =>
  `flavor recover ${group}${survivor === undefined ? '' : ` --survivor ${survivor}`}`;

const copyAgain = (it: Incident) => {
  const { group, resource = '' } = it;
  const precondition = 'the other members are healthy';
  return [
    change(
      'volume',
      `to copy the data again, take all of the following steps. First remove the tag holdfast.volume from ${resource}; its data stays`,
      ec2(it, `delete-tags --resources ${resource} --tags Key=holdfast.volume`),
    ),
    ...resource
      .split(' ')
      .map((volume) =>
        losing(
          run(`volume forget ${group} ${volume}`, 'gives the next instance an empty volume'),
          precondition,
          'the use of the old volume',
        ),
      ),
    terminate(it, precondition) ||
      wait(
        'the next instance copies the data. If one has launched on the old volume by now, replace it with holdfast group destroy-instance',
      ),
  ];
};

export const DATA_ADVICE: Advice<DataCause> = {
  'stale-data': (it) => [
    wait(
      'a stale member starts once a leader is confirmed, or a current member has reported none for five minutes',
      it.retryAt,
    ),
    checkMembers(it),
    it.survivor === undefined
      ? change(
          'instance',
          'repair the members with current data; if none can start, stop them to allow a recovery',
        )
      : losing(
          run(recoverCommand(it), 'starts the stale member as the leader'),
          'no member with current data can return',
          'all writes since it fell behind',
        ),
  ],
  'only-old-data': (it) => [
    checkMembers(it),
    declareRemovedCopy(it),
    losing(
      run(recoverCommand(it), 'starts a new cluster with the old data of this member'),
      'no newer copy exists',
      'all writes since it fell behind',
    ),
  ],
  'bad-data': (it) => [
    unhealthy(it),
    enlargeVolume(it),
    ...(it.canCopy
      ? copyAgain(it)
      : [
          change(
            'volume',
            `repair the data on ${it.resource}, or restore it (docs/tasks/volumes.md#backup-and-restore)`,
          ),
        ]),
  ],
  // `group protect` stops no repair, and a cluster refuses standby.
  'repair-pending': (it) => [
    it.instance === undefined || it.clusterPath !== undefined
      ? run(`freeze ${it.group} --reason repair`, 'keeps all members until you thaw the group')
      : run(
          `group standby ${it.group} ${it.instance} --reason repair`,
          'keeps it for 24 hours, out of service; --end returns it earlier',
        ),
    it.instances !== undefined &&
      change(
        'instance',
        `or start ${it.instances} again in time`,
        ec2(it, `start-instances --instance-ids ${it.instances}`),
      ),
  ],
  'pet-replaced': (it) => [
    events(it),
    change(
      'data',
      'restore any data from your backup; Volumes would keep it next time (docs/tasks/volumes.md)',
    ),
    wait('this notice ends after a day', it.retryAt),
  ],
  'one-copy': (it) => [
    checkMembers(it),
    change(
      'replication',
      "unless a copy is making progress, check the replicas' logs, their credentials and their route to the leader",
    ),
  ],
};
