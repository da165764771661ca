import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { AuthorisedCall } from '../../../lib/local/authorise.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import type { PlaneName } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import type { SimulatedWorld } from '../runner/world.js';
import { propertiesOf } from './budget.js';
import type { Checks } from './checks.js';

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly models: SimulatedMachines | undefined;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: SimulatedWorld['truth'];
}

/** The control plane must know a member's disk and its group's declaration once they have lasted this long. */
const HEALTH_VALID_MS = 400_000;

/**
 * No command may remove a member from its cluster's list if its slot is declared and its volume exists, because it returns with its
 * data. Members are read from the cluster's model, and volumes from EC2's.
 */
export const witnessKept = ({ cloud, models, planes, truth, check }: Parts) => {
  const { clock, ec2 } = cloud;
  /** The last member that was in service with each volume for long enough. */
  const served = new Map<string, string>();
  const look = () => {
    const voters = new Set(
      (models?.clusters() ?? []).flatMap(({ members, decides }) =>
        members.flatMap((it) => (it.votes && it.reachable && decides ? [it.instance] : [])),
      ),
    );
    for (const { id, attachment } of ec2.volumes())
      if (attachment && voters.has(attachment.instance) && clock.now() - attachment.at > HEALTH_VALID_MS)
        served.set(id, attachment.instance);
  };
  const comesBack = (instance: string): boolean => {
    const volume = ec2
      .volumes()
      .find(({ id, state }) => served.get(id) === instance && (state === 'available' || state === 'in-use'));
    const { tags = {} } = volume ?? {};
    const plane = Object.values(planes).find(({ stack }) => stack === tags['holdfast.stack']);
    const group = plane?.table.groups.get(tags['infrakit.group'] ?? '');
    if (volume === undefined || plane === undefined || group === undefined) return false;
    // While no answer of the member arrives, the control plane cannot know that its volume has its data.
    if (!truth.exceptions.servedWith.has(volume.id)) return false;
    const { Allocation, Instance } = Object(propertiesOf(plane.table, group));
    return (
      group.watch === 'watched' &&
      clock.now() - (group.history[0]?.at ?? 0) > HEALTH_VALID_MS &&
      (group.volumes ?? []).some(({ id }) => id === volume.id) &&
      Instance?.Properties?.Volumes !== undefined &&
      (Allocation?.LogicalIDs ?? []).includes(tags['infrakit.logical_id'])
    );
  };
  /** The last member in service with the volumes of a server, which is known as `id=address`. */
  const lastAt = (server: string) =>
    ec2
      .volumes()
      .filter(({ tags }) => server.endsWith(`=${tags['infrakit.logical_id']}`))
      .flatMap(({ id }) => served.get(id) ?? []);
  const named = (document: string, parameters: Readonly<Record<string, readonly string[]>>) => {
    const members = (models?.clusters() ?? []).flatMap((cluster) => cluster.members);
    if (/(?:etcd|zookeeper)-drain$/.test(document)) return parameters.Instance ?? [];
    if (document.endsWith('zookeeper-tidy'))
      return (parameters.Servers?.[0] ?? '').split(' ').flatMap(lastAt);
    const removed = document.endsWith('etcd-tidy') ? parameters.Members : parameters.Names;
    const names = (removed?.[0] ?? '').split(' ');
    return members.filter(({ name }) => names.includes(name)).map(({ instance }) => instance);
  };
  return {
    call: ({ operation, input }: Pick<AuthorisedCall, 'operation' | 'input'>): void => {
      if (operation === 'DescribeVolumes') look();
      if (operation !== 'SendCommand') return;
      const { DocumentName = '', Parameters = {} } = Object(input);
      for (const instance of named(DocumentName, Parameters))
        check('listed', !comesBack(instance), () => `${DocumentName}: ${instance} comes back with its data`);
    },
  };
};

/** Undeclared members do not count against the ceiling when a member returns to this place with its data. */
export const returnsWithData = (group: GroupRecord | undefined, slot: string | undefined): boolean =>
  group?.volumes?.some((volume) => volume.slot === slot && volume.current) ?? false;
