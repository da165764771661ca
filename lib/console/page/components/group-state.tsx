import type { GroupSummary } from '../../protocol.js';
import { groupStatus } from '../format/group-status.js';
import { Status } from './status.js';

/** The name of a group's state. An outage replaces that name, and a freeze that holds nothing back does not, so both add a chip. */
export const GroupState = ({ group }: { readonly group: GroupSummary }) => (
  <span class="group-state">
    <Status {...groupStatus(group)} />
    {group.state.outage === undefined || groupStatus(group).word === group.state.name ? null : (
      <span class="chip still">{group.state.name}</span>
    )}
    {group.frozen && group.state.name !== 'frozen' ? <span class="chip busy">frozen</span> : null}
  </span>
);
