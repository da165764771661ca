import { describe, expect, it } from 'vitest';
import type { RunLocalCloud } from '../../lib/cli/command.js';
import { documentOf, run } from './world.js';

describe('holdfast up', () => {
  const told: Parameters<RunLocalCloud>[0][] = [];
  const runLocalCloud: RunLocalCloud = async (options) => {
    told.push(options);
    options.onServing(`http://127.0.0.1:${options.port}`);
    options.io.stdout.write('listening\n');
    return 0;
  };

  it('runs the local cloud on its default port and folder', async () => {
    const ran = await run('up', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ port: 4580, fresh: false, directory: '/home/somebody/.holdfast' });
    expect(ran.out).toBe('listening\n');
  });

  it('accepts another port and folder, and starts fresh on request', async () => {
    await run('up --port 4600 --fresh --directory /elsewhere', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ port: 4600, fresh: true, directory: '/elsewhere' });
  });

  it('takes instance plugins as modules and sockets', async () => {
    await run('up --instance-plugin acme/box=./box.mjs --instance-plugin instance-file=unix:run/file', {
      runLocalCloud,
    });
    expect(told.at(-1)?.instancePlugins).toEqual({
      'acme/box': { file: '/home/somebody/box.mjs' },
      'instance-file': { socket: '/home/somebody/run/file' },
    });
  });

  it('starts a built-in instance plugin only by its name', async () => {
    await run('up', { runLocalCloud });
    expect(told.at(-1)?.instancePlugins).toBeUndefined();
    await run('up --instance-plugin instance-vagrant --instance-plugin instance-docker=./own.mjs', {
      runLocalCloud,
    });
    expect(told.at(-1)?.instancePlugins).toEqual({
      'instance-vagrant': { isBuiltIn: true },
      'instance-docker': { file: '/home/somebody/own.mjs' },
    });
  });

  it('gives a type only to the socket that the option names', async () => {
    await run(
      'up --instance-plugin a/b=unix:/s --instance-plugin a/c=unix:/s --instance-plugin-type a/c=disk',
      { runLocalCloud },
    );
    expect(told.at(-1)?.instancePlugins).toEqual({
      'a/b': { socket: '/s' },
      'a/c': { socket: '/s', type: 'disk' },
    });
  });

  it.each([
    ['--instance-plugin a/b=b.mjs --instance-plugin-type a/b=b', 'names "a/b", which has no socket'],
    ['--instance-plugin a/b=unix:s --instance-plugin-type a/b=', 'a/b has no type'],
    ['--instance-plugin instance-aws=./box.mjs', '"instance-aws" cannot name an instance plugin'],
    ['--instance-plugin acme/box=unix:', '--instance-plugin acme/box has no path'],
    ['--instance-plugin docker', '"docker" is no built-in instance plugin: give instance-docker or'],
    ['--node-packages jq,-y', '--node-packages has "-y"'],
    ['--node-debian 11', '--node-debian is "11"; give 12 or 13'],
    ['--node-root /srv/image --node-packages jq', '--node-root is a complete image'],
    ['--forget-instances', '--forget-instances needs --fresh'],
  ])('refuses %s', async (words, message) => {
    expect((await run(`up ${words}`, { runLocalCloud })).err).toContain(message);
  });

  it('runs real nodes on request', async () => {
    await run('up', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ realNodes: false });
    await run('up --real-nodes', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ realNodes: true, systemd: false });
    await run('up --real-nodes=systemd', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ realNodes: true, systemd: true });
  });

  it("gives real nodes a user's packages or root file system", async () => {
    await run('up --node-packages jq,patroni --node-packages g++ --node-debian 13', { runLocalCloud });
    const nodeImage = { release: 'trixie', packages: ['jq', 'patroni', 'g++'] };
    expect(told.at(-1)).toMatchObject({ realNodes: true, systemd: true, nodeImage });
    await run('up --node-root /srv/image', { runLocalCloud });
    expect(told.at(-1)).toMatchObject({ realNodes: true, systemd: true, nodeImage: { root: '/srv/image' } });
  });

  it('refuses another kind of real nodes', async () => {
    const { err } = await run('up --real-nodes=vm', { runLocalCloud });
    expect(err).toContain('--real-nodes is "vm"; give it no value, or "systemd"');
  });

  it('prints only its address and state folder with --json, as one document', async () => {
    const ran = await run('up --json --port 4600', { runLocalCloud });
    expect(documentOf(ran)).toEqual({ url: 'http://127.0.0.1:4600', directory: '/home/somebody/.holdfast' });
    expect(ran.err).toBe('listening\n');
  });

  it('prints the document as soon as it serves, not when it is stopped', async () => {
    const ran = await run('up --json', {
      runLocalCloud: async (options) => {
        options.onServing('http://127.0.0.1:4580');
        return 1;
      },
    });
    expect(documentOf(ran)).toMatchObject({ url: 'http://127.0.0.1:4580' });
    expect(ran.exitCode).toBe(1);
  });

  it('reports a failure to start as a single document with --json', async () => {
    const taken = {
      runLocalCloud: async () => {
        throw new Error('port 4580 is taken');
      },
    };
    expect((await run('up', taken)).err).toBe('error: port 4580 is taken\n');
    const ran = await run('up --json', taken);
    expect(documentOf(ran)).toMatchObject({ error: { message: 'port 4580 is taken' } });
    expect(ran.exitCode).toBe(1);
  });

  it.each(['0', '65536', 'http', '-5'])('refuses "%s" as a port', async (port) => {
    const ran = await run(`up --port ${port}`, { runLocalCloud });
    expect(ran.exitCode).toBe(2);
    expect(ran.err).toContain(`"${port}" is not a port`);
  });

  it("passes on the local cloud's exit status", async () => {
    expect((await run('up', { runLocalCloud: async () => 1 })).exitCode).toBe(1);
  });
});
