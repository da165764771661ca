import { it } from 'vitest';
import { isThorough } from '../thorough.js';
import { startWorld, type World, type WorldOptions } from '../world.js';
import { checkInvariants, type Exceptions } from './scenario-invariants.js';

/** Real time, for a busy machine; the first world of a file synthesizes the template too. */
export const LIMIT_MS = 300_000;

const scenarioBy =
  (test: (title: string, run: () => Promise<void>, timeoutMs: number) => void) =>
  (
    title: string,
    play: (world: World) => Promise<void>,
    options: WorldOptions & { readonly except?: Exceptions } = {},
  ): void =>
    test(
      title,
      async () => {
        const world = await startWorld(options);
        try {
          await play(world);
          await checkInvariants(world, options.except);
        } finally {
          await world.stop();
        }
      },
      LIMIT_MS,
    );

/** A test in a world of its own, at whose end the shared invariants must hold. `scenario.slow` is skipped except in the thorough run. */
export const scenario = Object.assign(scenarioBy(it), { slow: scenarioBy(it.runIf(isThorough)) });
