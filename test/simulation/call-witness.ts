import type { AuthorisedCall } from '../../lib/local/authorise.js';
import type { LocalCloud } from '../../lib/local/local-cloud.js';
import type { Plane } from './plane.js';
import type { PlaneName } from './story.js';
import type { Truth } from './truth.js';
import type { Rule } from './violation.js';

const LIVE: ReadonlySet<string> = new Set(['pending', 'running', 'stopping', 'stopped']);

interface Parts {
  readonly cloud: LocalCloud;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
  readonly blame: (rule: Rule, message: string) => void;
}

/** Looks at every call of a function before it has any effect: whom it names, and whether the ledger knows of it. */
export const witnessCalls = ({ cloud, planes, truth, blame }: Parts) => {
  const ordered = (plane: Plane, kind: 'launch' | 'start' | 'end', id: string): boolean =>
    [...plane.table.groups.values()].some(({ orders }) =>
      orders.some((order) => {
        if (order.kind === 'launch') return kind === 'launch' && order.id === id;
        return (kind === 'start') === (order.kind === 'start') && kind !== 'launch' && order.instance === id;
      }),
    );
  const checks: Readonly<Record<string, (plane: Plane, input: never) => void>> = {
    RunInstances: (plane, { ClientToken, DryRun }: { ClientToken?: string; DryRun?: boolean }) => {
      if (!DryRun && !ordered(plane, 'launch', ClientToken ?? ''))
        blame('ledger', `${plane.stack} launches with token ${ClientToken}, which no open order has`);
    },
    TerminateInstances: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds) {
        const tags = cloud.ec2.instance(id)?.tags;
        if (tags !== undefined && !isOwned(plane, id)) blame('stranger', `${plane.stack} terminates ${id}`);
        if (cloud.ec2.books.get(id)?.foreign && !truth.adopted.has(id))
          blame('stranger', `${plane.stack} terminates ${id}, which it never adopted`);
        if (!ordered(plane, 'end', id))
          blame('ledger', `${plane.stack} terminates ${id}, which no open order does`);
      }
    },
    StartInstances: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds) {
        if (!isOwned(plane, id)) blame('stranger', `${plane.stack} starts ${id}`);
        if (!ordered(plane, 'start', id))
          blame('ledger', `${plane.stack} starts ${id}, which no open order does`);
      }
    },
    StopInstances: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds) {
        const tags = cloud.ec2.instance(id)?.tags ?? {};
        if (!isOwned(plane, id)) blame('stranger', `${plane.stack} stops ${id}`);
        else if (LIVE.has(cloud.ec2.instance(id)?.state ?? '') && tags['holdfast.warm'] === undefined)
          blame('warm', `${plane.stack} stops ${id}, which serves`);
      }
    },
    CreateTags: (
      plane,
      { Resources = [], Tags = [] }: { Resources?: readonly string[]; Tags?: readonly { Key?: string }[] },
    ) => {
      for (const id of Resources) {
        const tags = truth.tagsOf(id);
        // It has ended, and its tags fade.
        if (tags === undefined) continue;
        const owner = tags['holdfast.stack'];
        if (owner !== undefined && owner !== plane.stack)
          blame('stranger', `${plane.stack} tags ${id} of ${owner}`);
        // Reads may not show yet that one which a user had chosen has lost that tag.
        if (owner === undefined && tags['infrakit.group'] === undefined && !truth.adopted.has(id))
          blame('stranger', `${plane.stack} tags ${id}, which has no group`);
        if (!truth.adopted.has(id) && Tags.some(({ Key }) => Key === 'holdfast.stack'))
          truth.adopted.set(id, '');
      }
    },
    SendCommand: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds)
        if (!isOwned(plane, id)) blame('stranger', `${plane.stack} commands ${id}`);
    },
  };
  /** By the tag at launch too: others take tags away, and what was asked for stays asked for. */
  const isOwned = ({ stack }: Plane, id: string): boolean => {
    const entry = cloud.ec2.books.get(id);
    const launched = entry !== undefined && !entry.foreign && entry.tagsAtLaunch['holdfast.stack'] === stack;
    return (launched && !truth.isDetached(id)) || cloud.ec2.instance(id)?.tags['holdfast.stack'] === stack;
  };
  return {
    call: ({ principal, operation, input }: AuthorisedCall): void => {
      const plane = Object.values(planes).find(({ stack }) => principal.startsWith(`${stack}-`));
      // The SDK's own types stand behind the operation's name.
      if (plane !== undefined) checks[operation]?.(plane, input as never);
    },
  };
};
