import { Stack } from 'aws-cdk-lib';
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

const topStack = (stack: Stack): Stack =>
  stack.nestedStackParent === undefined ? stack : topStack(stack.nestedStackParent);

const dependsOn = (stack: Stack, target: Stack): boolean =>
  stack.dependencies.some((it) => it === target || dependsOn(it, target));

const variableOf = (id: string): string =>
  id.replace(/\W/g, '').replace(/^./, (letter) => letter.toLowerCase());
