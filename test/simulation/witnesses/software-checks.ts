import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { RuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import type { Story } from '../generators/story.js';
import type { Exceptions } from './exceptions.js';

/** Whether a running instance passes its checks; `undefined` in a group whose health only EC2 or a cluster decides. */
export type SoftwareCheck = (sight: TrueInstanceState, group: string) => boolean | undefined;

interface Parts {
  readonly story: Story;
  readonly models: SimulatedMachines | undefined;
  readonly faults: RuleBasedFaultInjector;
  readonly configHashOf: (group: string) => string | undefined;
  readonly exceptions: Exceptions;
}

/** The health of `vanilla` with a `HealthCheck`, of `containerd`, and of both, by docs/reference/flavors.md. */
export const softwareChecks = ({ story, models, faults, configHashOf, exceptions }: Parts): SoftwareCheck => {
  const flavors = new Map<string, string>();
  const changed = new Set<string>();
  for (const step of story.steps) {
    if (!('wanted' in step)) continue;
    const flavor = JSON.stringify(step.wanted.keys?.Flavor ?? {});
    if ((flavors.get(step.group) ?? flavor) !== flavor) changed.add(step.group);
    flavors.set(step.group, flavor);
  }
  return ({ id, tags, checks }, group) => {
    const flavor = flavors.get(group) ?? '';
    const [hasCheck, hasTask] = [flavor.includes('HealthCheck'), flavor.includes('containerd')];
    if (!hasCheck && !hasTask) return undefined;
    const runs = models?.serves(id) === true;
    if (!hasCheck) return runs;
    if (checks.instance === 'impaired') return false;
    const isFull = faults.list().some(({ rule }) => rule.kind === 'root-disk-full' && rule.instance === id);
    // An outdated instance that has never passed the check is judged by EC2's status checks, unless it was launched with that check.
    const isExcused =
      tags['infrakit.config.hash'] !== configHashOf(group) &&
      checks.instance === 'ok' &&
      (changed.has(group) || !exceptions.neverHealthy.has(id)) &&
      !exceptions.passedOwnCheck.has(id) &&
      !exceptions.failedOwnCheck.has(id);
    return (runs && !isFull) || (isExcused && (runs || !hasTask));
  };
};
