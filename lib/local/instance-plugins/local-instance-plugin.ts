import type { LambdaHandler } from '../lambda/invoke-function.js';
import type { LocalCloud } from '../local-cloud.js';

/** The context that `holdfast up` gives a built-in instance plugin. */
export interface LocalPluginContext {
  /** The plugin's own folder in the state folder. It may not exist yet. It outlives a restart, and `up --fresh` removes it. */
  readonly directory: string;
  readonly cloud: LocalCloud;
  /** The control plane's name. Every local cloud uses the same one, so it does not tell two of them apart. */
  readonly stack: string;
  /** Prints a line for the user. */
  readonly say: (line: string) => void;
}

export interface LocalInstancePlugin {
  /** Answers the requests of `InstanceRpc`, as a Lambda function does. */
  readonly handler: LambdaHandler;
  /** Closes listeners, tunnels and child processes. Instances keep running. It is not called when the process is killed. */
  close(): Promise<void>;
}

/**
 * Starts a built-in instance plugin. It runs at every `holdfast up`, so it must be quick, and must succeed on a machine that lacks
 * the plugin's programs.
 */
export type StartLocalPlugin = (
  context: LocalPluginContext,
) => LocalInstancePlugin | Promise<LocalInstancePlugin>;
