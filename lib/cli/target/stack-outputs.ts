import { usageError } from '../failure.js';

interface StackOutput {
  readonly OutputKey?: string;
  readonly OutputValue?: string;
}

/**
 * Matches the output that names the group API's function. Inside a construct, the CDK ends an output's ID with eight hexadecimal
 * digits.
 */
const FUNCTION_OUTPUT = /^(.*?)GroupApiFunction(?:Name|Arn)?(?:[0-9A-F]{8})?$/;
const TEAMS_OUTPUT = /^(.*?)GroupApiTeams$/;

export interface ControlPlaneChoice {
  readonly stack: string;
  readonly plane?: string;
}

export interface ApiFunction {
  /** The function's name or ARN. */
  readonly name: string;
  /** The teams, each of which has its own alias. */
  readonly teams: readonly string[];
}

/**
 * Finds the group API's function in a stack's outputs. The outputs' prefixes distinguish several control planes in one
 * stack.
 */
export function apiFunctionFromOutputs(
  outputs: readonly StackOutput[],
  choice: ControlPlaneChoice,
): ApiFunction {
  const teams = valuesByPlane(outputs, TEAMS_OUTPUT);
  const planes = [...valuesByPlane(outputs, FUNCTION_OUTPUT)].map(
    ([plane, name]) => [plane, { name, teams: teams.get(plane)?.split(' ') ?? [] }] as const,
  );
  if (planes.length === 0) {
    throw usageError(
      `stack "${choice.stack}" has no output GroupApiFunction; is it a stack with a ControlPlane?`,
    );
  }
  return selectControlPlane(new Map(planes), choice);
}

/**
 * Selects one of a stack's control planes by name. `when` is a phrase for the error messages, if the names hold only during a
 * deployment.
 */
export function selectControlPlane(
  byPlane: ReadonlyMap<string, ApiFunction>,
  choice: ControlPlaneChoice,
  when = '',
): ApiFunction {
  const planes = [...byPlane.keys()];
  if (choice.plane === undefined && planes.length > 1) {
    const names = planes.map((name) => `--stack ${choice.stack}/${name}`).join(', ');
    throw usageError(
      `stack "${choice.stack}" has ${planes.length} control planes${when}; name one: ${names}`,
    );
  }
  const found = byPlane.get(choice.plane ?? planes[0] ?? '');
  if (found !== undefined) return found;
  throw usageError(
    `stack "${choice.stack}" has no control plane "${choice.plane}"${when}; it has ${planes.join(', ')}`,
  );
}

function valuesByPlane(outputs: readonly StackOutput[], output: RegExp): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const { OutputKey, OutputValue } of outputs) {
    const plane = OutputKey === undefined ? undefined : output.exec(OutputKey)?.[1];
    if (plane !== undefined && OutputValue) values.set(plane, OutputValue);
  }
  return values;
}
