import type { CloudFormationTemplate, TemplateResource } from '../../lib/local/account/template-values.js';
import { replacementBy } from './resource-schemas.js';

/** What an update of a stack does to a resource that it has. Whatever is not told of is changed in place, or not at all. */
export interface Change {
  readonly id: string;
  readonly type: string;
  /** `refused`: CloudFormation or the service fails the update, and everything is rolled back. */
  readonly what: 'replaced' | 'removed' | 'refused';
  readonly by: string;
}

const spelled = (value: unknown): string => JSON.stringify(value) ?? 'nothing';

/** Logical ids that a value refers to. */
const references = (value: unknown): readonly string[] =>
  [...spelled(value).matchAll(/\{"(?:Ref":"([^"]+)"|Fn::GetAtt":\["([^"]+)")/g)].map(
    ([, ref, attribute]) => ref ?? attribute ?? '',
  );

/** How CloudFormation updates a stack from one template to another. */
export function updateOf(before: CloudFormationTemplate, after: CloudFormationTemplate): readonly Change[] {
  const changes = new Map<string, Change>();
  const look = () => {
    for (const [id, old] of Object.entries(before.Resources)) {
      const found = changeOf(old, after.Resources[id], (other) => changes.get(other)?.what === 'replaced');
      if (found) changes.set(id, { id, type: old.Type, ...found });
    }
  };
  // Who refers to something that is replaced gets another value, so it may be replaced itself.
  for (let size = -1; size !== changes.size; ) {
    size = changes.size;
    look();
  }
  return [...changes.values()];
}

function changeOf(
  old: TemplateResource,
  resource: TemplateResource | undefined,
  isReplaced: (id: string) => boolean,
): Pick<Change, 'what' | 'by'> | undefined {
  if (!resource) return { what: 'removed', by: 'the template has it no more' };
  // User Guide, "Update behaviors of stack resources": the type of a logical id stays.
  if (resource.Type !== old.Type) return { what: 'refused', by: `its type becomes ${resource.Type}` };
  const [was, is] = [old.Properties ?? {}, resource.Properties ?? {}];
  if (old.Type === 'AWS::DynamoDB::Table') {
    const index = refusedIndex(was.GlobalSecondaryIndexes, is.GlobalSecondaryIndexes);
    if (index !== undefined) return { what: 'refused', by: index };
  }
  for (const property of new Set([...Object.keys(was), ...Object.keys(is)])) {
    const replaces = replacementBy(old.Type, property);
    if (replaces === 'no' || (replaces === 'maybe' && staysAnyway(resource))) continue;
    const same = spelled(was[property]) === spelled(is[property]);
    if (!same || references(is[property]).some(isReplaced)) return { what: 'replaced', by: property };
  }
  return undefined;
}

/** A new text is a new version of the document (Template Reference, `AWS::SSM::Document`, `UpdateMethod`). */
const staysAnyway = ({ Type, Properties }: TemplateResource): boolean =>
  Type === 'AWS::SSM::Document' && Properties?.UpdateMethod === 'NewVersion';

const indexes = (value: unknown): ReadonlyMap<string, unknown> =>
  new Map((Array.isArray(value) ? value : []).map((it) => [it.IndexName, it]));

/**
 * An index is made or deleted, one in an update; its keys and its projection never change (Template Reference,
 * `AWS::DynamoDB::Table`, `GlobalSecondaryIndexes`; API Reference, `GlobalSecondaryIndexUpdate`).
 */
function refusedIndex(before: unknown, after: unknown): string | undefined {
  const [was, is] = [indexes(before), indexes(after)];
  for (const [name, index] of was) {
    if (is.has(name) && spelled(is.get(name)) !== spelled(index)) return `its index "${name}" changes`;
  }
  const madeOrDeleted = [
    ...[...is.keys()].filter((it) => !was.has(it)),
    ...[...was.keys()].filter((it) => !is.has(it)),
  ];
  return madeOrDeleted.length > 1 ? `its indexes ${madeOrDeleted.join(' and ')} change at once` : undefined;
}

/** As much of a template as an update to another can be told from: what cannot change, and the names of the outputs. */
export const updatable = (template: CloudFormationTemplate): CloudFormationTemplate => ({
  Resources: Object.fromEntries(
    Object.entries(template.Resources).map(([id, { Type, Properties = {} }]) => [
      id,
      {
        Type,
        Properties: Object.fromEntries(
          Object.entries(Properties).filter(
            ([name]) => replacementBy(Type, name) === 'yes' || name === 'GlobalSecondaryIndexes',
          ),
        ),
      },
    ]),
  ),
  Outputs: Object.fromEntries(Object.keys(template.Outputs ?? {}).map((name) => [name, { Value: '' }])),
});
