import { RE2JS } from 're2js';
import type { NodeDocument } from '../../ports/flavor.js';
import type { AgentFailureMode } from '../faults/fault-rule.js';

/*
 * Emulates how the SSM agent validates a document and reports its output. File paths refer to
 * github.com/aws/amazon-ssm-agent at commit 1c217c8.
 */

type Values = Readonly<Record<string, readonly string[]>>;

/**
 * The agent's reason to refuse a document, if any. Go's `regexp` rejects some patterns that the service accepts, such
 * as nested repetitions above 1,000. See `agent/framework/docparser/paramvalidator/allowedregexparamvalidator`, and
 * `ParseSendCommandMessage` in `agent/messageservice/utils/messageutil.go`.
 */
export const whyAgentRefusesDocument = ({ parameters }: NodeDocument, values: Values): string | undefined => {
  const mistakes = Object.entries(parameters).flatMap(([name, { pattern }]) => {
    const mistake = mistakeOf(pattern, values[name] ?? []);
    return mistake === undefined ? [] : [`${VALIDATOR} while validating parameter /${name}/: ${mistake}`];
  });
  return mistakes.length === 0
    ? undefined
    : `all errors during param validation errors: ${mistakes.join('\n')}`;
};

const VALIDATOR = "error thrown in 'AllowedRegexParamValidator'";

const mistakeOf = (pattern: string, values: readonly string[]): string | undefined => {
  const compiled = compile(pattern);
  if (typeof compiled === 'string') {
    return `encountered error while compiling allowed pattern - internal error: ${compiled}`;
  }
  const wrong = values.find((value) => !compiled.matcher(value).find());
  return wrong === undefined
    ? undefined
    : `parameter value /${wrong}/ does not match the allowed pattern /${pattern}/`;
};

/** A cache of compiled patterns, or of Go's error for an invalid one. */
const compiled = new Map<string, RE2JS | string>();

const compile = (pattern: string): RE2JS | string => {
  const known = compiled.get(pattern) ?? goRegexp(pattern);
  compiled.set(pattern, known);
  return known;
};

const goRegexp = (pattern: string): RE2JS | string => {
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
};

const workerFailed = (error: string): string =>
  `document process failed unexpectedly: ${error} , check [ssm-document-worker]/[ssm-session-worker] log for crash reason`;

/**
 * The messages that the agent may report when its root disk is full: none, because it collects a script's streams through files
 * (`iomodule/commandoutput.go`), or an error of the channel to its worker (`outofproc/master.go`).
 */
const MESSAGES: Readonly<Record<AgentFailureMode, string>> = {
  'no-space': workerFailed('write /var/lib/amazon/ssm/channels/tmp/master-000: no space left on device'),
  nothing: '',
  'dead-worker': workerFailed('ipc messaging received timeout signal'),
};

export const agentFailureResult = (report: AgentFailureMode): NodeCommandResult => ({
  exitCode: 1,
  stdout: '',
  stderr: '',
  agentMessage: MESSAGES[report],
});

/** Appends the line that the agent adds to the stderr of a script that ran and failed. */
export const appendAgentFailureToStderr = (result: NodeCommandResult): NodeCommandResult =>
  result.exitCode === 0 || result.timedOut || result.agentMessage !== undefined
    ? result
    : { ...result, stderr: `${result.stderr}failed to run commands: exit status ${result.exitCode}` };

const MAX_AGENT_OUTPUT_BYTES = 24_000;
const CUT = '--output truncated--';

/** Truncates one output as the agent does (`StringPrefix` in `agent/plugins/pluginutil/pluginutil.go`). */
export const truncateAgentOutput = (output: string): string =>
  bytes(output) < MAX_AGENT_OUTPUT_BYTES ? output : first(output, MAX_AGENT_OUTPUT_BYTES - CUT.length) + CUT;

const MAX_COMBINED_OUTPUT_BYTES = 2_500;
const ERROR_TITLE = '\n----------ERROR-------\n';
const OUTPUT_CUT = '\n---Output truncated---';
const ERROR_CUT = '\n---Error truncated----';

/**
 * Combines stdout and stderr as in a list of invocations (`TruncateOutput` in
 * `agent/framework/processor/executer/iohandler/iohandler.go`).
 */
export const combinedAgentOutput = ({
  stdout,
  stderr,
}: Pick<NodeCommandResult, 'stdout' | 'stderr'>): string => {
  const title = stderr === '' ? '' : ERROR_TITLE;
  const room = MAX_COMBINED_OUTPUT_BYTES - title.length;
  const [out, error] = [bytes(stdout), bytes(stderr)];
  if (out + error < room) return stdout + title + stderr;
  if (out > room / 2 && error > room / 2) {
    const each = Math.floor((room - ERROR_CUT.length - OUTPUT_CUT.length) / 2);
    return first(stdout, each) + OUTPUT_CUT + title + first(stderr, each) + ERROR_CUT;
  }
  if (out <= room / 2) return stdout + title + first(stderr, room - ERROR_CUT.length - out) + ERROR_CUT;
  return first(stdout, room - OUTPUT_CUT.length - error) + OUTPUT_CUT + title + stderr;
};

const bytes = (text: string): number => Buffer.byteLength(text);
const first = (text: string, length: number): string => Buffer.from(text).subarray(0, length).toString();

export interface NodeCommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Whether the script was killed at its document's timeout. */
  readonly timedOut?: boolean;
  /** The message of the agent, if it has failed itself. Only the list of invocations shows this text. */
  readonly agentMessage?: string;
}
