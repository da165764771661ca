import type { AsgFacts } from './asg-facts.js';
import {
  ASG_FIELD_TREATMENTS,
  type FieldTreatment,
  type FieldTreatmentTree,
  isFieldTreatment,
} from './asg-fields.js';
import { applicableOmittedSettings, type OmittedSetting, withoutEmptyValues } from './leftover.js';

/** Returns one note for each field in use that `ASG_FIELD_TREATMENTS` has a message for. */
export const unsupportedFieldNotes = (facts: AsgFacts): readonly OmittedSetting[] => [
  ...notesOf(ASG_FIELD_TREATMENTS, [facts], []),
  ...applicableOmittedSettings([
    facts.notifications === undefined,
    'notifications',
    'they could not be read (autoscaling:DescribeNotificationConfigurations), and none is carried over',
  ]),
];

/**
 * Returns the notes about unsupported settings for one field and the fields nested in it. `values` has the field's value from every
 * list item along `path`.
 */
const notesOf = (
  entry: FieldTreatment | FieldTreatmentTree,
  values: readonly unknown[],
  path: readonly string[],
): readonly OmittedSetting[] => {
  if (values.length === 0) return [];
  if (!isFieldTreatment(entry))
    return Object.entries(entry).flatMap(([field, below]) =>
      notesOf(
        below,
        values.flatMap((value) => Reflect.get(Object(value), field) ?? []),
        [...path, field],
      ),
    );
  if (entry.fate !== 'named' || entry.why === undefined) return [];
  const used = values.filter(
    (value) =>
      value !== false && 'value' in withoutEmptyValues({ value }) && !entry.usual?.test(String(value)),
  );
  const texts = new Set(used.filter((value) => typeof value === 'string'));
  // The path's first segment is a key of `AsgFacts`, and is dropped because it is not part of AWS's name for the setting.
  const setting = [path.slice(1).join('.'), [...texts].join(', ')].join(' ').trim();
  return applicableOmittedSettings([used.length > 0, setting, entry.why]);
};
