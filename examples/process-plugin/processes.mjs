import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { instances } from 'holdfast/plugin';

// Runs the boot script, and ends with all its children when its folder is removed.
const MACHINE = 'sh init.sh >init.log 2>&1 & while [ -e instance.json ]; do sleep 1; done; kill 0';

export function processes(root) {
  const read = (id) => {
    const { tags, pid } = JSON.parse(fs.readFileSync(join(root, id, 'instance.json'), 'utf8'));
    try {
      process.kill(pid, 0);
      return { id, tags, state: 'running' };
    } catch {
      return { id, tags, state: 'failed', reason: 'its process has ended' };
    }
  };
  // Throws when the provider is not there. An empty list would mean that all instances are lost.
  const ids = () => fs.readdirSync(root).filter((name) => name.startsWith('i-'));

  return instances({
    promises: { uniqueNames: true },

    validate({ properties: { Env = {} } }) {
      if (Object.values(Env).some((it) => typeof it !== 'string'))
        return 'each value of Env must be a string';
    },

    provision({ name, properties: { Env = {} }, tags, init }) {
      if (ids().includes(name)) return name;
      // The instance appears in one step, with its tags.
      const draft = fs.mkdtempSync(join(root, 'draft-'));
      fs.writeFileSync(join(draft, 'init.sh'), init);
      fs.writeFileSync(join(draft, 'instance.json'), '');
      const env = { PATH: process.env.PATH, ...Env };
      const child = spawn('/bin/sh', ['-c', MACHINE], { cwd: draft, env, detached: true, stdio: 'ignore' });
      child.unref();
      fs.writeFileSync(join(draft, 'instance.json'), JSON.stringify({ tags, pid: child.pid }));
      fs.renameSync(draft, join(root, name));
      return name;
    },

    async destroy({ id }) {
      if (!ids().includes(id)) return;
      // The instance disappears in one step too. Its process may still be writing to the folder.
      const gone = join(root, `gone-${id}`);
      fs.renameSync(join(root, id), gone);
      await fs.promises.rm(gone, { recursive: true, maxRetries: 5 });
    },

    describe: () => ids().map(read),
    find: ({ id }) => (ids().includes(id) ? read(id) : undefined),
    scope: () => root,
  });
}

export const root = resolve('machines');
fs.mkdirSync(root, { recursive: true });
export const handler = processes(root);
