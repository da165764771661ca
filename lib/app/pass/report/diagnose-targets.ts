import type { InstanceRecord } from '../../../core/member/instance.js';
import type { Cause } from '../../../core/problem/cause.js';
import { jsonObjectOrEmpty } from '../../../core/revision/candidate.js';
import { readTargetGroups } from '../../health/read-target-groups.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns the cause if a target group keeps a member from becoming healthy without reporting it unhealthy, for example because the
 * target group is missing or unused.
 */
export const diagnoseBlockingTargetGroup = async (
  state: PassState,
  member: InstanceRecord | undefined,
): Promise<Cause | undefined> => {
  const { runtime, revision, records } = state;
  const readings = [...(await readTargetGroups(runtime.targetGroups, revision.targetGroups ?? []))];
  const [missing] = readings.find(([, { kind }]) => kind === 'missing') ?? [];
  if (missing !== undefined) return { kind: 'target-group-missing', resource: missing };
  if (member === undefined) return undefined;
  for (const [resource, reading] of readings) {
    const stateOf = ({ id }: InstanceRecord) =>
      reading.kind === 'read' ? reading.health.get(id)?.state : 'unavailable';
    const own = stateOf(member);
    const failing = { kind: 'target-group-failing', resource } as const;
    if (own === 'unavailable') return reading.kind === 'read' ? failing : { ...failing, calls: reading.call };
    if (own === undefined && state.probed?.unregistered?.has(member.id))
      return { ...failing, calls: 'elasticloadbalancing:RegisterTargets' };
    if (own !== 'unused' || member.state !== 'running') continue;
    // If another member's target is in use, the target group has a listener, so this member is unused because its zone is not
    // enabled.
    const isInUse = records.some((other) => (stateOf(other) ?? 'unused') !== 'unused');
    const hasSubnets = jsonObjectOrEmpty(revision.spec.instance.properties).Subnets !== undefined;
    const key = isInUse && hasSubnets ? { key: 'Instance.Properties.Subnets' } : {};
    return { kind: 'target-group-unused', resource, zone: member.zone, ...key };
  }
  return undefined;
};
