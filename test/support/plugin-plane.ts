import { onTestFinished } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { InstanceCapabilities } from '../../lib/core/spec/instance-rpc.js';
import { noFaults } from '../../lib/local/faults/faults.js';
import { type ModelledInstance, models, type SimulatedMachines } from '../../lib/local/models/index.js';
import { type LocalPlane, startLocalPlane } from './local-plane.js';
import { type Machine, type MemoryInstances, memoryInstances } from './memory-instances.js';
import { withoutDuration } from './scenario/scenario-duration.js';

export const PLUGIN = 'acme/metal';

/** A `vanilla` group on the plugin; `more` goes into its Properties. */
export const onPlugin = (
  ID: string,
  size: number | readonly string[],
  more: object = {},
  Image = 'v1',
): SpecDocument =>
  withoutDuration({
    ID,
    Properties: {
      Allocation: typeof size === 'number' ? { Size: size } : { LogicalIDs: size },
      Instance: { Plugin: PLUGIN, Properties: { Image } },
      Flavor: { Plugin: 'vanilla' },
      ...more,
    },
  });

/** A control plane with one instance plugin in memory, until the end of the test. */
export const pluginPlane = async (
  capabilities: InstanceCapabilities | undefined,
  options: Parameters<typeof startLocalPlane>[0] = {},
) => {
  const plugin = memoryInstances(() => plane.clock.now(), capabilities);
  const instancePlugins = { ...options.instancePlugins, [PLUGIN]: plugin.handler };
  const plane = await startLocalPlane({ strict: false, ...options, instancePlugins });
  onTestFinished(() => plane.stop());
  const view = (ID: string) => plane.api('Group.DescribeGroup', { ID });
  const commit = (Spec: SpecDocument) => plane.api('Group.CommitGroup', { Spec, Confirm: true });
  const minutes = (count: number) => plane.clock.advance(count * 60_000);
  const converged = async (id: string, within = 10) => {
    for (let waited = 0; waited <= within * 4; waited += 1) {
      await minutes(0.25);
      if ((await view(id)).Converged) return;
    }
    throw new Error(`"${id}" has not converged within ${within} minutes: ${JSON.stringify(await view(id))}`);
  };
  return {
    plane,
    plugin,
    view,
    commit,
    minutes,
    converged,
    /** Commits, and waits until the group has converged. */
    start: async (spec: SpecDocument) => {
      await commit(spec);
      await converged(spec.ID);
    },
    ids: (group?: string) => plugin.existing(group).map(({ id }) => id),
    lose: plugin.lose,
    events: async (ID: string, name: string) =>
      (await plane.api('Group.Events', { ID, Limit: 1000 })).Events.filter(({ Event }) => Event === name),
    exists: async (ID: string) => (await plane.api('Group.List', {})).Groups.some((group) => group.ID === ID),
  };
};

/** Lets the plugin's machines run the local cloud's models of their software. */
export const runModels = ({ cloud, clock }: LocalPlane, plugin: MemoryInstances): SimulatedMachines => {
  const sightOf = ({ member = '', logicalId = '', init }: Machine): ModelledInstance => ({
    id: member,
    state: 'running',
    zone: 'rack-1',
    privateIp: logicalId,
    userData: Buffer.from(init).toString('base64'),
    checksEndAs: 'ok',
  });
  const instances = () => plugin.existing().map(sightOf);
  const software = models(
    {
      ...cloud,
      ec2: {
        instances,
        instance: (id) => instances().find((it) => it.id === id),
        onBoot: (listener) =>
          Object.assign(plugin.nodes, { created: (it: Machine) => listener(sightOf(it)) }),
        onEnd: (listener) => Object.assign(plugin.nodes, { ended: (it: Machine) => listener(sightOf(it)) }),
        onHalt: () => {},
      },
    },
    { faults: noFaults() },
  );
  plugin.nodes.run = ({ member = '' }, { Document, Parameters }, done) =>
    clock.at(clock.now(), async () => {
      const values = Object.fromEntries(Object.entries(Parameters).map(([name, value]) => [name, [value]]));
      const { exitCode, stdout, stderr } = await software.runOnNode(member, Document, values, {
        arrived: () => true,
      });
      done(exitCode, stdout, stderr);
    });
  return software;
};
