import type { InstanceId } from '../../../core/base/ids.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { instancePluginOf } from '../../../core/spec/instance-plugin.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import type { StatusChecks } from '../../../ports/instance-provider.js';
import type { PassState } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

/** The maximum number of instances that one call reads (EC2 API Reference, "DescribeInstanceStatus"). */
const MAX_STATUS_CHECK_IDS = 100;

/** The members for which one of these status checks of EC2 fails. Without an answer there are none. */
export const membersFailingStatusChecks = async (
  state: PassState,
  members: readonly InstanceRecord[],
  checks: readonly ('instance' | 'system')[],
): Promise<readonly InstanceId[]> => {
  const ids = members
    .flatMap(({ id, state }) => (state === 'running' ? id : []))
    .sort()
    .slice(0, MAX_STATUS_CHECK_IDS);
  const found: ReadonlyMap<InstanceId, StatusChecks> | undefined =
    ids.length === 0
      ? undefined
      : await undefinedIfAwsCallFails(state, state.runtime.instances.statusChecks(ids));
  return ids.filter((id) => checks.some((check) => found?.get(id)?.[check] === 'impaired'));
};

/**
 * Returns a note that names the members on impaired EC2 hosts, while the group's circuit breaker is open. Such failures have no
 * common cause that a user could fix, and most clusters' health checks do not reveal them.
 */
export const impairedHostsNote = async (state: PassState): Promise<{ readonly why: string } | undefined> => {
  const { group, records, revision } = state;
  if (group.watch !== 'watched' || group.breaker.openSince === undefined) return undefined;
  if (instancePluginOf(revision.spec) !== undefined) return undefined;
  const failing = records.filter((it) => isLiveMember(it) && it.everHealthy && it.health !== 'healthy');
  const ids = await membersFailingStatusChecks(state, failing, ['system']);
  const hosts = ids.length === 1 ? 'host' : 'hosts';
  return ids.length === 0
    ? undefined
    : { why: `EC2 reports the ${hosts} of ${truncatedListText(ids, 5)} as impaired` };
};
