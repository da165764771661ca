import {
  type CloudFormationTemplate,
  TemplateValueResolver,
} from '../../lib/local/account/template-values.js';

const LONGEST: Readonly<Record<string, number>> = {
  Function: 64,
  Role: 64,
  Queue: 80,
  Bucket: 63,
  Document: 128,
  InstanceProfile: 128,
  Key: 36,
};

/** A template's values with the names that CloudFormation generates: the stack's name, the whole logical ID and 12 characters. */
export function deployedValues(
  template: CloudFormationTemplate,
  stackName: string,
  region = 'eu-west-1',
): TemplateValueResolver {
  const names = Object.entries(template.Resources).map(([id, { Type }]) => [
    id,
    `${stackName}-${id}-ABCDEFGHIJKL`.slice(0, LONGEST[Type.split('::')[2] ?? ''] ?? 255),
  ]);
  return new TemplateValueResolver(template, {
    region,
    account: '000000000000',
    stackName,
    names: Object.fromEntries(names),
  });
}

/** The largest environment of a template's functions, as Lambda measures it. */
export function environmentBytes(
  template: CloudFormationTemplate,
  stackName: string,
  region?: string,
): number {
  const values = deployedValues(template, stackName, region);
  const sizes = Object.values(template.Resources).map(
    ({ Properties }) =>
      JSON.stringify(Object(values.resolve(Properties?.Environment)).Variables ?? {}).length,
  );
  return Math.max(...sizes);
}
