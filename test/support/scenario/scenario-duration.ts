import type { SpecDocument } from '../../../lib/app/api-types.js';

const QUORUM =
  /"Plugin":"(?:flavor-)?(?:etcd|zookeeper|mysql|postgres|cluster|swarm\/manager|kubernetes\/manager)"/;

/**
 * Turns off the three minutes that a quorum's rollout waits for each member, unless the document sets its own pace.
 * `test/scenario/quorum-defaults.slow.test.ts` tests that default.
 */
export const withoutDuration = (spec: SpecDocument): SpecDocument => {
  const properties = Object(spec.Properties);
  const { Flavor = null, Updating = {} } = properties;
  if (!QUORUM.test(JSON.stringify(Flavor)) || Updating.Count || Updating.Deadline) return spec;
  return { ...spec, Properties: { ...properties, Updating: { Duration: '0s', ...Updating } } };
};
