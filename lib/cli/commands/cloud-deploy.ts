import { basename, dirname, join } from 'node:path';
import type { Json } from '../../core/base/json.js';
import { addressInUseWarning } from '../address-warning.js';
import type { Command, CommandContext, StackTemplateReader } from '../command.js';
import {
  type GroupFile,
  groupFileFromText,
  listFolder,
  readFileArgument,
  sendAndLocateIssuesInFile,
} from '../documents.js';
import { CommandFailure, usageError } from '../failure.js';
import { addressesInUse } from '../local-addresses.js';
import type { DeployedGroup } from '../local-stacks.js';
import { hasPretendFlag, PRETEND_FLAGS } from '../options/pretend-option.js';
import { escapeToOneLine } from '../render/terminal-text.js';
import type { ControlPlaneClient } from '../target/target.js';
import {
  addWarningIfDeploymentFails,
  allowsShrinkInAdvance,
  whyDeploymentFails,
} from '../template/deployment-refusal.js';
import { asObjectOrEmpty, templateSectionOf } from '../template/template.js';
import { commitGroups, diffGroups } from './group-commit.js';
import { TIMEOUT_FLAG, timeoutOptionMs, waitForGroups } from './group-wait.js';

type Declared = Awaited<ReturnType<StackTemplateReader>>;

const TEMPLATE = '.template.json';

export const cloudDeployCommand: Command = {
  name: 'deploy',
  summary: 'deploy the groups of a synthesized CDK stack, with the network that they are in',
  words: [{ name: 'TEMPLATE', help: 'what cdk synth wrote, such as cdk.out/Swarm.template.json' }],
  flags: [
    ...PRETEND_FLAGS,
    {
      flags: '-y, --yes',
      help: 'skip confirmation, even if many instances are launched at once',
    },
    TIMEOUT_FLAG,
  ],
  examples: [
    'holdfast cloud deploy cdk.out/Swarm.template.json',
    'holdfast cloud deploy cdk.out/Swarm.template.json --pretend',
  ],
  exits: { 3: 'an update failed or is paused', 4: 'timed out' },
  run: async (context, given) => {
    if (context.choice.kind === 'stack')
      throw usageError(
        'this command deploys a stack to the local cloud; to deploy it on AWS, run "npx cdk deploy"',
      );
    const timeout = timeoutOptionMs(given);
    const file = given.word(0);
    const { readTemplate } = context.world;
    if (readTemplate === undefined) throw new CommandFailure('Missing', 'this build has no local cloud');
    const { text, file: name } = await readFileArgument(context, file);
    const target = await (hasPretendFlag(given) ? context.target() : context.targetToChange());
    const { Zones } = await target.cloud('Cloud.Zones', {});
    const { facts, groups } = await readTemplate(
      text,
      (Zones[0] ?? 'eu-west-1a').replace(/[a-z]$/, ''),
      /"Fn::(?:ImportValue|GetStackOutput)"/.test(text) ? await otherStacks(context, file) : new Map(),
    ).catch((cause: unknown) => {
      const why =
        cause instanceof RangeError
          ? 'it is nested too deeply, or has a cycle'
          : cause instanceof Error
            ? cause.message
            : String(cause);
      throw new CommandFailure('InvalidInput', `"${name}" cannot be deployed: ${why}`, {
        cause,
        exitCode: 2,
      });
    });
    // Loaded only here: the flavors are slow to load.
    const { LocalStacks, requireNoProtectedGroupDropped } = await import('../local-stacks.js');
    const [stack, stacks] = [basename(file, TEMPLATE), await LocalStacks.read(target)];
    // A template from standard input removes no group, because it has no stack name by which to compare it with an earlier one.
    const lacking = file === '-' ? [] : stacks.removedFrom(stack, groups);
    if (groups.length + lacking.length === 0) throw usageError(`"${file}" declares no group of Holdfast`);
    const elsewhere = lacking.length === 0 ? [] : groupIdsIn(await otherStacks(context, file));
    requireNoProtectedGroupDropped(lacking, elsewhere);
    // A protected group that is moving to another stack is left alone until that stack is deployed.
    const removed = lacking.filter(({ isProtected }) => !isProtected);
    const removals = removed.length === 0 ? {} : { removed: removed.map(({ id }) => id) };
    const vpc = facts.map(({ Fields }) => Fields.vpc).find((it) => !String(it ?? 'vpc-').startsWith('vpc-'));
    if (vpc !== undefined)
      throw new CommandFailure(
        'InvalidInput',
        `"${name}" imports its VPC as "${vpc}", which no template beside it exports: keep it in the folder that cdk synth wrote`,
        { exitCode: 2 },
      );
    const inUse = await addressesInUse(target, facts);
    const warnings = inUse.length === 0 ? [] : [escapeToOneLine(addressInUseWarning(inUse))];
    for (const warning of warnings) context.io.stderr.write(`warning: ${warning}\n`);
    const warned = warnings.length === 0 ? {} : { warnings };
    const fileOf = (some: Declared['groups']) => {
      const declared = Object.fromEntries(some.map(({ id, properties }) => [id, { Properties: properties }]));
      return groupFileFromText(context.world.parseGroups, JSON.stringify({ groups: declared }), name);
    };
    if (hasPretendFlag(given)) {
      for (const fact of await missingFacts(target, facts)) await target.cloud('Cloud.Add', fact);
      const plans =
        groups.length === 0 ? undefined : await diffGroups(context, asDeployment(await fileOf(groups)));
      const lines = removed.map(
        ({ id, onRemoval }) => `${id} leaves the stack, and would ${REMOVALS[onRemoval]}`,
      );
      return {
        text: [plans?.text ?? [], lines].flat().join('\n'),
        json: { groups: [], ...asObjectOrEmpty(plans?.json), ...removals, ...warned },
      };
    }
    for (const fact of facts) await target.cloud('Cloud.Add', fact);
    const told: Json[] = [];
    // Groups are committed in sequence, as CloudFormation does with dependent groups.
    for (const group of groups) {
      const written = await fileOf([group]);
      await requireNoQuestion(target, written);
      // The template overrides an operator's edits, so only a person at a terminal is asked about them, or about large growth.
      const isConfirmed =
        allowsShrinkInAdvance(group.properties) || given.flag('yes') || !context.io.interactive;
      const committed = await commitGroups(context, written, isConfirmed);
      context.io.stderr.write(`${committed.text}\n`);
      await stacks.add(stack, group);
      if (!group.waits) continue;
      const waited = await waitForGroups(context, target, { ids: [group.id], wanted: 'converged', timeout });
      told.push(waited.json ?? null);
    }
    for (const group of removed) {
      await removeGroup(context, target, group, timeout);
      await stacks.remove(group.id);
    }
    const lines = [
      ...(groups.length === 0 ? [] : [`Deployed ${groups.map(({ id }) => id).join(', ')}`]),
      ...(removed.length === 0 ? [] : [`Removed ${removed.map(({ id }) => id).join(', ')} from the stack`]),
    ];
    return { text: lines.join('\n'), json: { groups: told, ...removals, ...warned } };
  },
};

const REMOVALS = { destroy: 'be destroyed', unwatch: 'be unwatched', retain: 'stay watched' } as const;

const propertiesOf = ({ specs }: GroupFile, id: string): Json =>
  specs.find(({ ID }) => ID === id)?.Properties ?? null;

/** Wraps a group file so that each plan gets a warning if it needs a confirmation, which a CloudFormation deployment cannot give. */
const asDeployment = (written: GroupFile): GroupFile => ({
  ...written,
  warned: (plans) =>
    written.warned(plans).map((plan) => addWarningIfDeploymentFails(plan, propertiesOf(written, plan.ID))),
});

/** Fails if a commit would ask for confirmation, as a stack's deployment would. Neither a terminal nor `--yes` can give it. */
async function requireNoQuestion(target: ControlPlaneClient, written: GroupFile): Promise<void> {
  const { Groups } = await sendAndLocateIssuesInFile(written, () =>
    target.call('Group.CommitGroups', { ...written.declares, Pretend: true }),
  );
  for (const plan of Groups) {
    const why = whyDeploymentFails(plan, propertiesOf(written, plan.ID));
    if (why !== undefined)
      throw new CommandFailure('Refused', `the deployment of group "${plan.ID}" fails, because ${why}`);
  }
}

/**
 * Destroys, releases or retains a group that its template no longer has, according to its removal policy. A refusal only prints a
 * warning, as in CloudFormation's cleanup phase.
 */
async function removeGroup(
  context: CommandContext,
  target: ControlPlaneClient,
  { id: ID, onRemoval }: DeployedGroup,
  timeout: number,
): Promise<void> {
  if (onRemoval === 'retain') return;
  const request = { ID, RequestId: context.world.random.id() };
  try {
    await target.call(onRemoval === 'destroy' ? 'Group.Destroy' : 'Group.Unwatch', request);
  } catch (error) {
    if (!(error instanceof CommandFailure) || !['NotFound', 'Refused'].includes(error.code)) throw error;
    if (error.code === 'Refused')
      context.io.stderr.write(`warning: ${ID} stays: ${escapeToOneLine(error.message)}\n`);
    return;
  }
  if (onRemoval === 'destroy')
    await waitForGroups(context, target, { ids: [ID], wanted: 'destroyed', timeout });
}

/**
 * Returns the template's resources that the local cloud lacks. Planning needs them to exist, but must not overwrite an existing
 * resource that running groups use.
 */
async function missingFacts(
  target: ControlPlaneClient,
  facts: Declared['facts'],
): Promise<Declared['facts']> {
  const known = new Set<string>();
  for (const Kind of new Set(facts.map((it) => it.Kind)))
    for (const { ID } of (await target.cloud('Cloud.Things', { Kind })).Things) known.add(ID);
  return facts.filter(({ ID }) => !known.has(ID));
}

/** The texts of the templates in the same folder, by stack. */
async function otherStacks(context: CommandContext, file: string): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  if (file === '-') return texts;
  const folder = dirname(file);
  for (const name of (await listFolder(context, folder))?.files ?? [])
    if (name.endsWith(TEMPLATE))
      texts.set(name.slice(0, -TEMPLATE.length), (await readFileArgument(context, join(folder, name))).text);
  return texts;
}

/** Returns the IDs of the groups that these templates declare. A file that is not a template declares none. */
const groupIdsIn = (templates: ReadonlyMap<string, string>): readonly string[] =>
  [...templates.values()].flatMap((text) => {
    try {
      return [...templateSectionOf(asObjectOrEmpty(JSON.parse(text)), 'Resources').values()]
        .filter(({ Type }) => Type === 'Custom::HoldfastGroup')
        .map(({ Properties }) => String(asObjectOrEmpty(Properties).GroupId));
    } catch {
      return [];
    }
  });
