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
  const state = `stack "${StackName}" is ${status}`;
  if (status === 'ROLLBACK_COMPLETE')
    throw new CommandFailure(
      'NotFound',
      `${state}: its first deployment failed, so it has no control plane. Read its events in CloudFormation, fix the cause, delete the stack, and deploy it again`,
    );
  if (Outputs.length > 0 || status === undefined || status.endsWith('_COMPLETE'))
    return apiFunctionFromOutputs(Outputs, choice);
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
 * Returns the group API function of each control plane among a stack's resources, by the control plane's name. While a change of
 * `outputPrefix` is deployed, a control plane has two names, and `wanted` is preferred. If two control planes share a name, each is
 * listed under its construct path instead, or under its function's logical ID if that path is taken too.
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
    // The teams are read from the ARNs of the function's aliases, which CloudFormation lists as their physical IDs.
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
