import type { RunInstancesCommandInput, TerminateInstancesRequest } from '@aws-sdk/client-ec2';
import type { AuthorisedCall } from '../../../lib/local/authorise.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { BY_HAND } from '../generators/request-of.js';
import type { PlaneName } from '../generators/story.js';
import type { Plane } from '../runner/plane.js';
import type { Checks } from './checks.js';
import { checkTags } from './tag-witness.js';
import type { Truth } from './truth.js';

const LIVE: ReadonlySet<string> = new Set(['pending', 'running', 'stopping', 'stopped']);

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
  /** How old a read of EC2 may be. */
  readonly lagMs: number;
}

/** Checks every call of a function before it takes effect: the resources that it names, and whether the ledger has an order for it. */
export const witnessCalls = (parts: Parts) => {
  const { cloud, planes, truth, check } = parts;
  const { adopted } = truth.exceptions;
  const ordered = (plane: Plane, kind: 'launch' | 'start' | 'end', id: string): boolean =>
    [...plane.table.groups.values()].some(({ orders }) =>
      orders.some((order) => {
        if (order.kind === 'launch') return kind === 'launch' && order.id === id;
        return (kind === 'start') === (order.kind === 'start') && kind !== 'launch' && order.instance === id;
      }),
    );
  const wasOrdered = ({ table }: Plane, id: string): boolean =>
    [...table.instances.values()].some((records) => records.get(id)?.value.destroyedByUs);
  const checks: Readonly<Record<string, (plane: Plane, input: never) => void>> = {
    RunInstances: (plane, { ClientToken, DryRun, TagSpecifications }: RunInstancesCommandInput) => {
      const isByHand = TagSpecifications?.some(({ Tags }) => Tags?.some(({ Key }) => Key === BY_HAND));
      if (!DryRun && !isByHand)
        check(
          'ledger',
          ordered(plane, 'launch', ClientToken ?? ''),
          () => `${plane.stack} launches with token ${ClientToken}, which no open order has`,
        );
    },
    TerminateInstances: (plane, { InstanceIds = [], Force }: TerminateInstancesRequest) => {
      for (const id of InstanceIds) {
        const tags = cloud.ec2.instance(id)?.tags;
        // The tags of a terminated instance fade, and an adopted one had no owner's tag at its launch.
        const hasFaded =
          cloud.ec2.instance(id)?.state === 'terminated' && adopted.has(id) && !tags?.['holdfast.stack'];
        if (tags !== undefined)
          check('stranger', isOwned(plane, id) || hasFaded, () => `${plane.stack} terminates ${id}`);
        if (cloud.ec2.books.get(id)?.foreign)
          check('stranger', adopted.has(id), () => `${plane.stack} terminates ${id}, which it never adopted`);
        // A forced call follows an order that is closed. The rule `power` judges it.
        const isRepeated =
          Force === true && wasOrdered(plane, id) && !LIVE.has(cloud.ec2.books.get(id)?.state ?? '');
        check(
          'ledger',
          isRepeated || ordered(plane, 'end', id) || truth.endedByHand.has(id),
          () => `${plane.stack} terminates ${id}, which no open order does`,
        );
      }
    },
    StartInstances: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds) {
        check('stranger', isOwned(plane, id), () => `${plane.stack} starts ${id}`);
        check(
          'ledger',
          ordered(plane, 'start', id),
          () => `${plane.stack} starts ${id}, which no open order does`,
        );
      }
    },
    StopInstances: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds) {
        const tags = cloud.ec2.instance(id)?.tags ?? {};
        check('stranger', isOwned(plane, id), () => `${plane.stack} stops ${id}`);
        checkTags(parts, id, `${plane.stack} stops ${id}`);
        if (LIVE.has(cloud.ec2.instance(id)?.state ?? ''))
          check(
            'warm',
            tags['holdfast.warm'] !== undefined,
            () => `${plane.stack} stops ${id}, which serves`,
          );
      }
    },
    AttachVolume: (plane, { InstanceId: id = '' }: { InstanceId?: string }) =>
      checkTags(parts, id, `${plane.stack} attaches a volume to ${id}`),
    CreateTags: (
      plane,
      { Resources = [], Tags = [] }: { Resources?: readonly string[]; Tags?: readonly { Key?: string }[] },
    ) => {
      for (const id of Resources) {
        const tags = truth.tagsOf(id);
        // The instance is terminated, and its tags fade.
        if (tags === undefined) continue;
        const owner = tags['holdfast.stack'];
        check(
          'stranger',
          owner === undefined || owner === plane.stack,
          () => `${plane.stack} tags ${id} of ${owner}`,
        );
        // Reads may not show yet that an instance which a user has chosen has lost that tag.
        if (owner === undefined)
          check(
            'stranger',
            tags['infrakit.group'] !== undefined || adopted.has(id),
            () => `${plane.stack} tags ${id}, which has no group`,
          );
        if (!adopted.has(id) && Tags.some(({ Key }) => Key === 'holdfast.stack')) adopted.set(id, '');
      }
    },
    SendCommand: (plane, { InstanceIds = [] }: { InstanceIds?: readonly string[] }) => {
      for (const id of InstanceIds)
        check('stranger', isOwned(plane, id), () => `${plane.stack} commands ${id}`);
    },
  };
  /** The tag at launch counts too: an order is still settled when a tag is removed after it. `checkTags` judges the order. */
  const isOwned = ({ stack }: Plane, id: string): boolean => {
    const entry = cloud.ec2.books.get(id);
    const launched = entry !== undefined && !entry.foreign && entry.tagsAtLaunch['holdfast.stack'] === stack;
    return (launched && !truth.isDetached(id)) || cloud.ec2.instance(id)?.tags['holdfast.stack'] === stack;
  };
  return {
    call: ({ principal, operation, input }: AuthorisedCall): void => {
      const plane = Object.values(planes).find(({ stack }) => principal.startsWith(`${stack}-`));
      // The operation's name determines the SDK's type of the input.
      if (plane !== undefined) checks[operation]?.(plane, input as never);
    },
  };
};
