import { Annotations, Stack } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { validateDeclaredGroup } from '../../config/check-declared.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { NodeRole } from '../node-role.js';
import { LateProperties } from './late-properties.js';
import { literalPartsAroundTokens } from './literal-parts.js';
import { findBootObstacles, warnOfBootObstacles } from './obstacles.js';

/**
 * The error message for `Fn.base64`. `toJsonString` escapes the literals inside every intrinsic function, so they would be encoded
 * with their escapes.
 */
const BASE64 =
  'Fn.base64: the CDK corrupts line breaks and quotes in its argument, and so in MultipartUserData; pass plain text, which Holdfast encodes';

/** Returns the validation of a group's properties, which yields their errors and annotates their warnings. */
export function groupPropertiesValidator(
  group: Construct,
  id: string,
  given: unknown,
  defaultRole: NodeRole,
): () => readonly string[] {
  const writer = given instanceof LateProperties ? given.writer : undefined;
  const early = writer ? [] : findBootObstacles(group, given, defaultRole);
  warnOfBootObstacles(group, id, early);
  return () => {
    const properties = writer ? writer.properties() : given;
    const { mistakes, warnings } = validateDeclaredGroup(
      { id, properties },
      flavorRegistry(),
      literalPartsAroundTokens,
    );
    if (mistakes.length > 0) return mistakes;
    const stack = Stack.of(group);
    const encoded = JSON.stringify(stack.resolve(stack.toJsonString(properties))).includes('{"Fn::Base64":')
      ? [BASE64]
      : [];
    const obstacles = writer ? findBootObstacles(group, properties, writer.plainRole) : early;
    const others = warnings.filter((it) => !obstacles.some(({ message }) => message === it));
    if (!writer) {
      for (const it of [...others, ...encoded]) Annotations.of(group).addWarningV2(idOf(it), it);
      return [];
    }
    warnOfBootObstacles(writer.owner, id, obstacles);
    for (const it of others) Annotations.of(writer.owner).addWarningV2(idOf(it), it);
    return encoded;
  };
}

/** Returns the ID by which a user can acknowledge a warning. It comes from the key with which the message starts. */
const idOf = (message: string): string => `holdfast:${message.split(':', 1)[0]}`;
