import { CfnResource, Stack, Stage, Token } from 'aws-cdk-lib';
import type { Construct, IConstruct } from 'constructs';
import { beforeSynth } from '../before-synth.js';

/**
 * Returns the check that the app itself deploys the control plane's stack before the group's. The CDK orders stacks by their
 * references, and those disappear with a stack's last group, so the list of protected groups would be checked too late or not at
 * all. The order is read before the CDK adds its own dependencies.
 */
export function requireStackOrder(group: Construct, plane: IConstruct): () => readonly string[] {
  const [own, first] = [topStack(Stack.of(group)), topStack(Stack.of(plane))];
  if (own === first) return () => [];
  let isOrdered: boolean | undefined;
  beforeSynth(group, 'StackOrder', () => {
    isOrdered ??= dependsOn(own, first);
  });
  const [from, to] = [own.node.id, first.node.id];
  return () =>
    isOrdered === false
      ? [
          `Protect: needs the stack "${from}" to depend on the control plane's stack "${to}", or a deployment could remove its last group unchecked: add ${variableOf(from)}.addStackDependency(${variableOf(to)}) to the app`,
        ]
      : [];
}

/**
 * Makes each stack without resources depend on the control plane's stack. The CDK's CLI deletes such a stack without a question, so
 * the list of protected groups must be asked first. Call it during validation, when the dependencies between stacks are final.
 */
export function orderEmptyStacks(plane: IConstruct): void {
  const first = topStack(Stack.of(plane));
  const stage = Stage.of(first);
  for (const stack of stage?.node.findAll().filter(Stack.isStack) ?? [])
    if (
      !stack.nested &&
      Stage.of(stack) === stage &&
      mayShareEnvironment(stack, first) &&
      !declaresResources(stack) &&
      !dependsOn(first, stack)
    )
      stack.addStackDependency(first, 'an empty stack may have lost a protected group');
}

/** The CDK's own metadata does not count, because the CDK omits it in some regions, and when its CLI does not synthesize the app. */
const declaresResources = (stack: Stack): boolean =>
  stack.node
    .findAll()
    .some(
      (it) =>
        CfnResource.isCfnResource(it) && it.stack === stack && it.cfnResourceType !== 'AWS::CDK::Metadata',
    );

/** A group is always in its control plane's account and region. */
const mayShareEnvironment = (one: Stack, other: Stack): boolean =>
  (['account', 'region'] as const).every(
    (key) => one[key] === other[key] || Token.isUnresolved(one[key]) || Token.isUnresolved(other[key]),
  );

const topStack = (stack: Stack): Stack =>
  stack.nestedStackParent === undefined ? stack : topStack(stack.nestedStackParent);

const dependsOn = (stack: Stack, target: Stack): boolean =>
  stack.dependencies.some((it) => it === target || dependsOn(it, target));

const variableOf = (id: string): string =>
  id.replace(/\W/g, '').replace(/^./, (letter) => letter.toLowerCase());
