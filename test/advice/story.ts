import type { SpecDocument } from '../../lib/app/api-types.js';
import type { EventName } from '../../lib/core/group/group-event.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import type { FaultRule } from '../../lib/local/faults/fault-rule.js';
import type { pluginPlane } from '../support/plugin-plane.js';
import type { Exceptions } from '../support/scenario/scenario-invariants.js';
import type { World } from '../support/world.js';
import type { Remedies } from './operator.js';

/** The group of every story. */
export const ID = 'app';

interface Expected {
  /** The steps that end the incident, without those that only inspect. */
  readonly steps: readonly string[];
}

/** An incident. `begin` causes it in a converged group, whose members it gets. */
export interface Ec2Story extends Expected {
  readonly group?: SpecDocument;
  readonly begin: (world: World, members: readonly [string, string, string]) => Remedies | Promise<Remedies>;
  /** Part of the text of `status`. */
  readonly shows?: string | RegExp;
  /** Advice that would not work. */
  readonly omits?: RegExp;
  /** Published once. */
  readonly event?: EventName;
  /** `status` exits with 0. */
  readonly isNotice?: true;
  readonly staysConverged?: true;
  /** How long a converged group may still run a stand-in after the last step. */
  readonly standInSeconds?: number;
  readonly except?: Exceptions;
}

interface PluginStory extends Expected {
  readonly onPlugin: (plane: Awaited<ReturnType<typeof pluginPlane>>) => Remedies;
}

type Story = Ec2Story | PluginStory;

/** A cause without a story does not compile. */
export type Stories<Cause extends string> = Readonly<Record<Cause, Story | readonly Story[]>>;

/** @returns the function that ends the fault. */
export const fault = ({ faults }: World, rule: FaultRule) => {
  const id = faults.add(rule);
  return () => faults.remove(id);
};

/** EC2 refuses the calls of an operation that `applies` picks. @returns the function that ends it. */
export const refusing = (
  world: World,
  operation: string,
  code: string,
  applies: (input: Record<string, unknown>) => unknown = () => true,
) =>
  world.before((call) => {
    if (call.operation === operation && applies(Object(call.input)))
      throw refusal(code, 'The request is refused.');
  });

/** Makes a script fail on every node, or adds a line to its error output. @returns the function that ends this. */
export const onNodes = (world: World, script: RegExp, stderr: string, exitCode?: number) => {
  const nodes = world.software();
  world.cloud.ssm.useNodes({
    managed: nodes.managed,
    runOnNode: async (...call) => {
      if (!script.test(call[1])) return nodes.runOnNode(...call);
      return exitCode === undefined
        ? { ...(await nodes.runOnNode(...call)), stderr }
        : { exitCode, stdout: '', stderr };
    },
  });
  return () => world.cloud.ssm.useNodes(nodes);
};

export const start = async (world: World, spec: SpecDocument): Promise<readonly [string, string, string]> => {
  await world.commit(spec);
  await world.settle(spec.ID, 3_600);
  const [first = '', second = '', third = ''] = world.members(spec.ID).map(({ id }) => id);
  return [first, second, third];
};

export const instanceOf = (spec: SpecDocument): unknown => Object(spec.Properties).Instance.Properties;
