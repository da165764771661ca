import { mapConcurrently } from '../../core/base/in-flight.js';
import type { CommandArguments, CommandContext, CommandResult } from '../command.js';
import { destroyWarnings } from '../destroy-warnings.js';
import { CommandFailure, commandFailureText, usageError } from '../failure.js';
import { markdownPlans, type PlannedGroup } from '../render/markdown-plan.js';
import { commandResultFromPlans, warningLines } from '../render/plan.js';
import { escapeToOneLine } from '../render/terminal-text.js';
import { specDiffLines, specTextsBeforeAndAfter, storedSpecIfReadable } from '../spec-change.js';
import { findApiFunction } from '../target/find-api-function.js';
import { callAwsAndTranslateErrors } from '../target/on-aws.js';
import type { ApiFunction } from '../target/stack-outputs.js';
import { addWarningIfDeploymentFails } from './deployment-refusal.js';
import { readDeployedStack } from './read-stack.js';
import type { SynthesizedStack } from './read-template.js';
import { asObjectOrEmpty } from './template.js';
import { type TemplateChange, templateChanges } from './template-changes.js';
import {
  describeChangeWithoutPlan,
  describeGroupRemoval,
  describeRefusedRemoval,
  describeUnknownChange,
  type TemplateChangeWithoutPlan,
} from './unplanned.js';

type Commit = Extract<TemplateChange, { kind: 'commit' }>;

/** The number of groups that are planned concurrently. */
const AT_ONCE = 4;

/** Says what deploying a template would do to its groups. Changes nothing. */
export async function diffTemplate(
  context: CommandContext,
  given: CommandArguments,
  synthesized: SynthesizedStack,
): Promise<CommandResult> {
  const { template, stack } = synthesized;
  const { choice, world, io } = context;
  const { accountClients } = world;
  if (choice.kind !== 'stack' || accountClients === undefined)
    throw usageError(
      "a template is compared with its stack on AWS: name the control plane's stack with --stack",
    );
  if (given.flag('changed') || given.flag('strict'))
    throw usageError(
      '--changed and --strict are for config documents; a template shows only its changed groups',
    );
  const { profile, region } = choice;
  const where = { ...(profile && { profile }), ...(region && { region }) };
  const clients = await callAwsAndTranslateErrors(() => accountClients(where), io.signal);
  const changes = templateChanges(
    await callAwsAndTranslateErrors(() => readDeployedStack(clients, synthesized), io.signal),
    template,
  );
  let api: Promise<ApiFunction> | undefined;
  const isHere = async ({ apiFunction }: { readonly apiFunction: string }): Promise<boolean> => {
    api ??= findApiFunction(clients.cloudFormation, choice, io.signal);
    const { name } = await api;
    return apiFunction === '' || `:${name}`.endsWith(`:${apiFunction}`);
  };
  const stored = (change: Extract<TemplateChange, { apiFunction: string }>) =>
    storedSpecIfReadable(async () => ((await isHere(change)) ? context.target() : undefined), change.id);
  const destroyed = changes.flatMap((it) => (it.kind === 'removed' && it.policy === 'destroy' ? it.id : []));
  const removalOf = async (change: Extract<TemplateChange, { kind: 'removed' }>) => {
    const properties = change.policy === 'destroy' ? await stored(change) : undefined;
    if (properties === undefined) return describeGroupRemoval(change, undefined);
    const { warnings } = await destroyWarnings(await context.target(), change.id, properties, destroyed);
    // The stored properties count too, because a user may have set `Protect` with the CLI, which no deployment checks.
    const isProtected = change.isProtected || asObjectOrEmpty(properties).Protect === true;
    return describeGroupRemoval({ ...change, isProtected }, warnings);
  };
  const markdown = given.flag('markdown');
  const look: CommandContext = markdown ? { ...context, paint: (_, text) => text } : context;
  const outcomes = await mapConcurrently(
    AT_ONCE,
    changes,
    async (change): Promise<PlannedGroup | TemplateChangeWithoutPlan> => {
      switch (change.kind) {
        case 'commit':
          return (await isHere(change))
            ? planOf(look, change)
            : describeChangeWithoutPlan({ kind: 'elsewhere', id: change.id }, [
                'changes, but belongs to another control plane. Name that one with --stack',
              ]);
        case 'unknown':
          return describeUnknownChange(change, change.documents && (await stored(change)), look);
        case 'removed':
          return removalOf(change);
        case 'dropped':
          return describeRefusedRemoval(change);
        default:
          return describeChangeWithoutPlan(change, [
            'is a nested stack that changes. Its groups cannot be compared',
          ]);
      }
    },
  );
  const planned = outcomes.filter((it) => 'plan' in it);
  const others = outcomes.filter((it) => 'says' in it);
  const details = new Map(planned.map(({ plan, lines }) => [plan.ID, lines]));
  const plans = commandResultFromPlans(
    planned.map(({ plan }) => plan),
    'pretended',
    context,
    details,
  );
  const lines = [plans.text, ...others.flatMap((it) => unplannedLines(it, context))].filter(Boolean);
  const changed = plans.changed || others.length > 0;
  const exitCode = others.some(({ json }) => json.kind === 'refused')
    ? 1
    : changed && given.flag('exitCode')
      ? 5
      : 0;
  return {
    text: markdown
      ? markdownPlans([...planned, ...others.map(asSection)])
      : lines.join('\n') || `Deploying ${stack.name} would change no group`,
    json: { ...asObjectOrEmpty(plans.json), unplanned: others.map(({ json }) => json) },
    exitCode,
  };
}

async function planOf(
  context: CommandContext,
  { id, properties }: Commit,
): Promise<PlannedGroup | TemplateChangeWithoutPlan> {
  const target = await context.target();
  try {
    const plan = await target.call('Group.DescribeUpdate', { Spec: { ID: id, Properties: properties } });
    if (!plan.Changed) return { plan, lines: [] };
    const { before, after } = await specTextsBeforeAndAfter(target, id, properties);
    return {
      plan: addWarningIfDeploymentFails(plan, properties),
      lines: specDiffLines(before, after, context.paint),
    };
  } catch (error) {
    if (!(error instanceof CommandFailure) || !['InvalidInput', 'Refused'].includes(error.code)) throw error;
    const reason = error.issues.length > 0 ? commandFailureText(error).replaceAll('\n', '; ') : error.message;
    return describeChangeWithoutPlan({ kind: 'refused', id, reason }, [
      `would be refused, unless the deployment first changes the control plane or the resource named here: ${reason}`,
    ]);
  }
}

const asSection = ({ id, says, warnings, lines }: TemplateChangeWithoutPlan): PlannedGroup => ({
  plan: { ID: id, Plan: says.join('\n'), Changed: true, Destroys: 0, Warnings: warnings },
  lines,
});

const unplannedLines = (
  { id, says: [first, ...more], warnings, lines }: TemplateChangeWithoutPlan,
  context: CommandContext,
) => [
  escapeToOneLine(`${id}: ${first}`),
  ...more.map((line) => `  ${escapeToOneLine(line)}`),
  ...warningLines(warnings.map(escapeToOneLine), context),
  ...lines.map((line) => `  ${line}`),
];
