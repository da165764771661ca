import { Annotations, Stack, Token } from 'aws-cdk-lib';
import type { Construct } from 'constructs';

/**
 * Reports the stack's own tags that a group's instances lack, because CloudFormation does not pass stack tags to a custom resource.
 * They are not copied: a tag with a Git commit's hash would make every deployment update every group, and so undo a rollback made
 * with the CLI.
 * @param takesAspects whether `Tags.of()` reaches the group.
 */
export function reportStackTags(group: Construct, properties: unknown, { takesAspects = false }): void {
  const { Tags = {}, Instance } = Object(properties);
  const { RunInstancesInput, Tags: launchTags = {} } = Object(Instance?.Properties);
  if (RunInstancesInput === undefined || [Tags, launchTags].some(Token.isUnresolved)) return;
  // A nested stack inherits the tags of its parents.
  const keys = group.node.scopes.filter(Stack.isStack).flatMap(({ tags }) => Object.keys(tags.tagValues()));
  const lost = [...new Set(keys)].filter((key) => !(key in { ...Tags, ...launchTags }));
  if (lost.length === 0) return;
  const remedy = takesAspects ? 'add them with Tags.of(stack).add()' : "add them to the group's Tags";
  Annotations.of(group).addInfoV2(
    'holdfast:stackTags',
    `the stack's tags ${lost.join(', ')} reach no instance or volume: ${remedy}`,
  );
}
