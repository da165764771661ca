import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { translateAsg } from '../../../lib/cli/asg/asg-document.js';
import type { AsgFacts } from '../../../lib/cli/asg/asg-facts.js';
import {
  ASG_FIELD_TREATMENTS,
  type FieldTreatment,
  type FieldTreatmentTree,
  isFieldTreatment,
} from '../../../lib/cli/asg/asg-fields.js';
import { thoroughly } from '../../support/thorough.js';
import { anyAsg } from './any-asg.js';
import { NOW } from './translated.js';

/** The structures of a client's declarations: the type of each field, by name. */
const modelsOf = (client: string): ReadonlyMap<string, ReadonlyMap<string, string>> => {
  const manifest = createRequire(import.meta.url).resolve(`@aws-sdk/${client}/package.json`);
  const folder = join(dirname(manifest), 'dist-types/models');
  const text = readdirSync(folder)
    .map((file) => readFileSync(join(folder, file), 'utf8'))
    .join('\n');
  return new Map(
    [...text.matchAll(/^export interface (\w+) \{$(.*?)^\}/gms)].map(([, name = '', body = '']) => [
      name,
      new Map([...body.matchAll(/^ {4}(\w+)\??: (\w+)/gm)].map(([, field = '', type = '']) => [field, type])),
    ]),
  );
};

const autoScaling = modelsOf('client-auto-scaling');
const MODELS = {
  group: [autoScaling, 'AutoScalingGroup'],
  template: [modelsOf('client-ec2'), 'ResponseLaunchTemplateData'],
  configuration: [autoScaling, 'LaunchConfiguration'],
  policies: [autoScaling, 'ScalingPolicy'],
  schedules: [autoScaling, 'ScheduledUpdateGroupAction'],
  hooks: [autoScaling, 'LifecycleHook'],
  notifications: [autoScaling, 'NotificationConfiguration'],
} as const;

/** Paths that the SDK has and the table lacks, or the reverse. A structure that is carried over needs an entry for each field. */
const mismatches = (
  models: typeof autoScaling,
  type: string,
  entry: FieldTreatment | FieldTreatmentTree | undefined,
  path: string,
): readonly string[] => {
  const fields = models.get(type);
  if (entry === undefined) return [`${path} is missing`];
  if (isFieldTreatment(entry))
    return fields !== undefined && entry.fate === 'carried' ? [`${path} must list its fields`] : [];
  return [
    ...Object.keys(entry).flatMap((field) =>
      fields?.has(field) ? [] : [`${path}.${field} is not in the SDK`],
    ),
    ...[...(fields ?? [])].flatMap(([field, inner]) =>
      mismatches(models, inner, entry[field], `${path}.${field}`),
    ),
  ];
};

const fatesOf = (
  entry: FieldTreatment | FieldTreatmentTree,
  path: readonly string[] = [],
): readonly (readonly [readonly string[], FieldTreatment])[] =>
  isFieldTreatment(entry)
    ? [[path, entry]]
    : Object.entries(entry).flatMap(([field, below]) => fatesOf(below, [...path, field]));

/** The value without the field at `path`, in every item of the lists on the way; the same object if it has none. */
const without = (value: unknown, path: readonly string[]): unknown => {
  if (Array.isArray(value)) {
    const items = value.map((item) => without(item, path));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  const [field = '', ...rest] = path;
  const { [field]: inner, ...others } = Object(value);
  if (inner === undefined) return value;
  if (rest.length === 0) return others;
  const changed = without(inner, rest);
  return changed === inner ? value : { ...others, [field]: changed };
};

describe('ASG_FIELD_TREATMENTS', () => {
  it.each(Object.entries(MODELS))("has every field of the SDK's model of %s", (key, [models, type]) => {
    expect(mismatches(models, type, Reflect.get(ASG_FIELD_TREATMENTS, key), key)).toEqual([]);
  });

  it.runIf(thoroughly(true, false))('records correctly how each field is translated', () => {
    const outcome = (facts: unknown) => {
      const { properties, left } = translateAsg(facts as AsgFacts, NOW);
      return { document: JSON.stringify(properties), head: JSON.stringify(left) };
    };
    const outcomes = new Map<unknown, ReturnType<typeof outcome>>();
    // Playing a week is most of the time, so only the fields of scheduled actions are tried with them.
    const scheduled = fc.sample(anyAsg, { seed: 31, numRuns: 500 });
    const plain = scheduled.map((facts) => ({ ...facts, schedules: [] }));
    const untrue = fatesOf(ASG_FIELD_TREATMENTS).filter(([path, { fate }]) => {
      const groups = (path[0] === 'schedules' ? scheduled : plain).filter(
        (facts) => without(facts, path) !== facts,
      );
      const changes = (part: 'document' | 'head') => (facts: unknown) => {
        if (!outcomes.has(facts)) outcomes.set(facts, outcome(facts));
        return outcome(without(facts, path))[part] !== outcomes.get(facts)?.[part];
      };
      if (fate !== 'no effect') return !groups.some(changes(fate === 'carried' ? 'document' : 'head'));
      const some = groups.slice(0, 5);
      return some.length === 0 || some.some(changes('document')) || some.some(changes('head'));
    });
    expect(untrue.map(([path, { fate }]) => `${path.join('.')}: ${fate}`)).toEqual([]);
  });
});
