import { paginateListStackResources } from '@aws-sdk/client-cloudformation';
import { ssmNodeShell } from '../../lib/aws/ssm-node-shell.js';
import { ThrottledError } from '../../lib/core/base/errors.js';
import { instanceId } from '../../lib/core/base/ids.js';
import { vanillaCheckCommand } from '../../lib/flavors/vanilla/documents.js';
import type { NodeShell } from '../../lib/ports/node-shell.js';
import type { Belief } from './judge.js';
import { type Asked, ask, onlineNode } from './questions.js';

const BURST = 20;
export const CHECK = vanillaCheckCommand({ TCP: { Port: 22 } });

/** Sends the stack's own health check to one of the run's instances. */
export const askCheckBurst = (asked: Asked, instances: readonly string[]): Promise<void> =>
  ask(asked, 'checkBurst', async () => {
    const { ssm, ssmWithoutRetries } = asked.clients;
    const node = await onlineNode(ssm, instances);
    return (
      node &&
      checkBurst(ssmNodeShell(ssmWithoutRetries, { [CHECK.document]: await deployedName(asked) }), node)
    );
  });

/** The name of the check's document in the stack. */
export async function deployedName({ clients, stack }: Asked): Promise<string> {
  for await (const page of paginateListStackResources(
    { client: clients.cloudformation },
    { StackName: stack },
  ))
    for (const { PhysicalResourceId: name } of page.StackResourceSummaries ?? [])
      if (name?.endsWith(CHECK.document)) return name;
  throw new Error(`the stack has no document ${CHECK.document}`);
}

/** Sends the checks at once, then reads them at once, and counts the throttled calls. */
export async function checkBurst(shell: NodeShell, node: string): Promise<string> {
  const sent = await accepted(Array.from({ length: BURST }, () => shell.start([instanceId(node)], CHECK)));
  const read = await accepted(sent.map((command) => shell.readAll(command)));
  return read.length === BURST
    ? 'not throttled'
    : `throttled: ${BURST - sent.length} of ${BURST} commands, ${sent.length - read.length} of ${sent.length} reads`;
}

const accepted = async <Result>(calls: readonly Promise<Result>[]): Promise<readonly Result[]> =>
  (await Promise.allSettled(calls)).flatMap((call) => {
    if (call.status === 'fulfilled') return [call.value];
    if (call.reason instanceof ThrottledError) return [];
    throw call.reason;
  });

export const CHECK_BURST_BELIEF: Belief = {
  name: 'burst of health checks',
  says: `Run Command accepts ${BURST} health checks at once, and their reads`,
  source: 'no published rate; the bench assumes 3 to 20 calls a second',
  observed: "SendCommand and ListCommandInvocations, without the SDK's retries",
  expected: 'open question',
  seen: ({ answers }) => answers.checkBurst,
};
