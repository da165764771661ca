import { Annotations, Stack } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { checkDeclared } from '../../config/check-declared.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { NodeRole } from '../node-role.js';
import { LateProperties } from './late-properties.js';
import { literalParts } from './literal-parts.js';
import { obstaclesOf, warnOfObstacles } from './obstacles.js';

/** `toJsonString` escapes the literals inside every intrinsic function, so these are encoded with their escapes. */
const BASE64 =
  'Fn.base64: the CDK corrupts line breaks and quotes in its argument, and so in MultipartUserData; pass plain text, which Holdfast encodes';

/** Returns the validation of a group's properties, which yields their errors and annotates their warnings. */
export function groupCheck(
  group: Construct,
  id: string,
  given: unknown,
  defaultRole: NodeRole,
): () => readonly string[] {
  const writer = given instanceof LateProperties ? given.writer : undefined;
  const early = writer ? [] : obstaclesOf(group, given, defaultRole);
  warnOfObstacles(group, id, early);
  return () => {
    const properties = writer ? writer.properties() : given;
    const { mistakes, warnings } = checkDeclared({ id, properties }, flavorRegistry(), literalParts);
    if (mistakes.length > 0) return mistakes;
    const stack = Stack.of(group);
    const encoded = JSON.stringify(stack.resolve(stack.toJsonString(properties))).includes('{"Fn::Base64":')
      ? [BASE64]
      : [];
    const obstacles = writer ? obstaclesOf(group, properties, writer.plainRole) : early;
    const others = warnings.filter((it) => !obstacles.some(({ message }) => message === it));
    if (!writer) {
      for (const it of [...others, ...encoded]) Annotations.of(group).addWarningV2(idOf(it), it);
      return [];
    }
    warnOfObstacles(writer.owner, id, obstacles);
    for (const it of others) Annotations.of(writer.owner).addWarningV2(idOf(it), it);
    return encoded;
  };
}

/** A message starts with its key, by which a user can acknowledge it. */
const idOf = (message: string): string => `holdfast:${message.split(':', 1)[0]}`;
