import { describe, expect, it } from 'vitest';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import { vanillaFlavor } from '../../lib/flavors/vanilla/index.js';
import type { NodeOutput } from '../../lib/ports/flavor.js';
import type { CheckStatus } from '../../lib/ports/instance-provider.js';
import { flavorContract } from '../contract/flavor-contract.js';

const said = (verdict: string) => ({ exitCode: 0, stdout: `check ${verdict}\nend 1\n`, stderr: '' });

const three = { kind: 'size', size: 3 } as const;
const pets = { kind: 'logicalIds', logicalIds: ['10.0.1.20', '10.0.1.21'].map(logicalId) } as const;

flavorContract('vanilla', () => vanillaFlavor, {
  good: [
    {
      title: 'a script and tags',
      properties: { Init: ['a', 'b'], Tags: { tier: 'web' } },
      allocation: three,
    },
    { title: 'a script for pets', properties: { Init: ['a'] }, allocation: pets },
    { title: 'nothing', properties: {}, allocation: three },
    { title: 'no properties', properties: null, allocation: three },
    {
      title: 'a health check by HTTP and a stop command',
      properties: {
        HealthCheck: { HTTP: { Port: 80 } },
        StopCommand: { Command: 'systemctl stop worker', Timeout: '2m' },
      },
      allocation: three,
    },
    {
      title: 'a command that checks, with all that a shell knows in it',
      properties: {
        HealthCheck: { Command: `test "$(id -u)" = '0' && echo "grün; {{x}}"\n`, Timeout: '8s' },
      },
      allocation: pets,
    },
  ],
  bad: [
    { title: 'a script that is text', properties: { Init: 'a' }, allocation: three, path: 'Init' },
    { title: 'a line that is a number', properties: { Init: ['a', 1] }, allocation: three, path: 'Init[1]' },
    { title: 'a misspelled key', properties: { Innit: [] }, allocation: three, path: 'Innit' },
    {
      title: 'a tag that is a list',
      properties: { Tags: { 'a.b': [] } },
      allocation: three,
      path: 'Tags["a.b"]',
    },
    {
      title: 'a script by URL',
      properties: { InitScriptTemplateURL: 'x' },
      allocation: three,
      path: 'InitScriptTemplateURL',
    },
    {
      title: 'two health checks',
      properties: { HealthCheck: { HTTP: { Port: 80 }, TCP: { Port: 80 } } },
      allocation: three,
      path: 'HealthCheck',
    },
    {
      title: 'a check that takes longer than anybody waits',
      properties: { HealthCheck: { TCP: { Port: 80 }, Timeout: '30s' } },
      allocation: three,
      path: 'HealthCheck.Timeout',
    },
    {
      title: 'an empty stop command',
      properties: { StopCommand: { Command: ' ' } },
      allocation: three,
      path: 'StopCommand.Command',
    },
    {
      title: 'a command that Systems Manager does not carry',
      properties: { StopCommand: { Command: 'x'.repeat(2001) } },
      allocation: three,
      path: 'StopCommand.Command',
    },
    { title: 'attachments', properties: { Attachments: {} }, allocation: pets, path: 'Attachments' },
  ],
  healthyAnswer: (members, probe) => {
    const checks = new Map(members.map(({ id }) => [id, { instance: 'ok', system: 'ok' }] as const));
    const status = { kind: 'status-checks', checks } as const;
    const byInstance = new Map(members.map(({ id }) => [id, said('passes 0 ')] as const));
    return probe.kind === 'several'
      ? { kind: 'several', answers: [status, { kind: 'output', byInstance }] }
      : status;
  },
});

const WEB = { stack: 'us', group: groupId('web'), allocation: three };

describe('vanillaFlavor', () => {
  it('joins the lines of Init and passes the tags on', () => {
    const prepared = vanillaFlavor.prepare({ Init: ['#!/bin/sh', 'echo hello'], Tags: { tier: 'web' } }, WEB);
    expect(prepared).toEqual({ init: '#!/bin/sh\necho hello', tags: { tier: 'web' } });
  });

  it('has no boot script without Init', () => {
    expect(vanillaFlavor.prepare(null, WEB)).toEqual({
      init: '',
      tags: {},
    });
  });

  it('uses EC2 status checks, and has no drain and no quorum', () => {
    expect(vanillaFlavor.probe({}, WEB, [])).toEqual({ kind: 'status-checks' });
    expect(vanillaFlavor.drain({}, WEB, { id: instanceId('i-1') }, false)).toBeUndefined();
    expect(vanillaFlavor.quorum({}, pets)).toBeUndefined();
  });

  it.each<[CheckStatus, CheckStatus, string, string]>([
    ['ok', 'ok', 'healthy', 'status checks pass'],
    ['ok', 'not-applicable', 'healthy', 'status checks pass'],
    ['impaired', 'ok', 'unhealthy', 'instance status check impaired'],
    ['ok', 'impaired', 'unhealthy', 'system status check impaired'],
    ['impaired', 'impaired', 'unhealthy', 'instance and system status checks impaired'],
    ['impaired', 'initializing', 'unhealthy', 'instance status check impaired'],
    ['initializing', 'ok', 'unknown', 'instance status check is initializing'],
    [
      'initializing',
      'insufficient-data',
      'unknown',
      'instance status check is initializing, system status check has insufficient data',
    ],
    ['ok', 'insufficient-data', 'unknown', 'system status check has insufficient data'],
  ])('reports instance status %s and system status %s as %s', (instance, system, health, reason) => {
    const id = instanceId('i-1');
    const answer = { kind: 'status-checks', checks: new Map([[id, { instance, system }]]) } as const;
    const initializing = reason === 'instance status check is initializing' || undefined;
    expect(vanillaFlavor.judge({}, WEB, [{ id }], answer).get(id)).toEqual({ health, reason, initializing });
  });

  const id = instanceId('i-1');
  const judged = (output: NodeOutput | undefined, instance: CheckStatus = 'ok', outdated?: true) =>
    vanillaFlavor
      .judge({ HealthCheck: { TCP: { Port: 80 } } }, WEB, [{ id, ...(outdated ? { outdated } : {}) }], {
        kind: 'several',
        answers: [
          { kind: 'status-checks', checks: new Map([[id, { instance, system: 'ok' }]]) },
          { kind: 'output', byInstance: new Map(output === undefined ? [] : [[id, output]]) },
        ],
      })
      .get(id);

  it.each([
    ['passes 0 ', 'healthy', 'the health check passes'],
    [
      'fails 2 port 80 answers 503',
      'unhealthy',
      'the health check failed 2 times in a row: port 80 answers 503',
    ],
    ['waits 9 exit code 1 ', 'unknown', 'the health check has not passed yet: exit code 1'],
  ])('it reports "check %s" as %s', (verdict, health, reason) => {
    expect(judged(said(verdict))).toEqual({ health, reason });
  });

  it('it keeps an instance healthy after a failure below the threshold, and marks that failure', () => {
    expect(judged(said('passes 1 port 80 answers 503'))).toEqual({
      health: 'healthy',
      reason: 'the health check failed once: port 80 answers 503',
      belowThreshold: true,
    });
  });

  it('it marks a check without a result as unanswered, which never terminates an instance', () => {
    expect(judged(undefined)).toMatchObject({ health: 'unknown', unanswered: true });
    expect(judged({ exitCode: 1, stdout: 'check fails 9 x\nend 1\n', stderr: '' })).toMatchObject({
      health: 'unknown',
      unanswered: true,
    });
  });

  it("it reports an impaired instance as unhealthy despite a passing check, and a new one as healthy before EC2's checks", () => {
    expect(judged(said('passes 0 '), 'impaired')?.health).toBe('unhealthy');
    expect(judged(said('passes 0 '), 'initializing')?.health).toBe('healthy');
  });

  it('it ignores the check on an instance of an earlier config, which may not support it', () => {
    expect(judged(said('fails 5 x'), 'ok', true)).toEqual({
      health: 'healthy',
      reason: 'status checks pass; the health check failed 5 times in a row: x',
      waived: true,
    });
    expect(judged(undefined, 'ok', true)?.health).toBe('healthy');
    expect(judged(said('fails 5 x'), 'impaired', true)?.health).toBe('unhealthy');
  });
});
