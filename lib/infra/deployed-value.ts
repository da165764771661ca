import {
  CfnResource,
  DefaultTokenResolver,
  type ITokenResolver,
  Reference,
  Stack,
  StringConcat,
  Token,
  Tokenization,
} from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';
import { partitionOf } from '../core/base/partition.js';

/** Which length to assume for a text that only the deployment knows. */
export type LengthBound = 'shortest' | 'longest';

const ASSUMED = {
  shortest: { region: 'us-east-1', random: 'X'.repeat(12), unknown: 'x' },
  // The assumptions for the longest text. `us-gov-west-1` has the longest ARNs. An imported value has no length limit, so it is
  // assumed to have 128 characters, more than the ARN of a function or a key.
  longest: { region: 'us-gov-west-1', random: 'X'.repeat(13), unknown: 'x'.repeat(128) },
} as const;

const ACCOUNT = '123456789012';
const UUID = '12345678-1234-1234-1234-123456789012';
const MAX_STACK_NAME_LENGTH = 128;

/** The context key of a stack whose template users deploy under a name of their choice. */
export const ANY_STACK_NAME_CONTEXT_KEY = 'holdfast:anyStackName';

/** For each type: the property that sets its name, the longest name, and the start of its ARN's resource. */
const NAMING: Readonly<Record<string, readonly [property: string, longest: number, kind: string]>> = {
  'AWS::DynamoDB::Table': ['tableName', 255, 'table/'],
  'AWS::IAM::InstanceProfile': ['instanceProfileName', 128, 'instance-profile/'],
  'AWS::Lambda::Function': ['functionName', 64, 'function:'],
  'AWS::S3::Bucket': ['bucketName', 63, ''],
  'AWS::SNS::Topic': ['topicName', 256, ''],
  'AWS::SQS::Queue': ['queueName', 80, ''],
  'AWS::SSM::Document': ['name', 128, 'document/'],
};

/** Replaces each token in a value with a text that is as long as the deployed one. It follows references into other stacks. */
export function replaceTokensWithSizedText(scope: IConstruct, value: unknown, bound: LengthBound): unknown {
  const standard = new DefaultTokenResolver(new StringConcat());
  const resolver: ITokenResolver = {
    resolveString: (fragments, context) => standard.resolveString(fragments, context),
    resolveList: (list, context) => standard.resolveList(list, context),
    resolveToken: (token, context, after) =>
      Reference.isReference(token)
        ? referenced(token, bound)
        : evaluated(standard.resolveToken(token, context, after), Stack.of(scope), bound),
  };
  return Tokenization.resolve(value, { scope, resolver, preparing: true });
}

function evaluated(value: unknown, stack: Stack, bound: LengthBound): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const [name = '', argument] = Object.entries(value)[0] ?? [];
  if (name === 'Ref') return pseudoParameter(argument, stack, bound);
  if (!name.startsWith('Fn::')) return value;
  const [first, second] = [argument].flat();
  if (name === 'Fn::Join') return [second].flat().join(first);
  if (name === 'Fn::Split') return String(second).split(first);
  return (name === 'Fn::Select' ? [second].flat()[first] : undefined) ?? ASSUMED[bound].unknown;
}

function pseudoParameter(name: string, stack: Stack, bound: LengthBound): string {
  const region = Token.isUnresolved(stack.region) ? ASSUMED[bound].region : stack.region;
  const { name: partition, dnsSuffix } = partitionOf(region);
  const values: Readonly<Record<string, string>> = {
    'AWS::AccountId': ACCOUNT,
    'AWS::Partition': partition,
    'AWS::Region': region,
    'AWS::StackId': `arn:${partition}:cloudformation:${region}:${ACCOUNT}:stack/${stackName(stack, bound)}/${UUID}`,
    'AWS::StackName': stackName(stack, bound),
    'AWS::URLSuffix': dnsSuffix,
  };
  return values[name] ?? ASSUMED[bound].unknown;
}

function stackName(stack: Stack, bound: LengthBound): string {
  if (stack.nestedStackResource)
    return generatedName(stack.nestedStackResource, MAX_STACK_NAME_LENGTH, bound);
  if (!Token.isUnresolved(stack.stackName) && !stack.node.tryGetContext(ANY_STACK_NAME_CONTEXT_KEY))
    return stack.stackName;
  return 'x'.repeat(bound === 'longest' ? MAX_STACK_NAME_LENGTH : 1);
}

/**
 * Returns a name like the one that CloudFormation generates: `<stack>-<logical ID>-<random>`, cut to the service's limit
 * (cloudformation-cli-java-plugin, `IdentifierUtils`). A document's name omits a stack name with a reserved prefix
 * (aws-cloudformation-resource-providers-ssm, `DocumentModelTranslator.generateName`).
 */
function generatedName(resource: CfnResource, longest: number, bound: LengthBound): string {
  const stack = stackName(resource.stack, bound);
  const isDocument = resource.cfnResourceType === 'AWS::SSM::Document';
  const start = isDocument && /^(?:aws-|amazon|amzn)/i.test(stack) ? '' : `${stack}-`;
  const { random } = ASSUMED[isDocument ? 'shortest' : bound];
  return `${start}${resource.stack.resolve(resource.logicalId)}-${random}`.slice(0, longest);
}

function referenced({ target, displayName: attribute }: Reference, bound: LengthBound): string {
  const stack = Stack.of(target);
  const { unknown } = ASSUMED[bound];
  if (!CfnResource.isCfnResource(target)) return pseudoParameter(attribute, stack, bound);
  const type = target.cfnResourceType;
  const property = (key: string) =>
    String(replaceTokensWithSizedText(target, Reflect.get(target, key), bound) ?? '');
  const [partition, region, domain] = ['AWS::Partition', 'AWS::Region', 'AWS::URLSuffix'].map((it) =>
    pseudoParameter(it, stack, bound),
  );
  const service = type.split('::')[1]?.toLowerCase();
  const arn = (resource: string) =>
    `arn:${partition}:${service}:${service === 'iam' ? '' : region}:${ACCOUNT}:${resource}`;
  if (type === 'AWS::KMS::Key') return attribute === 'Arn' ? arn(`key/${UUID}`) : UUID;
  if (type === 'AWS::Lambda::Alias' || type === 'AWS::Lambda::Version') {
    const qualifier = property('name') || (bound === 'longest' ? '9999' : '1');
    return attribute === 'Version'
      ? qualifier
      : arn(`function:${property('functionName').replace(/^.*:function:/, '')}:${qualifier}`);
  }
  const naming = NAMING[type];
  if (naming === undefined) return unknown;
  const [key, longest, kind] = naming;
  const name = property(key) || generatedName(target, longest, bound);
  if (attribute === 'Ref' && service === 'sqs') return `https://sqs.${region}.${domain}/${ACCOUNT}/${name}`;
  return attribute.endsWith('Arn') || (attribute === 'Ref' && service === 'sns')
    ? arn(`${kind}${name}`)
    : name;
}
