import { nearestSpelling } from '../core/text/nearest.js';
import type { CommandArguments } from './command.js';
import { CommandFailure } from './failure.js';
import { patternMatchesGroup } from './named-groups.js';
import type { ControlPlaneClient } from './target/target.js';

/** The errors that a misspelt name causes. */
const UNKNOWN: ReadonlySet<string> = new Set(['NotFound', 'InvalidInput']);
const INSTANCE = /^i-/;

/** Adds a suggestion to a failure, if an argument is close to the name of a group or an instance. */
export async function addNameSuggestionToError(
  error: unknown,
  target: () => Promise<ControlPlaneClient>,
  given: CommandArguments,
): Promise<unknown> {
  if (!(error instanceof CommandFailure) || !UNKNOWN.has(error.code)) return error;
  const said = [error.message, ...error.issues.map(({ message }) => message)].join('\n');
  const named = given.words.filter(
    (word) => said.includes(word) && (error.code === 'NotFound' || INSTANCE.test(word)),
  );
  const unknown = named.length === 0 ? [] : await unknownNames(await target(), named).catch(() => []);
  const meant = unknown.flatMap(({ near }) => (near === undefined ? [] : `"${near}"`));
  // For an ID that does not exist, the API returns InfraKit's message "not being watched", which needs an explanation here.
  const isAbsent = unknown.some(({ word }) => error.message === `Group '${word}' is not being watched`);
  if (meant.length === 0 && !isAbsent) return error;
  const hint = meant.length === 0 ? 'holdfast group ls lists them' : `did you mean ${meant.join(', ')}?`;
  return new CommandFailure(
    error.code,
    `${error.message}${isAbsent ? ', because no group has this ID' : ''}; ${hint}`,
    {
      exitCode: error.exitCode,
      issues: error.issues.map((issue, index, { length }) =>
        index === length - 1 ? { ...issue, message: `${issue.message}; ${hint}` } : issue,
      ),
      cause: error.cause,
    },
  );
}

/** The words that name no group or instance, each with the closest name. */
async function unknownNames(target: ControlPlaneClient, words: readonly string[]) {
  const groups = words.filter((word) => !INSTANCE.test(word));
  const instances = words.filter((word) => INSTANCE.test(word));
  const near = (given: readonly string[], known: readonly string[]) =>
    given.flatMap((word) =>
      known.some((name) => patternMatchesGroup(word, name))
        ? []
        : { word, near: nearestSpelling(word, known) },
    );
  return [
    ...(groups.length === 0
      ? []
      : near(
          groups,
          (await target.call('Group.List', {})).Groups.map(({ ID }) => ID),
        )),
    ...(instances.length === 0
      ? []
      : near(
          instances,
          (await target.call('Instance.DescribeInstances', {})).Instances.map(({ ID }) => ID),
        )),
  ];
}
