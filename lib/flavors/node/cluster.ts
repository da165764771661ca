import * as z from 'zod';
import { isIpv4 } from '../../core/base/ip-range.js';
import type { InputIssue } from '../../core/base/issue.js';
import type { Json } from '../../core/base/json.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { FlavorContext, NodeCommand } from '../../ports/flavor.js';

/** Builds commands for a cluster's nodes. The path of its parameters identifies the cluster. */
export const clusterCommandBuilder =
  (pathOf: (properties: Json, context: FlavorContext) => string, timeoutSeconds: number) =>
  (
    document: string,
    properties: Json,
    context: FlavorContext,
    more: Readonly<Record<string, string>> = {},
  ): NodeCommand => ({
    document,
    parameters: { Path: pathOf(properties, context), ...more },
    timeoutSeconds,
  });

/** The addresses of pets, or none for cattle. */
export const petAddressesOf = (allocation: Allocation): readonly string[] =>
  allocation.kind === 'logicalIds' ? allocation.logicalIds : [];

/** Checks that a cluster's logical IDs are 1 to `most` IPv4 addresses. `must` is the error message if there are none. */
export const memberAddressIssues = (
  allocation: Allocation,
  must: string,
  most: number,
): readonly InputIssue[] => {
  const addresses = petAddressesOf(allocation);
  const wrong = addresses.filter((address) => !isIpv4(address));
  if (addresses.length === 0 || wrong.length > 0) {
    const shown = wrong.length === 0 ? '' : `, not ${wrong.slice(0, 3).map(quotedValue).join(', ')}`;
    return [{ path: '', message: `${must}${shown}` }];
  }
  return addresses.length > most
    ? [{ path: '', message: `must have at most ${most} LogicalIDs, not ${addresses.length}` }]
    : [];
};

/** The hash of the empty file, for examples. */
const SHA256_EXAMPLE = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/** Returns the schema of the archive from which a node downloads software that its image lacks. */
export const softwareArchiveSchema = (words: {
  readonly url: string;
  readonly description: string;
  readonly example: string;
}) =>
  z
    .strictObject({
      URL: z
        .string()
        .regex(/^(?:https|s3):\/\/[\w.~:/?#@!$&()*+,;=%-]+$/, 'must be an https:// or s3:// URL')
        .meta({ description: `${words.url}; percent-encode an s3 URL`, examples: [words.example] }),
      SHA256: z
        .string()
        .regex(/^[0-9a-f]{64}$/, 'must be 64 lower-case hexadecimal digits')
        .meta({ description: 'SHA-256 of the archive; a mismatch is refused', examples: [SHA256_EXAMPLE] }),
    })
    .meta({
      description: words.description,
      absent: "the distribution's package",
      examples: [{ URL: words.example, SHA256: SHA256_EXAMPLE }],
    })
    .optional();
