import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { World } from '../../support/world.js';

/** Something that the control plane has to do for one group, whose ID is the work's name. */
export interface Work {
  /** The calls that it cannot do without, as `function action`, beside those that all work needs. */
  readonly needs?: RegExp;
  /** Creates what the work needs beside its group. */
  readonly prepare?: (world: World) => unknown;
  /** The group before the fault, if it exists by then. */
  readonly before?: (id: string, world: World) => SpecDocument;
  /** Begins the work under the fault. A command that fails is repeated after the fault. */
  readonly begin: (id: string, world: World, members: readonly string[]) => unknown;
  /** Judges by the cloud, where that can tell. */
  readonly isDone: (id: string, world: World, members: readonly string[]) => boolean | Promise<boolean>;
  /** How many of the first members may be terminated. No other instance may. */
  readonly terminates?: number;
  /** It ends if a call keeps failing, so the user begins it again. */
  readonly givesUp?: true;
  /** A warm member whose start EC2 refuses is replaced by a launch. That is allowed until it has left the pool. */
  readonly startsWarm?: true;
  /** Members are terminated one at a time, and out of service. With `drained`, a drain has reached a node for each. */
  readonly rolls?: 'plain' | 'drained';
}
