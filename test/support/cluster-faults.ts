/** Faults of the commands that a cluster's nodes run, on top of the local cloud's models. */

import type { SpecDocument } from '../../lib/app/api-types.js';
import type { LocalCloud } from '../../lib/local/local-cloud.js';
import type { SsmNodeBackend } from '../../lib/local/ssm/commands.js';
import type { World } from './world.js';

type Result = Awaited<ReturnType<SsmNodeBackend['runOnNode']>>;

interface Command {
  readonly node: string;
  /** The end of the document's name, such as `tidy`, or the action of the flavor `cluster`, such as `Remove`. */
  readonly name: string;
  readonly parameters: Parameters<SsmNodeBackend['runOnNode']>[2];
  /** Runs the command in the model, or another action of the flavor `cluster` in its place. */
  run(action?: string): Promise<Result>;
  /** Exits without any effect. */
  exit(exitCode: number, stderr?: string): Result;
}

/** Lets `answer` decide the result of every command. @returns the function that ends this. */
export const interceptCommands = (
  cloud: Pick<LocalCloud, 'ssm'>,
  nodes: SsmNodeBackend,
  answer: (command: Command) => Result | Promise<Result>,
): (() => void) => {
  cloud.ssm.useNodes({
    managed: nodes.managed,
    runOnNode: async (node, document, parameters, delivery) =>
      answer({
        node,
        parameters,
        name: parameters.Action?.[0] ?? /(?:drain-planned|[a-z]+)$/.exec(document)?.[0] ?? '',
        run: (action) =>
          nodes.runOnNode(
            node,
            document,
            action ? { ...parameters, Action: [action] } : parameters,
            delivery,
          ),
        exit: (exitCode, stderr = '') => {
          delivery.arrived();
          return { exitCode, stdout: '', stderr };
        },
      }),
  });
  return () => cloud.ssm.useNodes(nodes);
};

export interface PrintedList {
  readonly Quorum: boolean;
  readonly Complete?: unknown;
  readonly Members?: readonly Readonly<Record<string, unknown>>[];
}

/** Changes what the command `Members` has printed in this result. */
export const withList = (result: Result, edit: (list: PrintedList) => PrintedList): Result => ({
  ...result,
  stdout: result.stdout.replace(
    /^output (\{.*)/m,
    (_, list) => `output ${JSON.stringify(edit(JSON.parse(list)))}`,
  ),
});

export const editLists = (world: World, edit: (list: PrintedList, node: string) => PrintedList) =>
  interceptCommands(world.cloud, world.software(), async ({ run, node }) =>
    withList(await run(), (list) => edit(list, node)),
  );

/** The hosts stop answering, and EC2 reports it. */
export const failHosts = (world: World, ids: readonly string[]): void => {
  for (const id of ids) {
    world.software().cutOff(id);
    world.others.impair(id, 'system');
  }
};

/** `Init` exits with 0 and forms no cluster, and the user destroys the group. @returns the function that fixes `Init`. */
export const foundNothing = async (world: World, spec: SpecDocument) => {
  const fix = editLists(world, () => ({ Quorum: false }));
  await world.commit(spec);
  await world.advance(180);
  await destroy(world, spec.ID);
  return fix;
};

export const destroy = async (world: World, ID: string): Promise<void> => {
  await world.api('Group.Destroy', { ID });
  await world.until('the destroy', async () => (await world.record(ID)).watch === 'destroyed', 900);
};
