import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import type { ApiMethod } from '../../../lib/app/api-types.js';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { stackTransport } from '../../../lib/cli/target/stack-target.js';
import { type Given, run } from '../../cli/world.js';
import { ApiError, type World } from '../../support/world.js';
import { PLACE, type Stack } from './stack.js';
import type { Templates } from './synthesize.js';

const outputsOf = (stack: Stack) =>
  Object.entries(stack.template?.Outputs ?? {}).map(([OutputKey, output]) => ({
    OutputKey,
    OutputValue: String(stack.resolve(output.Value)),
    ExportName: Object(output).Export?.Name,
  }));

/** The real command line, with CloudFormation's reads answered by the modelled stacks. */
export class CommandLine {
  readonly #world: World;
  readonly #stacks: ReadonlyMap<string, Stack>;
  readonly #cloudFormation = Object.assign(new CloudFormationClient({ region: PLACE.region }), {
    send: async (command: { readonly input: { readonly StackName?: string } }) =>
      this.#read(command.constructor.name, command.input.StackName ?? ''),
  });

  constructor(world: World, stacks: ReadonlyMap<string, Stack>) {
    this.#world = world;
    this.#stacks = stacks;
  }

  /** @returns all that it prints. */
  async run(line: string, given: Given = {}): Promise<string> {
    let last: Promise<unknown> = Promise.resolve();
    const call = (method: string, params: unknown) =>
      this.#world.api(method as ApiMethod, params as never).then(
        (result) => ({ result }),
        (error: unknown) => {
          if (!(error instanceof ApiError)) throw error;
          return { error: { code: error.code, message: error.message, data: error.data } };
        },
      );
    const { out, err } = await run(line, {
      parseGroups: parseGroupFile,
      connect: async () => ({
        name: 'Prod',
        // A call moves virtual time, so calls take turns.
        send: ({ id, method, params }) => {
          last = last.then(async () => ({ jsonrpc: '2.0', id, ...(await call(method, params)) }));
          return last;
        },
      }),
      ...given,
    });
    return `${out}${err}`.replace(/\s+/g, ' ');
  }

  /** `group diff` of one stack's template. */
  diff(templates: Templates, name: string): Promise<string> {
    const fileOf = (stack: string) => `${stack}.template.json`;
    const artifacts = [...templates.keys()].map((it) => [it, { properties: { templateFile: fileOf(it) } }]);
    return this.run(`group diff cdk.out/${fileOf(name)} --stack Prod`, {
      files: Object.fromEntries([
        ['cdk.out/manifest.json', JSON.stringify({ artifacts: Object.fromEntries(artifacts) })],
        ...[...templates].map(([stack, it]) => [`cdk.out/${fileOf(stack)}`, JSON.stringify(it)]),
      ]),
      accountClients: async () => Object({ region: PLACE.region, cloudFormation: this.#cloudFormation }),
    });
  }

  /** The function that a command with `--stack Prod` would invoke now, or its error. */
  async invokedFunction(): Promise<string> {
    let invoked = 'no function';
    const lambda = {
      config: { region: async () => PLACE.region },
      send: async ({ input }: { readonly input: { readonly FunctionName: string } }) => {
        invoked = input.FunctionName;
        return { Payload: { transformToString: () => '{}' } };
      },
    };
    try {
      const { send } = await stackTransport(
        { kind: 'stack', stack: 'Prod' },
        Object({ cloudFormation: this.#cloudFormation, lambda }),
      );
      await send(
        { jsonrpc: '2.0', id: 1, method: 'Group.List', params: {} },
        'rpc',
        new AbortController().signal,
      );
      return invoked;
    } catch (error) {
      return String(error);
    }
  }

  #read(command: string, name: string): object {
    if (command === 'ListExportsCommand') {
      const outputs = [...this.#stacks.values()].flatMap(outputsOf).filter((it) => it.ExportName);
      return { Exports: outputs.map((it) => ({ Name: it.ExportName, Value: it.OutputValue })) };
    }
    const stack = this.#stacks.get(name);
    if (stack === undefined || stack.status === 'DELETE_COMPLETE')
      throw new Error(`Stack with id ${name} does not exist`);
    switch (command) {
      case 'DescribeStacksCommand': {
        const StackId = `arn:aws:cloudformation:${PLACE.region}:${PLACE.account}:stack/${name}/1`;
        // A stack has no outputs while its status is IN_PROGRESS (User Guide, "Outputs").
        const Outputs = stack.status.endsWith('IN_PROGRESS') ? undefined : outputsOf(stack);
        return { Stacks: [{ StackName: name, StackId, StackStatus: stack.status, Outputs }] };
      }
      case 'GetTemplateCommand':
        return { TemplateBody: JSON.stringify(stack.template) };
      case 'ListStackResourcesCommand':
        return {
          StackResourceSummaries: [...stack.resources].map(([id, { declared, name: own, ref }]) => ({
            LogicalResourceId: id,
            ResourceType: declared.Type,
            PhysicalResourceId: ref.startsWith('arn:') ? ref : own,
          })),
        };
      default:
        throw new Error(`the model of CloudFormation does not know ${command}`);
    }
  }
}
