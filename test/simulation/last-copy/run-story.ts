import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { unvaried, variedIncident } from '../generators/variation.js';
import { startSimulatedWorld } from '../runner/world.js';
import { followStatus } from './operator.js';
import { STORIES } from './stories.js';
import { underTest } from './under-test.js';
import { type Rule, Violation } from './witness.js';

interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  readonly lines: readonly string[];
}

const lateInsteadOfLost = (fault: FaultRule): FaultRule =>
  fault.kind === 'events' && fault.how === 'never' ? { ...fault, how: 'late' } : fault;

export const runStory = async (name: string, variation = unvaried(1)): Promise<Outcome> => {
  const { seed, delayMs } = variation;
  const story = STORIES.get(name);
  if (story === undefined) throw new Error(`no story "${name}"`);
  const faults = story.needsEvent ? variation.faults.map(lateInsteadOfLost) : variation.faults;
  const world = await startSimulatedWorld(
    { seed, skewMs: 0, lagMs: 0, models: true, changesAccount: story.changesAccount, steps: [] },
    { judgesOutcomes: false },
  );
  const it = underTest(world, story.subject);
  try {
    await it.commit();
    if (!(await it.wait(15, it.isComplete))) throw new Error(`${name}: the cluster does not start`);
    if (!story.isEarly) await it.wait(2 + delayMs / 60_000);
    world.note(`> ${name}: ${JSON.stringify({ ...variation, faults })}`);
    for (const fault of faults) world.faults.add(fault);
    await story.play(it, story.subject);
    await followStatus(it);
    return { lines: world.lines };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { lines: world.lines, violation: { rule: error.rule, message: error.message } };
  } finally {
    await world.stop();
  }
};

/** Plays the story and the circumstances that the seed chooses. */
export const runVaried = (seed: number): Promise<Outcome> => {
  const { name, variation } = variedIncident([...STORIES.keys()], seed);
  return runStory(name, variation);
};
