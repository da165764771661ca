import type { GroupSummary } from '../../protocol.js';
import { groupStatusBadge } from '../format/group-status.js';
import { StatusLabel } from './status.js';

/** The name of a group's state. An outage replaces that name, and a freeze that holds nothing back does not, so both add a chip. */
export const GroupStateLabel = ({ group }: { readonly group: GroupSummary }) => (
  <span class="group-state">
    <StatusLabel {...groupStatusBadge(group)} />
    {group.state.outage === undefined || groupStatusBadge(group).word === group.state.name ? null : (
      <span class="chip still">{group.state.name}</span>
    )}
    {group.frozen && group.state.name !== 'frozen' ? <span class="chip busy">frozen</span> : null}
  </span>
);
