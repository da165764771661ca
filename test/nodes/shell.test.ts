import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cattle } from '../support/scenario/scenario-specs.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { openTerminals } from './support/terminals.js';

const SHELL = 'sudo --preserve-env=HOLDFAST_URL npx holdfast shell web';
const SERVER = 'head -c 1000000 /dev/zero >/tmp/index.html; setsid busybox httpd -p 127.0.0.1:3000 -h /tmp';

describeOnNodes('holdfast shell on a real node of holdfast up', () => {
  let terminals: Awaited<ReturnType<typeof openTerminals>>;
  const paste = (script: string) => terminals.paste(script);

  beforeAll(async () => {
    terminals = await openTerminals('sudo npx holdfast up --real-nodes --fresh --skip-quickstart');
    const flavor = { Init: ['#!/bin/bash', SERVER] };
    writeFileSync(join(terminals.folder, 'web.json'), JSON.stringify(cattle('web', 1, { flavor })));
    await paste('npx holdfast group commit web.json --wait');
  });
  afterAll(() => terminals?.close());

  it('needs the key, which plain sudo drops', async () => {
    await expect(paste('sudo npx holdfast shell web -- true')).rejects.toThrow('--preserve-env=HOLDFAST_URL');
  });

  it('runs a command as it was typed, and returns its exit code', async () => {
    const command = `sh -c 'printf "[%s]" "$@"; test -e /run/holdfast/environment && exit 7' - 'a b' '' '$HOME'`;
    expect(await paste(`${SHELL} -- ${command} || echo " $?"`)).toBe('[a b][][$HOME] 7\n');
  });

  it('forwards a port until it is stopped', async () => {
    const fetch = 'curl -fsS --retry 60 --retry-delay 1 --retry-all-errors 127.0.0.1:13000 | wc -c';
    const script = `${SHELL} --port 3000:13000 & trap 'kill $! || :' EXIT; ${fetch}; ${fetch}; kill $!; wait $!; curl -s 127.0.0.1:13000 || echo $?`;
    expect(await paste(script)).toBe('1000000\n1000000\n7\n');
  });

  it('stops forwarding when the node is gone', async () => {
    const script = `${SHELL} --port 3000:13001 2>&1 & trap 'kill $! || :' EXIT
      curl -fsS --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null 127.0.0.1:13001
      npx holdfast cloud terminate --any web >/dev/null
      while curl -fs -o /dev/null 127.0.0.1:13001 || kill -0 $!; do sleep 1; done; wait $! || echo $?`;
    expect(await paste(script)).toMatch(/the node is powered off\n1\n$/);
  });
});
