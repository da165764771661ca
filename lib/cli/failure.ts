import { HoldfastError, InvalidInputError } from '../core/base/errors.js';
import { type InputIssue, issueText } from '../core/base/issue.js';
import type { Json } from '../core/base/json.js';
import type { BaseRevisionsByGroup, PlanEffectsByGroup } from '../core/revision/based-on.js';
import type { ExitCode } from './exit-code.js';
import { escapeToOneLine } from './render/terminal-text.js';

/** Why a command did not do what it was asked. `code` is for machines. */
export class CommandFailure extends Error {
  readonly code: string;
  readonly exitCode: ExitCode;
  readonly issues: readonly InputIssue[];
  /** A longer text for people, which replaces the message. */
  readonly text: string | undefined;
  /** The revision of each group on which the plan is based, if the control plane wants that plan confirmed. */
  readonly basedOn: BaseRevisionsByGroup | undefined;
  /** The effects of that plan. */
  readonly effects: PlanEffectsByGroup | undefined;
  constructor(
    code: string,
    message: string,
    more: {
      readonly exitCode?: ExitCode;
      readonly issues?: readonly InputIssue[];
      readonly text?: string;
      readonly basedOn?: BaseRevisionsByGroup;
      readonly effects?: PlanEffectsByGroup;
      readonly cause?: unknown;
    } = {},
  ) {
    super(message, { cause: more.cause });
    this.name = 'Failure';
    this.code = code;
    this.exitCode = more.exitCode ?? 1;
    this.issues = more.issues ?? [];
    this.text = more.text;
    this.basedOn = more.basedOn;
    this.effects = more.effects;
  }
}

/** Returns the failure for a wrong command line, with exit code 2. */
export const usageError = (message: string): CommandFailure =>
  new CommandFailure('Usage', message, { exitCode: 2 });

/** Reports all errors in the user's input. `exitCode` is 2 if the CLI found them itself. */
export const invalidInputFailure = (issues: readonly InputIssue[], exitCode: ExitCode = 2): CommandFailure =>
  new CommandFailure('InvalidInput', mistakes(issues), { exitCode, issues });

const mistakes = (issues: readonly InputIssue[]): string => {
  const [first] = issues;
  if (first === undefined) return 'invalid input';
  return issues.length === 1 ? issueText(first) : `${issues.length} mistakes, the first: ${issueText(first)}`;
};

/** Converts any error to a failure. An unexpected error is a bug, and is reported under its own name. */
export function toCommandFailure(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  if (error instanceof InvalidInputError) return invalidInputFailure(error.issues);
  if (error instanceof HoldfastError) return new CommandFailure(error.name, error.message, { cause: error });
  if (error instanceof Error) return new CommandFailure(error.name, error.message, { cause: error });
  return new CommandFailure('Internal', String(error));
}

/** Formats a failure for people: one line for each mistake, or else the message. */
export const commandFailureText = (failure: CommandFailure): string =>
  failure.issues.length > 0
    ? failure.issues.map((issue) => escapeToOneLine(issueText(issue))).join('\n')
    : (failure.text ?? `error: ${escapeToOneLine(failure.message)}`);

export const commandFailureJson = (failure: CommandFailure): Json => ({
  error: {
    code: failure.code,
    message: failure.message,
    ...(failure.issues.length === 0
      ? {}
      : {
          issues: failure.issues.map(({ path, message, at }) => ({ path, message, ...(at ?? {}) })),
        }),
  },
});
