import type { GroupChange } from '../../core/group/group-change.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import {
  recordStackResourceRequest,
  type StackDeclaration,
  stackResourcesOf,
} from '../../core/revision/stack-resources.js';
import type { GroupCommitResult } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import { runGroupCommand } from './command.js';
import { requireKnownGroup } from './require-group.js';

export const noopCommitResult = (ID: string): GroupCommitResult => ({
  ID,
  Plan: 'Noop',
  Changed: false,
  Destroys: 0,
  Warnings: [],
});

export const changeForStackDeclaration = (
  group: GroupRecord,
  declaration: StackDeclaration | undefined,
): GroupChange =>
  declaration === undefined
    ? {}
    : { stackResources: recordStackResourceRequest(stackResourcesOf(group), declaration) };

/**
 * Writes a CloudFormation request to the group's record. This separate write is needed when the request's commit changes nothing,
 * because such a commit stores nothing.
 */
export const recordStackRequest = (
  runtime: Runtime,
  id: string,
  next: (group: GroupRecord) => GroupChange,
): Promise<undefined> =>
  runGroupCommand(runtime, {
    read: () => requireKnownGroup(runtime, id),
    decide: async (group) => {
      const change = next(group);
      return { answer: undefined, ...(Object.keys(change).length > 0 && { change }) };
    },
  });
