import type { LogicalId, VolumeId } from '../core/base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { runnableScriptText } from '../core/spec/boot-text.js';
import type { GroupSpec } from '../core/spec/group-spec.js';
import { userDataOf } from '../core/spec/user-data.js';
import type { Flavor } from '../ports/flavor.js';

/**
 * Returns the boot script that a config document gives its instances. Returns `undefined` if the document gives none, and a launch
 * template may supply one.
 */
export const declaredBootScript = (
  flavor: Flavor,
  properties: Json,
  allocation: GroupSpec['allocation'],
  slot: LogicalId | undefined,
  instance: JsonObject,
  restoredVolume?: VolumeId,
): string | undefined => {
  const context = {
    stack: 's'.repeat(128),
    group: 'g'.repeat(128) as GroupSpec['id'],
    allocation,
    restoredVolume,
  };
  const script = flavor.prepare(properties, context, slot).init || userDataOf(instance);
  const input = isJsonObject(instance.RunInstancesInput) ? instance.RunInstancesInput : {};
  return script === '' && input.LaunchTemplate !== undefined ? undefined : runnableScriptText(script);
};
