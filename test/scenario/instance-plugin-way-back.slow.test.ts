import { describe, expect } from 'vitest';
import { groupId } from '../../lib/core/base/ids.js';
import { ENVIRONMENT } from '../../lib/core/deployment.js';
import { arnOf } from '../../lib/local/place.js';
import { EVERY_CAPABILITY, memoryInstances } from '../support/memory-instances.js';
import { onPlugin, PLUGIN } from '../support/plugin-plane.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const WITHOUT_INSTANCE_PLUGINS = ['0.1.0', '0.2.0'] as const;

describe.each(WITHOUT_INSTANCE_PLUGINS)('when release %s is deployed again', (release) => {
  scenario(
    "it leaves a plugin's group alone, names it, and repairs the others",
    async (world) => {
      const plugin = memoryInstances(world.now, EVERY_CAPABILITY);
      world.cloud.registerFunction('metal', plugin.handler, { timeoutSeconds: 30 });
      world.plane.redeploy({
        [ENVIRONMENT.instancePlugins]: JSON.stringify({ [PLUGIN]: arnOf('lambda', 'function:metal') }),
      });
      const converged = () =>
        world.until('the group has converged', async () => (await world.record('metal')).status.converged);
      await world.commit(onPlugin('metal', 2));
      await converged();
      await world.commit(cattle('web', 1));
      await world.settle('web');
      const members = () => world.plane.store.instances(groupId('metal'));
      const [before, calls] = [await members(), plugin.calls.length];

      world.plane.deploy(await releasedCode(release));
      plugin.lose('vm-001');
      world.others.terminate(world.members('web')[0]?.id ?? '');
      await world.advance(20 * 60);
      await world.settle('web');
      expect([await members(), plugin.calls.length, world.members('metal')]).toEqual([before, calls, []]);
      await expect(world.view('metal')).rejects.toThrow(`no instance plugin "${PLUGIN}"`);
      expect((await world.api('Group.List', {})).Groups.map(({ ID }) => ID)).toEqual(['metal', 'web']);
      expect(world.logs.map(({ fields }) => fields)).toContainEqual({
        group: 'metal',
        error: expect.stringContaining(`no instance plugin "${PLUGIN}"`),
      });

      world.plane.deploy();
      await world.until('it is repaired', () => plugin.existing().length === 2);
      await converged();
      expect(plugin.existing().map(({ id }) => id)).toEqual(['vm-002', 'vm-003']);
    },
    {
      alone: true,
      except: { deadLetters: true },
      allows: ({ input }) => Object(input).FunctionName?.endsWith(':metal'),
    },
  );
});
