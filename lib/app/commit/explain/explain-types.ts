import { isJsonObject } from '../../../core/base/json.js';
import type { Revision, ValuesResolvedAtCommit } from '../../../core/spec/group-spec.js';

/**
 * Returns the plan's line about instance types. For `InstanceRequirements`, it lists the selected types if they are new, or else
 * the further types that the latest lookup (`resolved`) has found. For `InstanceTypes`, it lists those that cannot boot the image.
 */
export const explainInstanceTypes = (
  before: Revision | undefined,
  { spec, pins }: Revision,
  resolved: ValuesResolvedAtCommit,
): readonly string[] => {
  const { properties } = spec.instance;
  if (!isJsonObject(properties) || pins.types === undefined) return [];
  const names = namesOf(pins);
  if (Array.isArray(properties.InstanceTypes)) {
    const omitted = properties.InstanceTypes.filter((name) => !names.includes(name));
    return omitted.length === 0
      ? []
      : [`Leaves out instance types that cannot boot the image: ${omitted.join(', ')}`];
  }
  if (before === undefined || namesOf(before.pins).join() !== names.join())
    return [`Instance types that meet the requirements, in order of preference: ${names.join(', ')}`];
  const added = namesOf(resolved).filter((name) => !names.includes(name));
  return added.length === 0
    ? []
    : [
        `${added.join(', ')} would meet the requirements too: the next restart or change of the config adds what fits then`,
      ];
};

const namesOf = ({ types = [] }: ValuesResolvedAtCommit): readonly string[] => types.map(({ name }) => name);
