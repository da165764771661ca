import { afterAll, beforeAll, expect, it } from 'vitest';
import { ssmNodeShell } from '../../lib/aws/ssm-node-shell.js';
import { instanceId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { vanillaStopCommand } from '../../lib/flavors/vanilla/documents.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';

/** A web server whose page somebody can take away. */
const Init = [
  '#!/bin/bash',
  'mkdir -p /srv/www && echo well >/srv/www/health',
  'cd /srv/www && setsid python3 -m http.server 8080 </dev/null >/var/log/web.log 2>&1 &',
];

const CHECKS: Readonly<Record<string, Json>> = {
  http: { HTTP: { Port: 8080, Path: '/health' } },
  tcp: { TCP: { Port: 8080 } },
  command: { Command: `[ "$HOME" = /root ] && grep -qx 'well' "/srv/www/health" && echo "it's; fine"` },
};
/** What a node's owner does so that the check fails. */
const HARM: Readonly<Record<string, string>> = {
  http: 'rm /srv/www/health',
  command: 'echo sick >/srv/www/health',
};

describeOnNodes('instances with custom health checks and a stop command', () => {
  let world: RealWorld;
  const group = (kind: string) =>
    cattle(kind, 1, {
      flavor: {
        Init,
        HealthCheck: { ...(CHECKS[kind] as object), Interval: '5s' },
        StopCommand: {
          Command: `echo "bye; it's $(cat /srv/www/health)" >>/srv/bye; sleep 4`,
          Timeout: '30s',
        },
      },
      properties: { Repair: { Grace: '10s' } },
    });

  beforeAll(async () => {
    world = await startRealWorld({ loseEvery: 10 });
    for (const kind of Object.keys(CHECKS)) await world.commit(group(kind));
    for (const kind of Object.keys(CHECKS)) await world.settle(kind, 120);
  });
  afterAll(() => world?.stop());

  it.each(['http', 'command'])(
    'replaces the instance whose %s check fails, after its stop command',
    async (kind) => {
      const id = world.members(kind)[0]?.id ?? '';
      await world.exec(id, HARM[kind] ?? '');
      let bye = '';
      await world.until(
        'its end',
        async () => {
          if (!world.members(kind).some((it) => it.id === id)) return true;
          bye =
            (await world.exec(id, 'cat /srv/bye 2>/dev/null || true').catch(() => ({ stdout: '' }))).stdout ||
            bye;
          return false;
        },
        180,
      );
      expect(bye).toMatch(/^bye; it's/);
      await world.settle(kind, 120);
      const told = (await world.events(kind)).map(({ reason }) => reason).join('\n');
      expect(told).toMatch(/the health check failed \d+ times in a row/);
      expect(told).toContain('drained');
    },
  );

  it('does not run a stop command after its deadline', async () => {
    const id = instanceId(world.members('tcp')[0]?.id ?? '');
    const { clock } = world.cloud;
    const documents = { 'vanilla-stop': world.plane.documentName('vanilla-stop') };
    const shell = ssmNodeShell(world.cloud.clients('tester').ssm, documents, { clock, expires: () => true });
    const command = await shell.start([id], {
      ...vanillaStopCommand({ Command: 'touch /srv/stopped' }),
      timeoutSeconds: -120,
    });
    await world.until('its result', async () => (await shell.read(command, id)).kind !== 'running', 30);
    expect(await shell.read(command, id)).toMatchObject({ kind: 'failed', unstarted: 'late' });
    expect((await world.exec(id, 'ls /srv')).stdout).not.toContain('stopped');
  });

  it('passes a TCP check', async () => {
    const [one] = (await world.view('tcp')).Instances;
    expect(one).toMatchObject({ Health: 'healthy', Reason: 'the health check passes' });
  });
}, ['python3', 'curl']);
