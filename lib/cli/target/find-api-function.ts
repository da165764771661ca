import type { CloudFormationClient, StackResourceSummary } from '@aws-sdk/client-cloudformation';
import {
  controlPlaneNameFromFunctionId,
  controlPlaneNameFromMarkerId,
  TEAM_ALIAS_PREFIX,
} from '../../core/deployment.js';
import { CommandFailure } from '../failure.js';
import { callAwsAndTranslateErrors } from './on-aws.js';
import {
  type ApiFunction,
  apiFunctionFromOutputs,
  type ControlPlaneChoice,
  selectControlPlane,
} from './stack-outputs.js';

/**
 * Finds the group API's function of a stack in any state. A stack has no outputs while its status is `IN_PROGRESS`
 * (CloudFormation User Guide, "Outputs"). Its resources are listed only then, because a role may lack that permission.
 */
export async function findApiFunction(
  client: CloudFormationClient,
  choice: ControlPlaneChoice,
  signal?: AbortSignal,
): Promise<ApiFunction> {
  const { DescribeStacksCommand } = await import('@aws-sdk/client-cloudformation');
  const { stack: StackName } = choice;
  const { Stacks } = await callAwsAndTranslateErrors(
    () => client.send(new DescribeStacksCommand({ StackName })),
    signal,
  );
  const { Outputs = [], StackStatus: status } = Stacks?.[0] ?? {};
  if (Outputs.length > 0 || status === undefined || status.endsWith('_COMPLETE'))
    return apiFunctionFromOutputs(Outputs, choice);
  const state = `stack "${StackName}" is ${status}`;
  const resources = await callAwsAndTranslateErrors(() => existingResources(client, StackName), signal).catch(
    (cause) => {
      if (!(cause instanceof CommandFailure) || !cause.code.startsWith('AccessDenied')) throw cause;
      const remedy =
        'allow cloudformation:ListStackResources on it, so that the CLI can find the control plane';
      throw new CommandFailure(cause.code, `${state}, and has no outputs now: ${remedy}. ${cause.message}`, {
        cause,
      });
    },
  );
  const planes = planesOf(resources, choice.plane);
  if (planes.size === 0) throw new CommandFailure('NotFound', `${state}, and has no control plane now`);
  return selectControlPlane(planes, choice, ` while it is ${status}`);
}

async function existingResources(client: CloudFormationClient, StackName: string) {
  const { paginateListStackResources } = await import('@aws-sdk/client-cloudformation');
  const resources: StackResourceSummary[] = [];
  for await (const page of paginateListStackResources({ client }, { StackName }))
    resources.push(...(page.StackResourceSummaries ?? []));
  return resources.filter((it) => it.PhysicalResourceId && it.ResourceStatus !== 'DELETE_COMPLETE');
}

/**
 * The control planes among a stack's resources, by name. A changed `outputPrefix` gives one of them two names during the
 * deployment, and `wanted` is preferred. A name that stands for two selects neither: each gets its construct path instead, or
 * its function's logical ID if that path is a name too.
 */
function planesOf(
  resources: readonly StackResourceSummary[],
  wanted: string | undefined,
): ReadonlyMap<string, ApiFunction> {
  const planes = resources.flatMap(({ ResourceType, LogicalResourceId: id = '', PhysicalResourceId }) => {
    if (ResourceType !== 'AWS::Lambda::Function') return [];
    const own = controlPlaneNameFromFunctionId(id);
    const marked = resources.flatMap(
      (it) => controlPlaneNameFromMarkerId(it.LogicalResourceId ?? '', id) ?? [],
    );
    const plane = marked.find((it) => it === wanted) ?? marked[0] ?? own;
    if (plane === undefined) return [];
    const name = PhysicalResourceId ?? '';
    // The physical ID of an alias is its ARN.
    const teams = resources.flatMap(
      (it) => it.PhysicalResourceId?.split(`:${name}:${TEAM_ALIAS_PREFIX}`)[1] ?? [],
    );
    return [{ plane, own, id, api: { name, teams } }];
  });
  const uses = (name: string) => planes.filter(({ plane }) => plane === name).length;
  const nameOf = ({ plane, own, id }: (typeof planes)[number]) => {
    if (uses(plane) === 1) return plane;
    return own && uses(own) === 0 ? own : id;
  };
  return new Map(planes.map((it) => [nameOf(it), it.api]));
}
