import type { Command, CommandArguments, CommandContext } from '../command.js';
import { CommandFailure, usageError } from '../failure.js';

/**
 * Throws a usage error if the target is a stack. It runs before any connection is opened, because `cloud` commands must never reach
 * a stack.
 */
export function requireLocalCloud({ choice }: CommandContext): void {
  if (choice.kind === 'stack') {
    throw usageError(
      `cloud commands are for the local cloud, not for stack "${choice.stack}"; leave out --stack and HOLDFAST_STACK, or give --url`,
    );
  }
}

/** Returns the ID of the instance that the command line selects: the given ID, any running member of a group, or a group's leader. */
const chosen = async (context: CommandContext, given: CommandArguments, isSpot: boolean): Promise<string> => {
  const [id] = given.words;
  const ofGroup = given.text('any');
  const leader = given.text('leader');
  const named = [id, ofGroup, leader].filter((each) => each !== undefined);
  if (named.length !== 1)
    throw usageError('name one instance: by its id, with --any GROUP or with --leader GROUP');
  if (id !== undefined) return id;
  const group = ofGroup ?? leader ?? '';
  const { Instances } = await (await context.target()).call('Group.DescribeGroup', { ID: group });
  const running = Instances.filter(
    ({ State, Spot, Bucket }) => State === 'running' && (!isSpot || (Spot && Bucket !== 'leaving')),
  );
  // A follower is preferred, because losing the leader interrupts the cluster. Users select the leader with `--leader`.
  const followerFirst = running.find(({ Leader }) => !Leader) ?? running[0];
  const found = ofGroup === undefined ? running.find(({ Leader }) => Leader) : followerFirst;
  if (found !== undefined) return found.ID;
  const lacks = ofGroup === undefined ? 'leader that is known' : `running ${isSpot ? 'Spot ' : ''}instance`;
  throw new CommandFailure(
    'NotFound',
    `group "${group}" has no ${lacks}; see: holdfast group describe ${group}`,
  );
};

const INSTANCE = { name: 'INSTANCE', help: 'id of an instance' } as const;
const CHOOSING = [
  {
    flags: '--any <group>',
    help: 'instead of an id: a running instance of this group, a follower if possible',
  },
  { flags: '--leader <group>', help: 'instead of an id: the leader of this group' },
] as const;

/** The methods that undo a fault, and so need the instance's ID. */
const UNDO_FAULT_METHODS: ReadonlySet<string> = new Set(['Cloud.Start', 'Cloud.Reconnect']);

/** The methods that apply only to Spot instances. */
const OF_SPOT: ReadonlySet<string> = new Set(['Cloud.Interrupt', 'Cloud.Rebalance']);

/** Builds a command on one instance. `done` is its message on success. */
const instanceCommand = (
  name: string,
  method:
    | 'Cloud.Terminate'
    | 'Cloud.Stop'
    | 'Cloud.Start'
    | 'Cloud.Interrupt'
    | 'Cloud.Rebalance'
    | 'Cloud.Kill'
    | 'Cloud.CutOff'
    | 'Cloud.Reconnect',
  done: string,
  summary: string,
): Command => ({
  name,
  summary,
  ...(UNDO_FAULT_METHODS.has(method)
    ? { words: [INSTANCE] }
    : { words: [{ ...INSTANCE, optional: true }], flags: CHOOSING }),
  examples: [
    `holdfast cloud ${name} i-0abc`,
    ...(UNDO_FAULT_METHODS.has(method) ? [] : [`holdfast cloud ${name} --any workers`]),
  ],
  run: async (context, given) => {
    requireLocalCloud(context);
    const ID = UNDO_FAULT_METHODS.has(method)
      ? given.word(0)
      : await chosen(context, given, OF_SPOT.has(method));
    await (await context.targetToChange()).cloud(method, { ID });
    return { text: `${done} ${ID}`, json: { id: ID } };
  },
});

const shutDown: Command = {
  name: 'shut-down',
  summary: 'let an instance shut itself down, as a CI runner does after its job',
  words: [{ ...INSTANCE, optional: true }],
  flags: [
    ...CHOOSING,
    { flags: '--job-done', help: 'first report its job as done, by the tag holdfast.job=done' },
  ],
  examples: ['holdfast cloud shut-down i-0abc', 'holdfast cloud shut-down --any runners --job-done'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const ID = await chosen(context, given, false);
    const params = given.flag('jobDone') ? { ID, JobDone: true } : { ID };
    await (await context.targetToChange()).cloud('Cloud.ShutDown', params);
    return { text: `Shut down ${ID}`, json: { id: ID } };
  },
};

const fill: Command = {
  name: 'fill',
  summary: "fill the disk that holds an instance's data",
  words: [{ ...INSTANCE, optional: true }],
  flags: [
    ...CHOOSING,
    { flags: '--percent <n>', help: 'the use that df then shows; 100 stops the software (default: 95)' },
  ],
  examples: ['holdfast cloud fill --any journal', 'holdfast cloud fill i-0abc --percent 100'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const text = given.text('percent') ?? '95';
    const Percent = Number(/^(\d{1,3})%?$/.exec(text)?.[1]);
    if (!(Percent <= 100)) throw usageError(`--percent must be a whole number from 0 to 100, not "${text}"`);
    const ID = await chosen(context, given, false);
    const { Mount } = await (await context.targetToChange()).cloud('Cloud.Fill', { ID, Percent });
    return {
      text: `${Mount} on ${ID} is ${Percent}% full`,
      json: { id: ID, mount: Mount, percent: Percent },
    };
  },
};

export const CLOUD_INSTANCE_COMMANDS: readonly Command[] = [
  instanceCommand(
    'terminate',
    'Cloud.Terminate',
    'Terminated',
    'terminate an instance outside the control plane',
  ),
  instanceCommand('stop', 'Cloud.Stop', 'Stopped', 'stop an instance outside the control plane'),
  shutDown,
  instanceCommand('start', 'Cloud.Start', 'Started', 'start an instance that was stopped'),
  instanceCommand(
    'interrupt',
    'Cloud.Interrupt',
    'In two minutes EC2 takes',
    'interrupt a Spot instance as EC2 does, two minutes after the interruption notice',
  ),
  instanceCommand(
    'rebalance',
    'Cloud.Rebalance',
    'Recommended to move',
    'send a rebalance recommendation for a Spot instance, as EC2 does when an interruption is likely',
  ),
  instanceCommand(
    'kill',
    'Cloud.Kill',
    'Killed the software of',
    'kill the software on an instance; the instance keeps running',
  ),
  fill,
  instanceCommand('cut-off', 'Cloud.CutOff', 'Cut off', 'disconnect an instance from the network'),
  instanceCommand('reconnect', 'Cloud.Reconnect', 'Reconnected', 'reconnect an instance to the network'),
];
