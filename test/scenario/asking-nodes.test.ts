import { expect } from 'vitest';
import { start } from '../advice/story.js';
import { changeOutputs } from '../support/change-outputs.js';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { scenario } from '../support/scenario/scenario.js';
import { etcd, OUTAGE } from '../support/scenario/scenario-outage.js';
import { askingNodesScenarios } from './stories/asking-nodes.js';

reportPolicyUsage('asking-nodes');
askingNodesScenarios();

scenario(
  'the sweep reads an answer whole that the list of results has cut, and wakes no group for it',
  async (world) => {
    const padding = 'a line of the software\n'.repeat(150);
    changeOutputs(world, /look/, (output) => ({ ...output, stderr: `${padding}${output.stderr}` }));
    await start(world, etcd());
    await world.advance(120);
    world.seen.length = 0;
    await world.advance(120);
    const callersOf = (operation: string) =>
      new Set(world.seen.flatMap((it) => (it.operation === operation ? it.principal : [])));
    const sweep = new Set([world.plane.functionName('sweep')]);
    expect([callersOf('GetCommandInvocation'), callersOf('SendCommand')]).toEqual([sweep, sweep]);
  },
  OUTAGE,
);
