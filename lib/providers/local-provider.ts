import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type * as z from 'zod';
import type { InstancesHandler, ProviderPromises } from '../plugin/index.js';
import type { GuestParameterHandler } from './guest/guest-agent.js';

/** The dependencies of a provider on the user's machine. */
export interface LocalProviderDependencies {
  /** The provider's own folder, which outlives a restart. It may not exist yet. */
  readonly directory: string;
  readonly parameterStore: GuestParameterHandler;
  /** The environment of the programs that it starts. */
  readonly env: NodeJS.ProcessEnv;
  readonly interfaces: typeof networkInterfaces;
  readonly say: (line: string) => void;
}

export interface LocalProvider {
  readonly handler: InstancesHandler;
  /** Closes the provider's connections. Instances keep running. */
  close(): Promise<void>;
}

/**
 * The guarantees that the Docker and Vagrant providers make: each container or VM runs the agent in `guest/`, and an instance's
 * name is claimed atomically.
 */
export const LOCAL_PROVIDER_GUARANTEES: ProviderPromises = {
  uniqueNames: true,
  address: true,
  nodeFile: true,
  fastCommands: true,
  initBytes: 200_000,
};

/**
 * Returns the random ID that distinguishes this folder's instances from those of other local clouds. It is created at its first
 * use.
 */
export function localCloudIdOf(directory: string): string {
  const file = join(directory, 'owner');
  if (!existsSync(file)) {
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${file}.new`, randomBytes(8).toString('hex'), { flush: true });
    renameSync(`${file}.new`, file);
  }
  return readFileSync(file, 'utf8');
}

export const zodErrorMessages = ({ issues }: z.ZodError): readonly string[] =>
  issues.map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`));

/** Returns a function that runs tasks one after the other. */
export function serialTaskRunner(): <T>(task: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}
