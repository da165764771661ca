import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type App, Stack } from 'aws-cdk-lib';
import { Template as Assertions } from 'aws-cdk-lib/assertions';
import type { Construct } from 'constructs';
import { parseTemplateForLocalCloud } from '../../lib/local/account/template-groups.js';
import type { CloudFormationTemplate } from '../../lib/local/account/template-values.js';

/** Every template of an app by its file's name, nested stacks included. @throws if one has a cycle. */
export function templatesOf(app: App): Readonly<Record<string, CloudFormationTemplate>> {
  const { directory } = app.synth();
  const files = readdirSync(directory).filter((it) => it.endsWith('.template.json'));
  const read = (file: string) =>
    Object(Assertions.fromString(readFileSync(join(directory, file), 'utf8')).toJSON());
  return Object.fromEntries(files.map((file) => [file, read(file)]));
}

/** The annotations of one level below a construct. */
export const messagesOf = (scope: Construct, level: 'info' | 'warning' | 'error'): readonly string[] =>
  scope.node
    .findAll()
    .flatMap(({ node }) =>
      node.metadata.filter(({ type }) => type === `aws:cdk:${level}`).map(({ data }) => String(data)),
    );

/** The synthesized template that contains a construct. */
export const templateOf = (scope: Construct): CloudFormationTemplate =>
  Object(Assertions.fromStack(Stack.of(scope)).toJSON());

/** The `DependsOn` of the resource whose logical ID starts with `prefix`, without the hashes. */
export const dependenciesOf = ({ Resources }: CloudFormationTemplate, prefix: string): readonly string[] => {
  const [, resource] = Object.entries(Resources).find(([id]) => id.startsWith(prefix)) ?? [];
  if (resource === undefined) throw new Error(`no resource ${prefix} among ${Object.keys(Resources)}`);
  return [resource.DependsOn ?? []].flat().map((id) => String(id).replace(/[0-9A-F]{8}$/, ''));
};

/** A stack's groups and network, as `cloud deploy` reads them. */
export const deployedFrom = (stack: Stack) =>
  parseTemplateForLocalCloud(JSON.stringify(templateOf(stack)), 'eu-west-1');
