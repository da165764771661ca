import { InvokeCommand } from '@aws-sdk/client-lambda';
import { describe, expect } from 'vitest';
import type { HookName } from '../../../lib/core/member/hooks.js';
import { scenario } from '../../support/scenario/scenario.js';
import type { Call } from '../../support/scenario/scenario-calls.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { HOOK_FUNCTION } from '../../support/scenario/scenario-template.js';
import type { World } from '../../support/world.js';
import { once } from './at-a-call.js';
import { ID, ids, type Question, replace } from './hook-questions.js';

/** The user's function, which answers at once as its alias allows. */
const saveLogs = (world: World): readonly Question[] => {
  const calls: Question[] = [];
  world.cloud.registerFunction(
    'save-logs',
    async (event) => {
      const question: Question & { readonly group: string } = Object(event).detail;
      calls.push(question);
      const { group, instance, hook, token } = question;
      const params = { ID: group, Instance: instance, Hook: hook, Result: 'done', Token: token };
      await world.cloud.clients('user').lambda.send(
        new InvokeCommand({
          FunctionName: world.plane.functionName('group-api'),
          Qualifier: 'hooks',
          Payload: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'Group.CompleteHook', params }),
        }),
      );
    },
    { timeoutSeconds: 60 },
  );
  return calls;
};

export const hookFunctions = () =>
  describe('a function that a hook names', () => {
    const hook = { Timeout: '20m', Function: HOOK_FUNCTION };

    scenario(
      'it is invoked in a rollout, before the old member is terminated and before the new one enters service',
      async (world) => {
        await world.commit(cattle(ID, 1));
        await world.settle(ID);
        const old = ids(world);
        const calls = saveLogs(world);
        const { Properties } = cattle(ID, 1, {
          run: { InstanceType: 't3.medium' },
          properties: { Hooks: { BeforeService: hook, BeforeEnd: hook } },
        });
        await world.upload('groups/web.json', JSON.stringify({ groups: { [ID]: { Properties } } }));
        await world.until('the old one has ended', () => !old.some((id) => ids(world).includes(id)), 600);
        await world.settle(ID);
        const asked = (name: HookName) => [
          ...new Set(calls.filter((call) => call.hook === name).map(({ instance }) => instance)),
        ];
        expect(asked('BeforeEnd')).toEqual(old);
        expect(asked('BeforeService')).toEqual(ids(world));
      },
    );

    scenario('it is invoked again after a failed invocation, and the failure is reported', async (world) => {
      const calls = saveLogs(world);
      await world.commit(cattle(ID, 1, { properties: { Hooks: { BeforeEnd: hook } } }));
      await world.settle(ID);
      const [first = ''] = ids(world);
      let until = 0;
      const isAsked = ({ operation, input }: Call) =>
        operation === 'PutEvents' && JSON.stringify(input).includes('instance.waiting');
      once(world, isAsked, () => {
        until = world.now() + 90_000;
        world.faults.add({ kind: 'throttle', service: 'Lambda', operation: 'Invoke', forMs: 90_000 });
      });
      await replace(world, first);
      const troubles = async () =>
        (await world.record(ID)).orders.flatMap((it) =>
          it.kind === 'drain' ? (it.hook?.trouble ?? []) : [],
        );
      await world.until('its trouble is told', async () => (await troubles()).length > 0, 80);
      await world.until('it has ended', () => !ids(world).includes(first), 300);
      expect(world.now()).toBeGreaterThan(until);
      expect(calls).toHaveLength(1);
      await world.settle(ID);
    });
  });
