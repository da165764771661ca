import { mapInFlight } from '../../core/base/in-flight.js';
import type { CommandResult, Context, Given } from '../command.js';
import { destroyWarnings } from '../destroy-warnings.js';
import { Failure, failureText, usage } from '../failure.js';
import { markdownPlans, type PlannedGroup } from '../render/markdown-plan.js';
import { plansResult, warningLines } from '../render/plan.js';
import { oneLine } from '../render/terminal-text.js';
import { changedLines, specTexts, storedIfReadable } from '../spec-change.js';
import { findApiFunction } from '../target/find-api-function.js';
import { onAws } from '../target/on-aws.js';
import type { ApiFunction } from '../target/stack-outputs.js';
import { withDeploymentWarning } from './deployment-refusal.js';
import { readStack } from './read-stack.js';
import type { SynthesizedStack } from './read-template.js';
import { objectOf } from './template.js';
import { type TemplateChange, templateChanges } from './template-changes.js';
import { refusedRemoval, removal, type Unplanned, unknownChange, unplanned } from './unplanned.js';

type Commit = Extract<TemplateChange, { kind: 'commit' }>;

/** The number of groups that are planned concurrently. */
const AT_ONCE = 4;

/** Says what deploying a template would do to its groups. Changes nothing. */
export async function diffTemplate(
  context: Context,
  given: Given,
  synthesized: SynthesizedStack,
): Promise<CommandResult> {
  const { template, stack } = synthesized;
  const { choice, world, io } = context;
  const { accountClients } = world;
  if (choice.kind !== 'stack' || accountClients === undefined)
    throw usage("a template is compared with its stack on AWS: name the control plane's stack with --stack");
  if (given.flag('changed') || given.flag('strict'))
    throw usage('--changed and --strict are for config documents; a template shows only its changed groups');
  const { profile, region } = choice;
  const where = { ...(profile && { profile }), ...(region && { region }) };
  const clients = await onAws(() => accountClients(where), io.signal);
  const changes = templateChanges(await onAws(() => readStack(clients, synthesized), io.signal), template);
  let api: Promise<ApiFunction> | undefined;
  const isHere = async ({ apiFunction }: { readonly apiFunction: string }): Promise<boolean> => {
    api ??= findApiFunction(clients.cloudFormation, choice, io.signal);
    const { name } = await api;
    return apiFunction === '' || `:${name}`.endsWith(`:${apiFunction}`);
  };
  const stored = (change: Extract<TemplateChange, { apiFunction: string }>) =>
    storedIfReadable(async () => ((await isHere(change)) ? context.target() : undefined), change.id);
  const destroyed = changes.flatMap((it) => (it.kind === 'removed' && it.policy === 'destroy' ? it.id : []));
  const removalOf = async (change: Extract<TemplateChange, { kind: 'removed' }>) => {
    const properties = change.policy === 'destroy' ? await stored(change) : undefined;
    if (properties === undefined) return removal(change, undefined);
    const { warnings } = await destroyWarnings(await context.target(), change.id, properties, destroyed);
    // The CLI may have set `Protect`, which no deployment checks.
    const isProtected = change.isProtected || objectOf(properties).Protect === true;
    return removal({ ...change, isProtected }, warnings);
  };
  const markdown = given.flag('markdown');
  const look: Context = markdown ? { ...context, paint: (_, text) => text } : context;
  const outcomes = await mapInFlight(AT_ONCE, changes, async (change): Promise<PlannedGroup | Unplanned> => {
    switch (change.kind) {
      case 'commit':
        return (await isHere(change))
          ? planOf(look, change)
          : unplanned({ kind: 'elsewhere', id: change.id }, [
              'changes, but belongs to another control plane. Name that one with --stack',
            ]);
      case 'unknown':
        return unknownChange(change, change.documents && (await stored(change)), look);
      case 'removed':
        return removalOf(change);
      case 'dropped':
        return refusedRemoval(change);
      default:
        return unplanned(change, ['is a nested stack that changes. Its groups cannot be compared']);
    }
  });
  const planned = outcomes.filter((it) => 'plan' in it);
  const others = outcomes.filter((it) => 'says' in it);
  const details = new Map(planned.map(({ plan, lines }) => [plan.ID, lines]));
  const plans = plansResult(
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
    json: { ...objectOf(plans.json), unplanned: others.map(({ json }) => json) },
    exitCode,
  };
}

async function planOf(context: Context, { id, properties }: Commit): Promise<PlannedGroup | Unplanned> {
  const target = await context.target();
  try {
    const plan = await target.call('Group.DescribeUpdate', { Spec: { ID: id, Properties: properties } });
    if (!plan.Changed) return { plan, lines: [] };
    const { before, after } = await specTexts(target, id, properties);
    return {
      plan: withDeploymentWarning(plan, properties),
      lines: changedLines(before, after, context.paint),
    };
  } catch (error) {
    if (!(error instanceof Failure) || !['InvalidInput', 'Refused'].includes(error.code)) throw error;
    const reason = error.issues.length > 0 ? failureText(error).replaceAll('\n', '; ') : error.message;
    return unplanned({ kind: 'refused', id, reason }, [
      `would be refused, unless the deployment first changes the control plane or the resource named here: ${reason}`,
    ]);
  }
}

const asSection = ({ id, says, warnings, lines }: Unplanned): PlannedGroup => ({
  plan: { ID: id, Plan: says.join('\n'), Changed: true, Destroys: 0, Warnings: warnings },
  lines,
});

const unplannedLines = ({ id, says: [first, ...more], warnings, lines }: Unplanned, context: Context) => [
  oneLine(`${id}: ${first}`),
  ...more.map((line) => `  ${oneLine(line)}`),
  ...warningLines(warnings.map(oneLine), context),
  ...lines.map((line) => `  ${line}`),
];
