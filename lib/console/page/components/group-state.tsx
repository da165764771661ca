import type { GroupSummary } from '../../protocol.js';
import { groupStatusBadge } from '../format/group-status.js';
import { StatusLabel } from './status.js';

/**
 * Shows a group's state. During an outage, the outage is the label and the state is a chip. A freeze that blocks nothing does not
 * change the state, and gets a chip too.
 */
export const GroupStateLabel = ({ group }: { readonly group: GroupSummary }) => (
  <span class="group-state">
    <StatusLabel {...groupStatusBadge(group)} />
    {group.state.outage === undefined || groupStatusBadge(group).word === group.state.name ? null : (
      <span class="chip still">{group.state.name}</span>
    )}
    {group.frozen && group.state.name !== 'frozen' ? <span class="chip busy">frozen</span> : null}
  </span>
);
