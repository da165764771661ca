import { hashOfRoute } from '../state/place.js';
import { groupFilter, shownGroups, sortedGroups } from '../state/store.js';

/** Filters the groups, both in the fleet view and in the list beside a group. */
export const GroupFilter = () => (
  <div class="group-filter">
    <input
      id="group-filter"
      class="field"
      type="search"
      aria-label="Filter groups by name, state, tag or instance ID"
      placeholder="Name, state, tag or ID"
      value={groupFilter.value}
      onInput={({ currentTarget }) => {
        groupFilter.value = currentTarget.value;
      }}
      onKeyDown={({ key }) => {
        const [only, other] = shownGroups.value;
        if (key === 'Enter' && only && !other) location.hash = hashOfRoute({ group: only.id });
      }}
    />
    <span class="soft" role="status">
      {groupFilter.value.trim() === '' ? '' : `${shownGroups.value.length} of ${sortedGroups.value.length}`}
    </span>
  </div>
);
