import { ELECTION_STATE, type InstanceCellStatus } from '../../protocol.js';
import { CELL_STATUS_STYLES } from '../format/bucket.js';
import { KEYBOARD_SHORTCUTS } from '../state/shortcuts.js';
import { CellMark } from './cell-mark.js';
import { Dialog } from './dialog.js';

const MEANINGS: Readonly<Record<InstanceCellStatus, string>> = {
  healthy: 'Passes its health checks and has the current config.',
  outdated: 'Healthy, with an older config. A rollout replaces it.',
  surplus: 'Healthy, but its logical ID is no longer declared.',
  launching: 'Ordered from EC2. There is no instance yet.',
  blocked: 'Ordered, but the launch cannot succeed.',
  booting: 'Not healthy yet, and within its grace period.',
  waiting: 'Waits for its BeforeService hook.',
  unhealthy: 'Fails its health checks.',
  'no-quorum': 'Cannot serve, because its cluster has no quorum.',
  unknown: 'Its health cannot be checked. It is not replaced for that.',
  absent: 'EC2 does not show it, but it may still be running.',
  standby: 'A user took it out of service. Holdfast does not terminate it.',
  stopped: 'A user stopped it. Holdfast does not terminate it.',
  warm: 'In the warm pool. It does not count toward the size.',
  leaving: 'It is being drained or terminated.',
  terminating: 'EC2 is shutting it down.',
  missing: 'Declared, but neither running nor ordered.',
  later: 'Will be launched after the rollout.',
};

const STATES = {
  converged: 'Every declared instance exists, is healthy and has the current config.',
  'converged, in amber': 'The group is converged, but has a warning, which its card explains.',
  unchecked: 'Nothing checks the software, so the instances are grey, and only known to run.',
  progressing: 'The group converges by itself: it is launching, repairing or updating.',
  down: 'The group has served, and now has no healthy instance.',
  'may be down': 'No instance is known to be healthy, but some cannot be checked, and may still serve.',
  'cluster down': 'The members have no quorum, so the cluster does not serve.',
  [ELECTION_STATE]: 'The cluster has no leader, and a majority may still elect one within seconds.',
};

const TERMS = {
  kept: 'The volume waits for the next instance of its pet.',
  'kept for undo': 'The pet had the volume before its last restore.',
  unused: 'No pet gets the volume. It is billed until you delete it.',
  replacement: 'The snapshot was taken before Holdfast replaced the instance.',
  unverified: 'The client supplied the name of this author, and AWS has not confirmed it.',
};

const Definitions = ({
  title,
  of,
}: {
  readonly title: string;
  readonly of: Readonly<Record<string, string>>;
}) => (
  <>
    <h3>{title}</h3>
    <dl class="shortcuts">
      {Object.entries(of).map(([name, meaning]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{meaning}</dd>
        </div>
      ))}
    </dl>
  </>
);

/** Explains the states and the cells, and lists every shortcut. */
export const HelpDialog = () => (
  <Dialog title="Help" isWide>
    <div class="dialog-body help">
      <section>
        <h3>Squares</h3>
        <dl class="picture large meanings">
          {(Object.entries(MEANINGS) as [InstanceCellStatus, string][]).map(([bucket, meaning]) => (
            <div key={bucket}>
              <dt>
                <span class={`cell is-${bucket}`}>
                  <CellMark bucket={bucket} />
                </span>
                {CELL_STATUS_STYLES[bucket].word}
              </dt>
              <dd class="soft">{meaning}</dd>
            </div>
          ))}
          <div>
            <dt>
              <span class="cell is-healthy leads">
                <CellMark bucket="healthy" isLeader />
              </span>
              leader or primary
            </dt>
            <dd class="soft">Leads its cluster. A rollout replaces it last.</dd>
          </div>
          <div>
            <dt>
              <span class="cell is-healthy is-spot" />
              Spot
            </dt>
            <dd class="soft">A Spot Instance is round, in any state.</dd>
          </div>
        </dl>
      </section>
      <section>
        <Definitions title="States" of={STATES} />
        <Definitions title="Volumes, snapshots and authors" of={TERMS} />
        <h3>Keys</h3>
        <dl class="shortcuts">
          {KEYBOARD_SHORTCUTS.map(({ keys, does }) => (
            <div key={does}>
              <dt>
                {keys.map((key) => (
                  <kbd key={key}>{key}</kbd>
                ))}
              </dt>
              <dd>{does}</dd>
            </div>
          ))}
        </dl>
      </section>
    </div>
  </Dialog>
);
