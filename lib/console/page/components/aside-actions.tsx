import type { GroupDetail, InstanceCell, InstanceExemptionMode } from '../../protocol.js';
import { isActionOffered } from '../format/offers.js';
import { runActionAndReport } from '../state/act.js';
import { openConfirmation } from '../state/dialogs.js';
import { readOnlyReason } from '../state/store.js';

interface Way {
  readonly as: InstanceExemptionMode;
  readonly verb: string;
  readonly title: (instance: string) => string;
  readonly lines: readonly string[];
  readonly duration: string;
  /** The label of the button that ends this protection, standby or detachment. */
  readonly end: string;
}

const WAYS: readonly Way[] = [
  {
    as: 'protected',
    verb: 'Protect',
    title: (instance) => `Protect ${instance}`,
    lines: [
      'Scale-in, rolling updates and the maximum lifetime will not terminate this instance. It is still replaced if it becomes unhealthy.',
    ],
    duration: 'Duration',
    end: 'End protection',
  },
  {
    as: 'standby',
    verb: 'Standby',
    title: (instance) => `Put ${instance} in standby`,
    lines: [
      'The instance leaves its target groups and keeps running. Holdfast will not terminate it, even if it becomes unhealthy.',
      'A replacement is launched, unless the instance has a logical ID.',
    ],
    duration: 'Duration',
    end: 'End standby',
  },
  {
    as: 'detached',
    verb: 'Detach',
    title: (instance) => `Detach ${instance}`,
    lines: [
      'The instance leaves its group and is replaced. It keeps running, and is billed, until you terminate it in EC2.',
      'Only the command line can attach it again: see "holdfast group detach".',
    ],
    duration: 'First reminder after',
    end: 'Cancel detach',
  },
];

interface AsideActionsProps {
  readonly group: GroupDetail;
  readonly instance: string;
  readonly cell: InstanceCell;
}

/** The buttons that protect an instance, put it in standby or detach it, or that undo these. */
export const ProtectStandbyDetachButtons = ({ group, instance, cell }: AsideActionsProps) => {
  if (['leaving', 'terminating', 'warm'].includes(cell.bucket)) return null;
  // Buttons that the control plane would refuse are hidden: detaching a declared pet, and protection or standby for an instance
  // that is retained after a failed hook.
  const isDeclaredPet = cell.logicalId !== undefined && cell.bucket !== 'surplus';
  const offered = WAYS.filter(
    ({ as }) => isActionOffered(group, as) && (as === 'detached' ? !isDeclaredPet : !cell.retained),
  );
  return (
    <>
      {offered.map((way) => {
        const isSet = cell.aside?.some(({ as }) => as === way.as) ?? false;
        return (
          <button
            key={way.as}
            type="button"
            class="button"
            disabled={readOnlyReason.value !== undefined}
            onClick={() =>
              isSet
                ? runActionAndReport({ kind: 'take-back', group: group.id, instance, as: way.as })
                : askAside(group.id, instance, way)
            }
          >
            {isSet ? way.end : `${way.verb}…`}
          </button>
        );
      })}
    </>
  );
};

const askAside = (group: string, instance: string, { as, verb, title, lines, duration }: Way): void =>
  openConfirmation({
    title: title(instance),
    lines,
    verb,
    ...(as === 'detached' ? { typed: group } : {}),
    fields: [
      { label: 'Reason', value: '', hint: 'Shown with the instance and in the events' },
      { label: duration, value: '24h', hint: 'For example 30m or 4h; at most 168h' },
    ],
    run: ([reason = '', lasts = '']) =>
      runActionAndReport({ kind: 'set-aside', group, instance, as, reason, for: lasts }),
  });
