import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import { buildPreparedFlavorOutputs } from '../../lib/core/spec/prepared.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { pluginFlavor } from '../../lib/flavors/plugin/plugin-flavor.js';
import type { FlavorMember, ProbeAnswer } from '../../lib/ports/flavor.js';
import { flavorContract } from '../contract/flavor-contract.js';

const flavor = { plugin: 'acme/redis', properties: { Maxmemory: '2gb' } };

const wellAnswer = (members: readonly FlavorMember[]): ProbeAnswer => ({
  kind: 'several',
  answers: [
    {
      kind: 'status-checks',
      checks: new Map(members.map(({ id }) => [id, { instance: 'ok', system: 'ok' }])),
    },
    {
      kind: 'plugin',
      reports: new Map(members.map(({ id }) => [id, { health: 'healthy', reason: 'PONG' }])),
    },
  ],
});

flavorContract('a flavor by others', () => pluginFlavor('acme/redis'), {
  good: [
    { title: 'cattle', properties: flavor.properties, allocation: { kind: 'size', size: 2 } },
    {
      title: 'pets',
      properties: null,
      allocation: { kind: 'logicalIds', logicalIds: ['10.0.1.20', '10.0.1.21'].map(logicalId) },
    },
  ],
  bad: [],
  healthyAnswer: wellAnswer,
});

describe('a third-party flavor', () => {
  const allocation = { kind: 'size', size: 2 } as const;
  const context = { stack: 'us', group: groupId('g'), allocation };
  const own = pluginFlavor('acme/redis');
  const id = instanceId('i-1');

  it('returns what was prepared at the commit, only for the same properties', () => {
    const prepared = buildPreparedFlavorOutputs([
      { flavor, prepared: { init: '#!/bin/sh', tags: { role: 'cache' } } },
    ]);
    const pinned = { ...context, prepared };
    expect(own.prepare(flavor.properties, pinned)).toEqual({ init: '#!/bin/sh', tags: { role: 'cache' } });
    expect(own.prepare({}, pinned)).toEqual({ init: '', tags: {} });
  });

  it('describes an instance with its tags, placement and address, as InfraKit does', () => {
    const slot = logicalId('10.0.1.20');
    const pets = { ...context, allocation: { kind: 'logicalIds', logicalIds: [slot] } } as const;
    const prepared = buildPreparedFlavorOutputs([
      { flavor, slot, prepared: { init: '', tags: { role: 'primary' } } },
    ]);
    const probe = own.probe(flavor.properties, { ...pets, prepared }, [
      { id, logicalId: slot, privateIp: '10.0.1.20' },
    ]);
    expect(probe).toMatchObject({
      probes: [
        { kind: 'status-checks' },
        {
          flavor,
          instances: [
            {
              ID: 'i-1',
              LogicalID: '10.0.1.20',
              Tags: {
                role: 'primary',
                'holdfast.stack': 'us',
                'infrakit.group': 'g',
                'infrakit.logical_id': '10.0.1.20',
              },
              Properties: { PrivateIpAddress: '10.0.1.20' },
            },
          ],
        },
      ],
    });
  });

  it('reports only an impaired instance as unhealthy while its plugin does not respond', () => {
    const checks = new Map([[id, { instance: 'impaired', system: 'ok' }]] as const);
    const silence: ProbeAnswer = { kind: 'plugin', reports: new Map(), silence: 'it is down' };
    const judged = (...answers: readonly ProbeAnswer[]) =>
      own.judge(null, context, [{ id }], { kind: 'several', answers }).get(id);
    expect(judged({ kind: 'status-checks', checks }, silence)).toMatchObject({ health: 'unhealthy' });
    expect(judged({ kind: 'status-checks', checks: new Map() }, silence)).toEqual({
      health: 'unknown',
      reason: 'it is down',
      unanswered: true,
    });
  });

  it.each([
    ['acme/redis', true],
    ['a/b', true],
    ['swarm/managr', false],
    ['flavor-acme/redis', false],
    ['redis', false],
    ['Acme/redis', false],
    ['acme/redis/replica', false],
    ['arn:aws:lambda:eu-west-1:1:function:x/y', false],
  ])('is found under the name "%s": %s', (name, is) => {
    expect(flavorRegistry().find(name)?.name === name).toBe(is);
  });
});
