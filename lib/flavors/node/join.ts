import * as z from 'zod';
import { isIpv4 } from '../../core/base/ip-range.js';
import type { InputIssue } from '../../core/base/issue.js';
import { isJsonObject, type Json } from '../../core/base/json.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { FlavorContext, FlavorMember, NodeDocument, NodeTask } from '../../ports/flavor.js';
import { ADDRESS_PATTERN } from './boot-script.js';
import { type clusterCommandBuilder, petAddressesOf } from './cluster.js';

const MAX_JOIN_ADDRESSES = 15;

export const joinSchema = z
  .array(z.string().refine(isIpv4, 'must be a private IPv4 address, such as "10.0.1.5"'))
  .min(1)
  .max(MAX_JOIN_ADDRESSES)
  .meta({
    description: 'Private addresses of all members of an existing cluster for the group to join',
    absent: 'the group creates a cluster',
    examples: [['10.0.1.5', '10.0.2.5', '10.0.3.5']],
  })
  .optional();

/** Returns the addresses in the property `Join`, or none if it is invalid. */
export const joinAddressesOf = (properties: Json): readonly string[] =>
  joinSchema.safeParse(isJsonObject(properties) ? properties.Join : undefined).data ?? [];

export const validateJoinProperty = (properties: Json, allocation: Allocation): readonly InputIssue[] =>
  joinAddressesOf(properties).flatMap((address, index) =>
    petAddressesOf(allocation).includes(address)
      ? [
          {
            path: `Join[${index}]`,
            message: `${quotedValue(address)} is one of the LogicalIDs: give new members addresses of their own`,
          },
        ]
      : [],
  );

const ADDRESS = ADDRESS_PATTERN.slice(1, -1);

/** The parameters, beside `Path`, of the SSM documents that remove a member from an existing cluster which its group has joined. */
export const LEAVE_PARAMETERS: NodeDocument['parameters'] = {
  Leaving: { description: 'Address of the member that leaves', pattern: ADDRESS_PATTERN },
  Old: {
    description: 'Addresses of the original members, separated by spaces',
    pattern: `^${ADDRESS}(?: ${ADDRESS})*$`,
  },
};

/** Builds the tasks that remove a member from an existing cluster which its group has joined through the property `Join`. */
export const buildClusterLeaveTasks = (
  command: ReturnType<typeof clusterCommandBuilder>,
  document: string,
) => {
  const task = (
    on: NodeTask['on'],
    properties: Json,
    context: FlavorContext,
    Leaving: string | undefined,
  ): NodeTask | undefined => {
    const Old = [...joinAddressesOf(properties), ...(context.survivors ?? [])].join(' ');
    if (Old === '' || Leaving === undefined) return undefined;
    return { on, command: command(document, properties, context, { Leaving, Old }) };
  };
  return {
    oldMember: (properties: Json, context: FlavorContext, address: string) =>
      task('others', properties, context, address),
    /**
     * Members that are terminated with their group leave first. Otherwise the original members would still count them for their
     * quorum.
     */
    withGroup: (properties: Json, context: FlavorContext, { privateIp, logicalId }: FlavorMember) =>
      task('itself', properties, context, privateIp ?? logicalId),
  };
};
