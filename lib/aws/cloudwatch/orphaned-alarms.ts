import { CloudFormationClient, DescribeStacksCommand } from '@aws-sdk/client-cloudformation';
import { CloudWatchClient, DeleteAlarmsCommand, DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';

export interface OrphanedAlarmRemover {
  /**
   * Whether the stack is removing its control plane, by its own deletion or in the cleanup of an update. A rollback
   * does not count, because it removes only resources that were never used.
   */
  isGivenUp(stackId: string, signal: AbortSignal): Promise<boolean>;
  /** Deletes every alarm with this prefix, and returns their number. It ignores alarms that are already gone. */
  removeAll(prefix: string, signal: AbortSignal): Promise<number>;
}

export interface OrphanedAlarmsClients {
  readonly cloudformation: CloudFormationClient;
  readonly cloudwatch: CloudWatchClient;
}

/** The SDK's attempts for each call. They are many, because DeleteAlarms allows three calls a second for the whole account. */
const ATTEMPTS = 8;
/** The page size of DescribeAlarms, and the batch limit of DeleteAlarms. */
const PAGE = 100;

const GIVING_UP: readonly (string | undefined)[] = [
  'DELETE_IN_PROGRESS',
  'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS',
];

export const orphanedAlarmsClients = (): OrphanedAlarmsClients => ({
  cloudformation: new CloudFormationClient({ maxAttempts: ATTEMPTS }),
  cloudwatch: new CloudWatchClient({ maxAttempts: ATTEMPTS }),
});

/** Removes the alarms of groups, which are in no template, when their control plane is deleted. */
export const createOrphanedAlarmRemover = ({
  cloudformation,
  cloudwatch,
}: OrphanedAlarmsClients): OrphanedAlarmRemover => ({
  isGivenUp: async (stackId, abortSignal) => {
    const { Stacks = [] } = await cloudformation.send(new DescribeStacksCommand({ StackName: stackId }), {
      abortSignal,
    });
    return GIVING_UP.includes(Stacks[0]?.StackStatus);
  },
  removeAll: async (prefix, abortSignal) => {
    // An empty prefix would name every alarm of the account.
    if (!/^holdfast:.+:$/.test(prefix)) {
      throw new Error(
        `"${prefix}" is not a prefix of a control plane's alarms: it must read "holdfast:<name>:"`,
      );
    }
    const names = await namesOf(cloudwatch, prefix, abortSignal);
    for (let from = 0; from < names.length; from += PAGE) {
      await removeBatch(cloudwatch, names.slice(from, from + PAGE), abortSignal);
    }
    return names.length;
  },
});

/**
 * Deletes the alarms with this prefix if the stack is removing their control plane.
 * @returns the reason for a failure, or `undefined` on success. A failed deletion can be retried.
 */
export async function removeAlarmsIfOrphaned(
  alarms: OrphanedAlarmRemover,
  stackId: string,
  prefix: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    if (await alarms.isGivenUp(stackId, signal)) await alarms.removeAll(prefix, signal);
    return undefined;
  } catch (error) {
    if (signal.aborted)
      return 'the time was too short to delete the alarms of all groups: delete the stack again';
    return `the alarms of the groups were not deleted: ${error instanceof Error ? error.message : String(error)}`;
  }
}

/** Lists all names before any deletion, because deletions shift the pages. */
async function namesOf(
  client: CloudWatchClient,
  prefix: string,
  abortSignal: AbortSignal,
): Promise<string[]> {
  const names: string[] = [];
  let NextToken: string | undefined;
  do {
    const page = await client.send(
      new DescribeAlarmsCommand({ AlarmNamePrefix: prefix, MaxRecords: PAGE, NextToken }),
      { abortSignal },
    );
    names.push(...(page.MetricAlarms ?? []).flatMap((it) => it.AlarmName ?? []));
    NextToken = page.NextToken;
  } while (NextToken !== undefined);
  return names;
}

/** Deletes a batch of alarms. One unknown name fails the whole batch, so a failed batch is retried one name at a time. */
async function removeBatch(
  client: CloudWatchClient,
  names: readonly string[],
  abortSignal: AbortSignal,
): Promise<void> {
  try {
    await client.send(new DeleteAlarmsCommand({ AlarmNames: [...names] }), { abortSignal });
  } catch (error) {
    if (!(error instanceof Error) || !/^ResourceNotFound/.test(error.name)) throw error;
    if (names.length > 1) for (const name of names) await removeBatch(client, [name], abortSignal);
  }
}
