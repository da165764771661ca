import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { groupId, instanceId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { documentScriptText } from '../../lib/flavors/node/documents.js';
import { vanillaFlavor } from '../../lib/flavors/vanilla/index.js';
import type { NodeCommand } from '../../lib/ports/flavor.js';

const context = { stack: 'us', group: groupId('web'), allocation: { kind: 'size', size: 1 } } as const;
const folder = mkdtempSync(join(tmpdir(), 'holdfast-vanilla-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** What a node runs, with its state and its log in a folder of the test, and a clock that the test sets. */
const run = ({ document, parameters }: NodeCommand, uptime = 100) => {
  const found = vanillaFlavor.documents.find(({ name }) => name === document);
  if (found === undefined) throw new Error(`no document ${document}`);
  const script = Object.entries({ Deadline: 'none', ...parameters })
    .reduce((text, [name, value]) => text.replace(`{{ ${name} }}`, value), documentScriptText(found))
    .replace('/run/', `${folder}/`)
    .replace('/var/log/', `${folder}/`)
    .replace('/proc/uptime', ` <(echo "${uptime}.5 1.0")`);
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  return { status, stdout, stderr };
};

const look = (HealthCheck: Json, uptime?: number): string => {
  const probe = vanillaFlavor.probe({ HealthCheck }, context, []);
  const [, each] = probe.kind === 'several' ? probe.probes : [];
  if (each?.kind !== 'each') throw new Error('asks no node');
  return run(each.command, uptime).stdout;
};

const stop = (StopCommand: Json) => {
  const task = vanillaFlavor.drain({ StopCommand }, context, { id: instanceId('i-1') }, false);
  if (task === undefined) throw new Error('nothing to stop');
  return run(task.command);
};

const SERVER = `const server = require('node:http').createServer((request, response) =>
  response.writeHead(request.url === '/sick' ? 503 : 204).end());
server.listen(0, '127.0.0.1', () => console.log(server.address().port));`;

describe('the health check on a node', () => {
  let server: ChildProcess;
  let port = 0;
  beforeAll(async () => {
    // In a process of its own: this one waits for each script.
    server = spawn(process.execPath, ['-e', SERVER], { stdio: ['ignore', 'pipe', 'inherit'] });
    port = Number(await new Promise((resolve) => server.stdout?.once('data', resolve)));
  });
  afterAll(() => void server.kill());

  it('checks a port by HTTP and by TCP', () => {
    expect(look({ HTTP: { Port: port } })).toBe('check passes 0 \nend 1\n');
    expect(look({ TCP: { Port: port } })).toBe('check passes 0 \nend 1\n');
    expect(look({ HTTP: { Port: port, Path: '/sick' } })).toBe(
      `check waits 1 port ${port} answers 503\nend 1\n`,
    );
  });

  it('counts only failures that are an interval apart, and recovers on the first success', () => {
    const flag = join(folder, 'well');
    const check = { Command: `test -e '${flag}'`, Interval: '30s', UnhealthyThreshold: 2 };
    expect(look(check, 100)).toBe('check waits 1 exit code 1 \nend 1\n');
    spawnSync('touch', [flag]);
    expect(look(check, 101)).toBe('check passes 0 \nend 1\n');
    rmSync(flag);
    expect(look(check, 110)).toBe('check passes 1 exit code 1 \nend 1\n');
    expect(look(check, 120)).toBe('check passes 1 exit code 1 \nend 1\n');
    expect(look(check, 140)).toBe('check fails 2 exit code 1 \nend 1\n');
    spawnSync('touch', [flag]);
    expect(look(check, 141)).toBe('check passes 0 \nend 1\n');
  });

  it('passes a command unchanged, and reports its last line of output', () => {
    const text = `printf '%s' "a'b\\"c \\$(x) {{ Kind }} \\\\ ü" >'${folder}/said'\necho one\necho "two; three"\nexit 3\n`;
    expect(look({ Command: text })).toBe('check waits 1 exit code 3 two; three\nend 1\n');
    expect(readFileSync(join(folder, 'said'), 'utf8')).toBe(`a'b"c $(x) {{ Kind }} \\ ü`);
  });

  it('kills a command that times out, and does not wait for its background processes', () => {
    expect(look({ Command: 'sleep 60', Timeout: '1s' })).toContain('still running after 1 s');
    expect(look({ Command: 'setsid sleep 4 & true', Timeout: '1s' })).toContain('check passes 0');
  });

  it('treats a closed port as a failure', () => {
    expect(look({ TCP: { Port: 1 } })).toContain('check waits 1 port 1 accepts no connection');
    expect(look({ HTTP: { Port: 1 } })).toContain('check waits 1 no answer from port 1 within 5 s');
  });
});

describe('the stop command on a node', () => {
  it('reports its result', () => {
    expect(stop({ Command: `echo 'good; bye' >'${folder}/bye'` })).toMatchObject({ status: 0 });
    expect(readFileSync(join(folder, 'bye'), 'utf8')).toBe('good; bye\n');
    // 65 would mean that a quorum needs the node.
    expect(stop({ Command: 'exit 65' }).status).toBe(1);
    expect(stop({ Command: 'sleep 60', Timeout: '1s' })).toMatchObject({
      status: 68,
      stderr: expect.stringContaining('killed after 1 s'),
    });
  });
});
