import type { SpecDocument } from '../app/api-types.js';
import type { InputIssue } from '../core/base/issue.js';
import type { Json } from '../core/base/json.js';
import type { Clock } from '../ports/clock.js';
import type { RandomSource } from '../ports/random.js';
import type { AsgAccount } from './asg/asg-facts.js';
import type { accountClients } from './doctor/account.js';
import type { ExitCode } from './exit-code.js';
import type { ProcessIo } from './io.js';
import type { Colorizer } from './render/paint.js';
import type { CloudParams, CloudResult } from './target/cloud-api.js';
import type {
  ControlPlaneClient,
  LabelledControlPlaneClient,
  RpcTransport,
  TargetChoice,
} from './target/target.js';

/** A command's output: text for people, and a document for `--json`. */
export interface CommandResult {
  /** The text without a final line break. It may be empty. */
  readonly text: string;
  /** The text is a user's file. A pipe gets it byte for byte, and a terminal gets it escaped. */
  readonly isDocument?: true;
  /** The document that `--json` prints. Absent only if the command has already printed all its results with `emit`. */
  readonly json?: Json;
  /** The process's exit code: an `ExitCode`, or for `holdfast shell` the exit code of the remote command. */
  readonly exitCode?: number;
}

/** The positional arguments and options that the user gave. */
export interface CommandArguments {
  /** The command's name or alias, as typed. */
  readonly calledAs?: string;
  readonly words: readonly string[];
  /** The arguments that follow `--`, which are also the last items of `words`. Absent if the command line has no `--`. */
  readonly afterDashes?: readonly string[];
  /** Returns the required positional argument at this index. */
  word(index: number): string;
  flag(name: string): boolean;
  text(name: string): string | undefined;
  /** Every value of an option that may be repeated. */
  texts(name: string): readonly string[];
}

/** A group of a config document. */
export interface GroupInConfigDocument {
  readonly spec: SpecDocument;
  /** Probable mistakes, each with a suggested fix. */
  readonly warnings?: readonly string[];
  /** Returns the line and column in the file of a key path in the group's `Properties`, or of the path's nearest existing ancestor. */
  at(path: string): { readonly line: number; readonly column: number };
}

/**
 * Parses the text of a config document, and returns its groups or every mistake in it. `world.ts` provides the function, from
 * `parse-group-file.ts`.
 */
export type GroupDocumentParser = (
  text: string,
  file: string,
) => Promise<
  { readonly groups: readonly GroupInConfigDocument[] } | { readonly issues: readonly InputIssue[] }
>;

/**
 * The source of an instance plugin: Holdfast's own plugin of that name, a module that exports `handler`, or the Unix socket of a
 * running plugin. Paths are absolute.
 */
export type InstancePluginSource =
  | { readonly isBuiltIn: true }
  | { readonly file: string }
  | { readonly socket: string; readonly type?: string };

/**
 * The image that real nodes (local instances that execute their user data) boot: a user's root file system, or Debian with these
 * packages. Without packages, it has the built-in flavors' software.
 */
export type NodeImage =
  | { readonly root: string }
  | { readonly release: 'bookworm' | 'trixie'; readonly packages: readonly string[] };

/**
 * Runs the local cloud and its control plane for `holdfast up`, until `io.signal`. Startup errors are thrown, and later
 * ones are printed on standard error.
 */
export type RunLocalCloud = (options: {
  readonly port: number;
  readonly fresh: boolean;
  /** Instances are namespaces that execute their user data, instead of models. Linux and root only. */
  readonly realNodes: boolean;
  /** Real nodes boot an image with systemd and cloud-init, which is built at the first use. */
  readonly systemd?: boolean;
  /** With `systemd`: the image that real nodes boot instead of Debian 12 with the built-in flavors' software. */
  readonly nodeImage?: NodeImage;
  /** Whether to skip committing the quickstart's example groups when the control plane has no groups. */
  readonly skipsQuickstart?: boolean;
  /** Refuses references to resources that the local account lacks, instead of creating them. */
  readonly strict: boolean;
  /** The absolute paths of flavor plugins, by flavor name. */
  readonly plugins: Readonly<Record<string, string>>;
  readonly instancePlugins?: Readonly<Record<string, InstancePluginSource>>;
  /** Lets `up --fresh` discard the state even if instances that plugins launched are still running. */
  readonly forgetsInstances?: boolean;
  /** The signatures that the control plane requires. */
  readonly signers?: { readonly threshold: number; readonly keys: readonly string[] };
  /** The state folder. */
  readonly directory: string;
  readonly io: ProcessIo;
  /** Called once, as soon as `url` accepts requests. It includes the key, if one is required. */
  readonly onServing: (url: string) => void;
}) => Promise<ExitCode>;

/**
 * Reads an account for `holdfast cloud import`: the resources that exist, in the form of `Cloud.Add`, and the missing
 * ones.
 */
export type AccountResourceReader = (
  from: { readonly profile?: string; readonly region?: string },
  documents: readonly Json[],
) => Promise<{
  readonly found: readonly CloudParams<'Cloud.Add'>[];
  readonly missing: readonly string[];
}>;

/** Opens clients for the account that holds an Auto Scaling group: an AWS account, or the local cloud's account through `call`. */
export type AsgAccountConnector = (
  where:
    | { readonly kind: 'aws'; readonly profile?: string; readonly region?: string }
    | {
        readonly kind: 'local';
        readonly call: (params: CloudParams<'Cloud.Call'>) => Promise<CloudResult<'Cloud.Call'>>;
      },
) => Promise<AsgAccount>;

/**
 * Reads a synthesized stack for `holdfast cloud deploy`: the resources that its groups reference, and the groups in
 * creation order. `otherStacks` has the templates whose outputs it may use, by stack.
 */
export type StackTemplateReader = (
  template: string,
  region: string,
  otherStacks?: ReadonlyMap<string, string>,
) => Promise<{
  readonly facts: readonly CloudParams<'Cloud.Add'>[];
  readonly groups: readonly TemplateGroupResource[];
}>;

/** A group's resource in a template. */
export interface TemplateGroupResource {
  readonly id: string;
  readonly properties: Json;
  readonly waits: boolean;
  readonly onRemoval: 'destroy' | 'unwatch' | 'retain';
}

/** The task of `holdfast shell` on an instance. */
export type ShellSessionTask =
  | { readonly kind: 'shell' }
  | { readonly kind: 'command'; readonly command: readonly string[] }
  | { readonly kind: 'port'; readonly port: number; readonly localPort: number };

/**
 * Runs a session on an instance for `holdfast shell`.
 * @returns the session's exit code, which is the remote command's if the session ran one.
 */
export type OpenSession = (
  instance: string,
  /** Where the instance runs: in an AWS account, or in the local cloud under the init process with this ID. */
  where: { readonly profile?: string; readonly region?: string } | { readonly pid: number },
  task: ShellSessionTask,
  signal: AbortSignal,
) => Promise<number>;

/**
 * Runs `ssh-keygen` for `holdfast group sign`, with the given key file or with a key of the user's that has one of the
 * fingerprints.
 * @returns the armored signature.
 */
export type SignText = (options: {
  readonly text: string;
  readonly namespace: string;
  readonly key?: string;
  readonly fingerprints: readonly string[];
}) => Promise<string>;

/** Serves the page of `holdfast console` on 127.0.0.1, until `io.signal`. */
export type RunConsole = (options: {
  readonly target: ControlPlaneClient;
  readonly where: 'local' | 'aws';
  /** Name of the stack. */
  readonly stack: string;
  /** The control planes that the command line selected, so that the commands which the page suggests reach the same ones. */
  readonly selection: Pick<CommandContext, 'choices' | 'stacks' | 'io'>;
  /** Port 0 picks a free port. */
  readonly port: number;
  /** Why nothing can be changed from the page; absent when it can. */
  readonly readOnly?: string;
  readonly io: ProcessIo;
  /** Called once, with the address to open. */
  readonly onServing: (url: string) => void;
}) => Promise<ExitCode>;

/** Serves the result of `read` at `GET /metrics` for `holdfast metrics`, until `io.signal`. */
export type ServeMetrics = (options: {
  readonly port: number;
  readonly host: string;
  readonly read: () => Promise<string>;
  readonly io: ProcessIo;
  readonly onServing: (url: string) => void;
}) => Promise<ExitCode>;

/** The CLI's dependencies other than its streams. Tests supply fakes. */
export interface CliDependencies {
  readonly clock: Clock;
  readonly random: Pick<RandomSource, 'id'>;
  readonly version: string;
  /** The local user's name. */
  readonly user?: string | undefined;
  readonly connect: (choice: TargetChoice) => Promise<RpcTransport>;
  /**
   * Looks up the resources that documents reference in an AWS account. Absent if there is no local cloud to copy them
   * to.
   */
  readonly readAccount?: AccountResourceReader;
  readonly openAsgAccount?: AsgAccountConnector;
  /** Creates the SDK clients for the account that `holdfast doctor` checks. */
  readonly accountClients?: typeof accountClients;
  readonly parseGroups: GroupDocumentParser;
  /** The path of this package's JSON Schema. */
  readonly schemaFile: string;
  /** Runs the local cloud for `holdfast up`. Absent where there is no local cloud to run. */
  readonly runLocalCloud?: RunLocalCloud;
  /** Serves the page of `holdfast console`. Absent where there is no page to serve. */
  readonly runConsole?: RunConsole;
  readonly serveMetrics?: ServeMetrics;
  readonly openSession?: OpenSession;
  readonly signText?: SignText;
  /** Reads a synthesized stack for `holdfast cloud deploy`. Absent where there is no local cloud to deploy to. */
  readonly readTemplate?: StackTemplateReader;
}

export interface CommandContext {
  readonly io: ProcessIo;
  readonly world: CliDependencies;
  readonly json: boolean;
  /** Tables show all their columns. */
  readonly wide: boolean;
  /** Whether to omit progress messages, and the line that names the control plane being changed. */
  readonly quiet: boolean;
  readonly choice: TargetChoice;
  /** The control planes that the command line selected, in the same order as their labels in `stacks`. */
  readonly choices: readonly TargetChoice[];
  /** The labels of the selected stacks. */
  readonly stacks: readonly string[];
  /** Returns a separate client for each selected stack's control plane. */
  readonly members: () => Promise<readonly LabelledControlPlaneClient[]>;
  /** The output's width in columns. */
  readonly width: number;
  /** Standard output is not a terminal, so the rows of tables are not wrapped. */
  readonly piped: boolean;
  readonly paint: Colorizer;
  /** Returns the control plane's client, for a command that only reads. */
  target(): Promise<ControlPlaneClient>;
  /**
   * Returns the control plane's client for a command that changes something, after printing the control plane's name on standard
   * error.
   */
  targetToChange(): Promise<ControlPlaneClient>;
  /** Prints one result immediately, for a command that produces several. With `--json`, each result is one line. */
  emit(result: { readonly text: string; readonly json: Json }): void;
}

export interface PositionalArgument {
  /** The name in help: `ID`, `FILE` or `INSTANCE`. */
  readonly name: string;
  readonly help: string;
  readonly optional?: true;
  /** Whether the user may give this argument, which is the command's last, several times. */
  readonly several?: true;
  /** The possible values, for shell completion. */
  readonly choices?: readonly string[];
}

export interface CommandFlag {
  /** The flags in commander's syntax: `--yes`, `-f, --follow`, `--timeout <duration>`. */
  readonly flags: string;
  readonly help: string;
  readonly required?: true;
  readonly several?: true;
  readonly fallback?: string;
}

/** One command. It returns or throws a `Failure`; only `bin/` touches the process. */
export interface Command {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** The heading under which this command is listed in the help of its parent, such as `holdfast group`. */
  readonly heading?: string;
  /** One line, lower case, no full stop. */
  readonly summary: string;
  readonly words?: readonly PositionalArgument[];
  readonly flags?: readonly CommandFlag[];
  /** At least one complete command line. */
  readonly examples: readonly string[];
  /** Exit codes that not every command has, and what they mean here. */
  readonly exits?: Partial<Record<ExitCode, string>>;
  /** Whether `--profile` and `--region` select an AWS account to read from, while the command still acts on the local cloud. */
  readonly readsAccount?: true;
  run(context: CommandContext, given: CommandArguments): Promise<CommandResult>;
}

/** Commands under one noun, such as `group`. */
export interface CommandFamily {
  readonly name: string;
  readonly summary: string;
  readonly examples: readonly string[];
  readonly commands: readonly Command[];
}

export type CommandOrFamily = Command | CommandFamily;

export const isCommandFamily = (entry: CommandOrFamily): entry is CommandFamily => 'commands' in entry;
