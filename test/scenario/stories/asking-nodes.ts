import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { runTenants, TENANTS } from '../../support/scenario/scenario-flavor.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

export const askingNodesScenarios = () =>
  describe('a group with health checks on its nodes', () => {
    scenario(
      'it reads the results of many nodes in few calls, whichever function checks them',
      async (world) => {
        runTenants(world);
        const many = (ImageId: string) =>
          cattle('many', 8, {
            plugin: 'tenant',
            run: { ImageId },
            properties: { Updating: { MaxSurge: '100%' } },
          });
        await world.commit(many('ami-0abc'));
        await world.settle('many');
        await world.api('Flavor.Healthy', { ID: 'many' });
        expect(world.seen.filter(({ operation }) => operation === 'GetCommandInvocation')).toEqual([]);
        await world.commit(many('ami-0def'));
        await world.settle('many');
        const callers = world.seen.flatMap(({ operation, principal }) =>
          operation === 'ListCommandInvocations' ? [principal] : [],
        );
        const asking = ['reconcile', 'check-health', 'group-api'] as const;
        expect(callers).toEqual(expect.arrayContaining(asking.map(world.plane.functionName)));
      },
      { flavors: TENANTS, alone: true },
    );

    scenario(
      'it costs one command and one page of results a minute, for any number of nodes, and no pass',
      async (world) => {
        runTenants(world);
        await world.commit(cattle('many', 8, { plugin: 'tenant' }));
        await world.settle('many');
        await world.advance(180);
        const from = world.now();
        await world.advance(600);
        const calls = (operation: string) =>
          world.seen
            .filter((call) => call.operation === operation && call.at >= from)
            .map(({ principal }) => principal);
        const sweep = world.plane.functionName('sweep');
        expect(new Set(calls('SendCommand'))).toEqual(new Set([sweep]));
        expect(calls('SendCommand')).toHaveLength(10);
        // The local cloud's pages hold three.
        expect(new Set(calls('ListCommandInvocations'))).toEqual(new Set([sweep]));
        expect(calls('ListCommandInvocations').length).toBeLessThanOrEqual(30);
        expect(calls('GetCommandInvocation')).toEqual([]);
        expect(calls('DescribeInstances').filter((principal) => principal !== sweep)).toEqual([]);
      },
      { flavors: TENANTS, alone: true },
    );
  });
