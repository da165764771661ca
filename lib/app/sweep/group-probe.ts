import { NotFoundError } from '../../core/base/errors.js';
import { logicalId, type SpecHash } from '../../core/base/ids.js';
import type { InstanceDescription } from '../../core/member/instance.js';
import { LOGICAL_ID_TAG } from '../../core/member/tags.js';
import type { Revision } from '../../core/spec/group-spec.js';
import type { Flavor, FlavorMember, HealthProbe } from '../../ports/flavor.js';
import type { GroupSummary } from '../../ports/group-store.js';
import { buildFlavorContext } from '../health/ask-flavor.js';
import type { CommandProbe } from '../health/run-probe.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';

/** The health check that the periodic sweep runs on a group's nodes, with the group's running members. */
export interface GroupNodeHealthCheck {
  readonly group: GroupSummary;
  readonly flavor: Flavor;
  readonly revision: Revision;
  readonly running: readonly InstanceDescription[];
  readonly members: readonly FlavorMember[];
  readonly probe: HealthProbe;
}

export const buildGroupNodeHealthCheck = async (
  runtime: Runtime,
  group: GroupSummary,
  specHash: SpecHash,
  running: readonly InstanceDescription[],
): Promise<GroupNodeHealthCheck> => {
  const revision = await loadRevision(runtime, { id: group.id, specHash, revision: group.revision });
  const { plugin, properties } = revision.spec.flavor;
  const flavor = runtime.flavors.find(plugin);
  if (flavor === undefined) throw new NotFoundError(`no flavor "${plugin}"`);
  const members = running.map(asMember);
  const probe = flavor.probe(properties, buildFlavorContext(runtime, revision), members);
  return { group, flavor, revision, running, members, probe };
};

const asMember = ({ id, tags, privateIp }: InstanceDescription): FlavorMember => {
  const slot = tags[LOGICAL_ID_TAG];
  return {
    id,
    ...(slot === undefined ? {} : { logicalId: logicalId(slot) }),
    ...(privateIp === undefined ? {} : { privateIp }),
  };
};

export const probePartsOf = (probe: HealthProbe): readonly HealthProbe[] =>
  probe.kind === 'several' ? probe.probes.flatMap(probePartsOf) : [probe];

export const nodeCommandPartsOfProbe = (probe: HealthProbe): readonly CommandProbe[] =>
  probePartsOf(probe).filter((part) => part.kind === 'each' || part.kind === 'speakers');

/** Returns a key that is equal for health check commands that give the same output on a node. */
export const commandProbeBatchKey = ({ command, ...probe }: CommandProbe): string =>
  JSON.stringify([
    command.document,
    Object.entries(command.parameters).sort(),
    probe.kind === 'speakers' ? probe.speakers.path : '',
  ]);
