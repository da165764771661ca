import type { LogicalId } from '../base/ids.js';
import { type Allocation, declaredSize } from './group-spec.js';

export interface AllocationChange {
  readonly from: Allocation;
  readonly to: Allocation;
  /** Members that a rolling update replaces. */
  readonly outdated: number;
  /** Members that a rolling update keeps. */
  readonly upToDate: number;
  /** The number of instances that a decrease in size terminates; set if some declared instances are missing. */
  readonly ends?: number;
  /** The number of instances that an increase in size launches; set if the commit adopts other instances. */
  readonly adds?: number;
  /** New pets are launched while undeclared ones still run, also before a rolling update. */
  readonly addsFirst?: boolean;
  /** The logical IDs that currently have an instance; absent if that is not known. */
  readonly present?: ReadonlySet<LogicalId>;
}

/** InfraKit's plan string for a group that was not managed before. */
export const explainNewGroup = (to: Allocation): string => `Managing ${declaredSize(to)} instances`;

/**
 * InfraKit's plan string for a change of a managed group, word for word unless that would be untrue. An exchange of logical IDs,
 * which the sizes hide and InfraKit refuses, gets a line of its own.
 */
export const explainGroupChange = (change: AllocationChange): string => {
  const headline = headlineOf(change);
  const exchange = explainExchange(change);
  if (exchange === undefined) return headline;
  return headline === 'Noop' ? exchange : `${headline}\n${exchange}`;
};

const headlineOf = ({ from, to, outdated, upToDate, ends, adds, addsFirst }: AllocationChange): string => {
  const before = declaredSize(from);
  const after = declaredSize(to);
  const [fewer, more] = [ends ?? before - after, adds ?? after - before];
  if (after < before) {
    const shrink =
      fewer > 0
        ? `Terminating ${fewer} instances to reduce the group size to ${after}`
        : `Reducing the group size to ${after}, which terminates no instance`;
    const rolled = Math.min(outdated, Math.max(0, after - upToDate));
    return rolled > 0 ? `${shrink}, then performing a rolling update on ${rolled} instances` : shrink;
  }
  const roll = outdated > 0 ? `erforming a rolling update on ${outdated} instances` : '';
  if (after > before) {
    if (more <= 0) return `${roll ? `P${roll}, i` : 'I'}ncreasing the group size to ${after}`;
    const grow = `dding ${more} instances to increase the group size to ${after}`;
    if (roll && addsFirst) return `A${grow}, then p${roll}`;
    return roll ? `P${roll}, then a${grow}` : `A${grow}`;
  }
  return roll ? `P${roll}` : 'Noop';
};

const explainExchange = ({ from, to, present, addsFirst }: AllocationChange): string | undefined => {
  if (from.kind !== 'logicalIds' || to.kind !== 'logicalIds') return undefined;
  const come = to.logicalIds.filter((id) => !from.logicalIds.includes(id));
  const go = from.logicalIds.filter((id) => !to.logicalIds.includes(id));
  if (come.length === 0 || go.length === 0) return undefined;
  const [ended, empty] = [
    go.filter((id) => present?.has(id) !== false),
    go.filter((id) => present?.has(id) === false),
  ];
  const steps = [
    ...(ended.length > 0 ? [`terminating ${ended.join(', ')}`] : []),
    ...(empty.length > 0 ? [`removing ${empty.join(', ')} without an instance`] : []),
  ].join(', ');
  const adding = `adding ${come.join(', ')}`;
  return `Exchanging logical IDs: ${addsFirst ? `${adding} first, then ${steps}` : `${steps}, ${adding}`}`;
};
