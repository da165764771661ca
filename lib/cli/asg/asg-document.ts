import type { Instant } from '../../core/base/ids.js';
import type { JsonObject } from '../../core/base/json.js';
import { attachesResourcesAtBoot, findAsgControllers } from './asg-controllers.js';
import type { AsgFacts } from './asg-facts.js';
import { translateLifecycleHooks } from './asg-hooks.js';
import { translateInstanceSettings } from './asg-instance.js';
import { translateScalingPolicies } from './asg-policies.js';
import { translateScheduledActions } from './asg-schedules.js';
import { translateGroupSettings } from './asg-settings.js';
import { convertUnitsToInstances } from './asg-units.js';
import { translateWarmPool } from './asg-warm.js';
import {
  applicableOmittedSettings,
  type OmittedSetting,
  withoutEmptyValues,
  withoutUndefinedKeys,
} from './leftover.js';
import { unsupportedFieldNotes } from './named-fields.js';

export interface TranslatedAsgConfig {
  /** A group's Properties that do what the Auto Scaling group does. */
  readonly properties: JsonObject;
  readonly left: readonly OmittedSetting[];
}

/** Translates an Auto Scaling group into a group's Properties, and lists each setting that cannot be carried over. It is pure. */
export function translateAsg(read: AsgFacts, now: Instant): TranslatedAsgConfig {
  const { facts, left: units } = convertUnitsToInstances(read);
  const policies = translateScalingPolicies(facts);
  const scheduled = translateScheduledActions(facts, policies, now);
  const settings = translateGroupSettings(facts);
  const instance = translateInstanceSettings(facts);
  const controllers = findAsgControllers(facts);
  const hooks = translateLifecycleHooks(controllers.userHooks);
  const warm = translateWarmPool(facts, settings.keys.Spot !== undefined);
  const { Min, Max, Schedules } = scheduled.keys;
  // The scaling policies are left out if the group is turned off and scales only on CPU or requests, because a commit refuses those
  // with a minimum of 0.
  const load = Max === 0 && policies.needsInstance ? {} : policies.keys;
  const isFixed = Min === Max && Object.keys(load).length === 0 && Schedules === undefined;
  const { Updating, Repair, ...others } = settings.keys;
  return {
    properties: withoutUndefinedKeys({
      Allocation: { Size: scheduled.size },
      Updating,
      Repair,
      Scaling: isFixed ? undefined : withoutEmptyValues({ Min, Max, ...load, Schedules }),
      ...others,
      ...hooks.keys,
      ...warm.keys,
      Instance: { Plugin: 'aws/ec2-instance', Properties: instance.keys },
      Flavor: { Plugin: 'vanilla' },
    }),
    left: [
      ...controllers.left,
      ...instance.left,
      ...units,
      ...policies.left,
      ...scheduled.left,
      ...applicableOmittedSettings(
        [
          Max === 0,
          'MaxSize 0',
          `the group is turned off, and stays off until you commit other sizes${load === policies.keys ? '' : '; add its policies then'}`,
        ],
        [
          Min === 0 && Max !== 0 && !policies.followsLoad && Schedules === undefined,
          'MinSize 0 without a policy or schedule',
          'nothing in the document grows the group; if another program sets the desired capacity, let it call `holdfast group scale`, or add Scaling.Track',
        ],
        [
          scheduled.size === 1 && !attachesResourcesAtBoot(facts),
          'repair of a single instance',
          'a failed instance is replaced only after Repair.UnhealthyTimeout, by default 10 minutes; a stopped instance is never terminated, so it keeps any network interface or volume that its stand-in attaches at boot',
        ],
        [
          settings.keys.Spot !== undefined,
          'Spot without capacity',
          'Holdfast launches on-demand instances instead, at their price; set Spot.Fallback to false to wait for Spot',
        ],
      ),
      ...hooks.left,
      ...warm.left,
      ...settings.left,
      ...unsupportedFieldNotes(facts),
    ],
  };
}
