import type { GroupSummary } from '../../protocol.js';
import { groupStatusBadge } from '../format/group-status.js';
import { StatusLabel } from './status.js';

/**
 * Shows a group's state. During an outage, the main label names the outage and the state moves to a small badge. A freeze that
 * currently blocks no change gets a badge too, and so does software that nothing checks.
 */
export const GroupStateLabel = ({ group }: { readonly group: GroupSummary }) => (
  <span class="group-state">
    <StatusLabel {...groupStatusBadge(group)} />
    {group.state.outage === undefined || groupStatusBadge(group).word === group.state.name ? null : (
      <span class="chip still">{group.state.name}</span>
    )}
    {group.unchecked ? (
      <span class="chip still" title="Only EC2's status checks judge its instances. Add a HealthCheck.">
        unchecked
      </span>
    ) : null}
    {group.frozen && group.state.name !== 'frozen' ? <span class="chip busy">frozen</span> : null}
  </span>
);
