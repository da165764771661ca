import { useEffect, useRef } from 'preact/hooks';
import { containsMessage } from '../../../core/text/repeats.js';
import type { GroupDetail, InstanceCell, InstanceExemptionMode } from '../../protocol.js';
import { awsLinks } from '../format/aws-links.js';
import { CELL_STATUS_STYLES, cellStatusLabel } from '../format/bucket.js';
import { leaderRoleText } from '../format/cluster.js';
import { marketLabelOf } from '../format/instance-order.js';
import { isActionOffered } from '../format/offers.js';
import { timeAgoText, timeOrDateText, timeUntilText } from '../format/time.js';
import { describeSecondInstanceInSquare, findSquareByKey } from '../format/zones.js';
import { runActionAndReport } from '../state/act.js';
import { confirmPlannedAction } from '../state/planned.js';
import {
  activeFaults,
  controlPlaneTime,
  eventFilter,
  isLocalCloud,
  readOnlyReason,
  selectedCellKey,
  sideTab,
} from '../state/store.js';
import { ProtectStandbyDetachButtons } from './aside-actions.js';
import { HealthHistory } from './health-history.js';
import { MessageText } from './message-text.js';

const ASIDE_WORDS: Readonly<Record<InstanceExemptionMode, string>> = {
  protected: 'Protected until',
  standby: 'In standby until',
  detached: 'Being detached; first reminder at',
};

/** The selected instance, and its actions. */
export const InstancePanel = ({ group }: { readonly group: GroupDetail }) => {
  const key = selectedCellKey.value;
  const panel = useRef<HTMLElement>(null);
  // Scrolls the panel into view, because the table row that opened it can be far below.
  useEffect(() => {
    panel.current?.scrollIntoView({ block: 'nearest' });
  }, [key]);
  const place = key === undefined ? undefined : findSquareByKey(group.cells, group.declared, key);
  if (place === undefined) return null;
  const { cell, beside } = place;
  return (
    <section ref={panel} class="instance" aria-label="Instance">
      <header>
        <h2 class="code">{cell.instance ?? 'no instance'}</h2>
        <span class={CELL_STATUS_STYLES[cell.bucket].tone}>{cellStatusLabel(cell)}</span>
        {cell.standIn === undefined ? null : <span class="chip still">{cell.standIn}</span>}
        <button
          type="button"
          class="button plain"
          aria-label="Close instance"
          onClick={() => {
            selectedCellKey.value = undefined;
          }}
        >
          Close
        </button>
      </header>
      <p>
        <MessageText text={cell.reason} />
      </p>
      {cell.replacedAt === undefined ? null : (
        <p class="doubt">
          Replacement, unless it recovers: {timeUntilText(cell.replacedAt, controlPlaneTime.value)}
        </p>
      )}
      {beside === undefined ? null : <Beside cell={beside} />}
      {(cell.aside ?? []).map(({ as, until, reason }) => (
        <p key={as} class="doubt">
          {ASIDE_WORDS[as]} {timeOrDateText(until, controlPlaneTime.value)}: <bdi>{reason}</bdi>
        </p>
      ))}
      {cell.waitsFor === undefined || containsMessage(cell.reason, cell.waitsFor.hook) ? null : (
        <p class="doubt">
          Waiting for the hook {cell.waitsFor.hook} until{' '}
          {timeOrDateText(cell.waitsFor.until, controlPlaneTime.value)}
        </p>
      )}
      <Facts cell={cell} />
      {cell.instance === undefined ? null : <HealthHistory instance={cell.instance} cell={cell} />}
      {cell.instance === undefined ? null : <Actions group={group} instance={cell.instance} cell={cell} />}
    </section>
  );
};

/** Names the other instance in the same square, while one replaces the other. */
const Beside = ({ cell }: { readonly cell: InstanceCell }) => (
  <p class="soft">
    Shares its square with{' '}
    {cell.instance === undefined ? (
      describeSecondInstanceInSquare(cell)
    ) : (
      <button
        type="button"
        class="link"
        onClick={() => {
          selectedCellKey.value = cell.instance;
        }}
      >
        {describeSecondInstanceInSquare(cell)}
      </button>
    )}
  </p>
);

const Facts = ({ cell }: { readonly cell: InstanceCell }) => {
  const facts = [
    ['Logical ID', cell.logicalId],
    ['Role', cell.leader ? leaderRoleText(cell.role) : cell.role],
    ['State', cell.state],
    ['Health', cell.unchecked && cell.health === 'healthy' ? 'unchecked' : cell.health],
    ['Zone', cell.zone],
    ['Type', cell.type],
    ['Market', cell.instance === undefined ? undefined : marketLabelOf(cell)],
    ['Address', cell.privateIp],
    ['Config', configText(cell)],
    [
      'Launched',
      cell.launchedAt === undefined
        ? undefined
        : `${timeAgoText(cell.launchedAt, controlPlaneTime.value)}, ${timeOrDateText(cell.launchedAt, controlPlaneTime.value)}`,
    ],
  ] as const;
  return (
    <dl class="pairs">
      {facts.map(([name, value]) =>
        value === undefined ? null : (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ),
      )}
    </dl>
  );
};

const configText = ({ configHash, upToDate, adoptedAsIs }: InstanceCell): string | undefined => {
  if (configHash === undefined) return undefined;
  const other = adoptedAsIs ? ', adopted as is' : ', outdated';
  return `${configHash.slice(0, 8)}${upToDate === undefined ? '' : upToDate ? ', up to date' : other}`;
};

interface ActionsProps {
  readonly group: GroupDetail;
  readonly instance: string;
  readonly cell: InstanceCell;
}

const Actions = ({ group, instance, cell }: ActionsProps) => (
  <div class="buttons">
    <button
      type="button"
      class="button"
      onClick={() => {
        eventFilter.value = instance;
        sideTab.value = 'events';
        // On a narrow screen the events are below the group.
        document.querySelector('.side')?.scrollIntoView({ block: 'nearest' });
      }}
    >
      Show events
    </button>
    <ProtectStandbyDetachButtons group={group} instance={instance} cell={cell} />
    {isActionOffered(group, 'replace') && cell.bucket !== 'terminating' ? (
      <button
        type="button"
        class="button danger"
        disabled={readOnlyReason.value !== undefined}
        onClick={() => askReplace(group.id, instance, cell)}
      >
        {cell.retained ? 'Terminate…' : 'Replace…'}
      </button>
    ) : null}
    {isLocalCloud.value ? <Break instance={instance} cell={cell} /> : <Elsewhere cell={cell} />}
  </div>
);

/** Links to the instance in the EC2 console and in Session Manager. */
const Elsewhere = ({ cell }: { readonly cell: InstanceCell }) => {
  const links = awsLinks(cell);
  if (links === undefined) return null;
  return (
    <>
      <a class="button" href={links.instance} target="_blank" rel="noreferrer">
        EC2 console ↗
      </a>
      <a class="button" href={links.shell} target="_blank" rel="noreferrer">
        Shell ↗
      </a>
    </>
  );
};

const askReplace = (group: string, instance: string, { retained }: InstanceCell): Promise<void> => {
  const verb = retained ? 'Terminate' : 'Replace';
  const line = retained
    ? 'The retained instance is terminated without its hook, and its logs and data are lost. Another instance has its place already.'
    : 'The instance is drained, terminated and replaced, as soon as the budget and the quorum allow.';
  return confirmPlannedAction(
    { kind: 'replace', group, instances: [instance] },
    { title: `${verb} ${instance}?`, lines: [line], verb },
  );
};

/** The label of each fault, and of the action that ends it. */
const FAULTS = {
  reconnect: 'Reconnect',
  start: 'Start',
  kill: 'Kill its software',
  'cut-off': 'Cut off',
  stop: 'Stop',
  terminate: 'Terminate',
} as const;

/** The buttons that inject a fault into an instance, bypassing the control plane. */
const Break = ({ instance, cell }: Omit<ActionsProps, 'group'>) => {
  const isCutOff = activeFaults.value?.cutOff.includes(instance) ?? false;
  const kinds: readonly (keyof typeof FAULTS)[] =
    cell.state === 'stopped'
      ? ['start', 'terminate']
      : isCutOff
        ? ['reconnect', 'kill', 'stop', 'terminate']
        : ['kill', 'cut-off', 'stop', 'terminate'];
  return (
    <fieldset class="buttons break" aria-label="Inject a fault">
      <span class="soft">Inject a fault:</span>
      {kinds.map((kind) => (
        <button
          key={kind}
          type="button"
          class="button"
          onClick={() => runActionAndReport({ kind, instance })}
        >
          {FAULTS[kind]}
        </button>
      ))}
    </fieldset>
  );
};
