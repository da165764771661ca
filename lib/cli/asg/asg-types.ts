import { isDeepStrictEqual } from 'node:util';
import type { LaunchTemplateOverrides } from '@aws-sdk/client-auto-scaling';
import type { JsonObject } from '../../core/base/json.js';
import {
  CPU_ARCHITECTURES,
  effectiveRequirements,
  ignoredRequirements,
  MAX_INSTANCE_TYPES,
} from '../../core/spec/instance-types.js';
import type { AsgFacts } from './asg-facts.js';
import {
  applicableOmittedSettings,
  noteItemsOverListLimit,
  type OmittedSetting,
  type TranslatedAsgSettings,
  withoutEmptyValues,
  withoutUndefinedKeys,
} from './leftover.js';

const OVERRIDES = 'MixedInstancesPolicy.LaunchTemplate.Overrides';

export interface TranslatedInstanceTypes extends TranslatedAsgSettings {
  /** The one image that all overrides have in place of the template's. */
  readonly image?: string | undefined;
}

/** `InstanceTypes` or `InstanceRequirements`, and `ImageIds` where the overrides have one image for each architecture. */
export function translateInstanceTypes(facts: AsgFacts): TranslatedInstanceTypes {
  const { group, template } = facts;
  const overrides = overridesOf(facts);
  const listed = overrides.flatMap(({ InstanceType }) => InstanceType ?? []);
  const own = overrides.flatMap(({ InstanceRequirements }) => InstanceRequirements ?? []);
  const all =
    own.length === 0 && listed.length === 0 && template?.InstanceRequirements
      ? [template.InstanceRequirements]
      : own;
  const setting = own.length > 0 ? 'Overrides.InstanceRequirements' : 'InstanceRequirements';
  // Whether the capacity counts vCPUs or memory. The import then converts it to instances by the types that run now, so only those
  // types are kept: smaller ones would give too little capacity.
  const isWeighted = all.length > 0 && (group.DesiredCapacityType ?? 'units') !== 'units';
  const running = isWeighted ? (group.Instances ?? []).flatMap(({ InstanceType }) => InstanceType ?? []) : [];
  const names = [...new Set([...listed, ...running])];
  const requirements = names.length > 0 ? undefined : requirementsOf(all);
  const images = imagesOf(facts, names.length > 0 || requirements !== undefined);
  // The architecture is read from the name of the image alias, because a commit cannot resolve an alias inside a launch template.
  const only = images.keys.ImageIds === undefined ? inName(images.image ?? template?.ImageId) : undefined;
  return {
    keys: withoutUndefinedKeys({
      InstanceTypes: names.length > 0 ? names.slice(0, MAX_INSTANCE_TYPES) : undefined,
      InstanceRequirements:
        requirements && withoutUndefinedKeys({ ...requirements.keys, ArchitectureTypes: only && [only] }),
      ...images.keys,
    }),
    image: images.image,
    left: [
      ...noteItemsOverListLimit(OVERRIDES, names, MAX_INSTANCE_TYPES),
      ...applicableOmittedSettings(
        [
          all.length > 0 && requirements === undefined,
          setting,
          'sizes count instances here, so InstanceTypes has the types that run now',
        ],
        [
          requirements !== undefined,
          setting,
          `a commit pins up to ${MAX_INSTANCE_TYPES} types that meet them, the smallest first; its plan lists them`,
        ],
      ),
      ...(requirements?.left ?? []),
      ...[...new Set(requirements && all.map(withoutEmptyValues).flatMap(ignoredRequirements))].map(
        (key) => ({
          setting: `${setting}.${key}`,
          why: 'EC2 does not support it when it lists types, so the group has no such price protection; limit the cost with AllowedInstanceTypes or Max values',
        }),
      ),
      ...images.left,
    ],
  };
}

const overridesOf = ({ group }: AsgFacts): readonly LaunchTemplateOverrides[] =>
  group.MixedInstancesPolicy?.LaunchTemplate?.Overrides ?? [];

/**
 * Translates the overrides' instance requirements into the single set that a document has. Sets that differ only in the CPU
 * manufacturer, as for two architectures, are merged.
 */
const requirementsOf = (all: readonly object[]): TranslatedAsgSettings | undefined => {
  const sets = all
    .map(withoutEmptyValues)
    .map(effectiveRequirements)
    .map(({ CpuManufacturers: makers, ...rest }) => ({ makers, rest }));
  const [first] = sets;
  if (first === undefined) return undefined;
  const alike = sets.filter(({ rest }) => isDeepStrictEqual(rest, first.rest));
  const makers = alike.every(({ makers: some }) => some !== undefined)
    ? [...new Set(alike.flatMap(({ makers: some }) => some ?? []))]
    : undefined;
  const { VCpuCount, MemoryMiB, ...others } = first.rest;
  return {
    keys: withoutUndefinedKeys({
      VCpuCount: { Min: 0, ...Object(VCpuCount) },
      MemoryMiB: { Min: 0, ...Object(MemoryMiB) },
      ...others,
      CpuManufacturers: makers,
    }),
    left: applicableOmittedSettings([
      alike.length < sets.length,
      `${sets.length - alike.length} more InstanceRequirements of the overrides`,
      'a group has one set of requirements, so the document has the first; widen it, or make a group for each',
    ]),
  };
};

/** Returns the architecture in an image alias. AWS's public aliases have it in their names. */
const inName = (image = ''): string | undefined =>
  image.startsWith('ami-')
    ? undefined
    : CPU_ARCHITECTURES.find((name) => image.replace('amd64', 'x86_64').includes(name));

const imagesOf = (facts: AsgFacts, hasTypes: boolean): TranslatedInstanceTypes => {
  const { template, overrideTemplates = [], architectures = {} } = facts;
  const overrides = overridesOf(facts);
  const images = new Set(
    overrides.map(
      ({ ImageId, LaunchTemplateSpecification: named }, index) =>
        ImageId || (named === undefined ? template : overrideTemplates[index])?.ImageId,
    ),
  );
  const left = otherTemplates(facts);
  const hasOwn = overrides.some(
    ({ ImageId, LaunchTemplateSpecification }) => ImageId || LaunchTemplateSpecification,
  );
  const [first] = images;
  if (!hasOwn || (images.size === 1 && first !== undefined))
    return { keys: {}, left, image: hasOwn && first !== template?.ImageId ? first : undefined };
  const ImageIds: JsonObject = Object.fromEntries(
    CPU_ARCHITECTURES.flatMap((name) =>
      [...images].flatMap((image) =>
        (architectures[image ?? ''] ?? inName(image)) === name ? [[name, image]] : [],
      ),
    ),
  );
  if (hasTypes && Object.keys(ImageIds).length === images.size) return { keys: { ImageIds }, left };
  const named = [...images].filter((image) => image !== undefined && image !== template?.ImageId);
  const why =
    "they are not known to be one for each architecture, so all instances get the template's image; write ImageIds, or make a group for each";
  return {
    keys: {},
    left: [...left, { setting: `images of the overrides ${named.join(', ')}`.trim(), why }],
  };
};

/** Lists the settings, other than image and instance type, in which an override's launch template differs from the group's. */
const otherTemplates = (facts: AsgFacts): readonly OmittedSetting[] => {
  const settingsOf = (template: object = {}) => {
    const { ImageId, InstanceType, InstanceRequirements, ...settings } = withoutEmptyValues(template);
    return settings;
  };
  const common = settingsOf(facts.template);
  const notes = overridesOf(facts).flatMap(({ LaunchTemplateSpecification: named }, index) => {
    if (named === undefined) return [];
    const read = facts.overrideTemplates?.[index];
    const own = settingsOf(read);
    const keys = Object.keys({ ...common, ...own }).filter(
      (key) => !isDeepStrictEqual(common[key], own[key]),
    );
    const what = read === undefined ? 'all settings, which were not read' : keys.join(', ');
    return applicableOmittedSettings([
      what !== '',
      `launch template ${named.LaunchTemplateName ?? named.LaunchTemplateId} of an override`,
      `only its image is used; the group's launch template replaces it in: ${what}`,
    ]);
  });
  return [...new Map(notes.map((note) => [note.setting + note.why, note])).values()];
};
