import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pets } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { softwareImageWith } from '../support/test-image.js';

const PAGE = readFileSync(new URL('../../../docs/tasks/volumes.md', import.meta.url), 'utf8');
const [, ...INIT] = /- (printf '\[Unit\].*)\n +- (systemctl enable --now journal)/.exec(PAGE) ?? [];

/** The image's unit has no restart policy, as many packages' have none. */
const UNIT = `printf '[Service]\\nExecStart=/bin/busybox httpd -f -p 8080 -h /etc\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/journal.service`;
const ANSWERS = 'curl -fs -o /dev/null 127.0.0.1:8080/hostname';

describeOnNodes("a single server with the manual's Restart=always", () => {
  let world: RealWorld;
  const member = () => world.members('journal')[0]?.id ?? '';
  /** Kills the server, and returns the milliseconds until it answers again; NaN if systemd has given up. */
  const outageMs = async () => {
    const script = `start=$(date +%s%3N); systemctl kill -s KILL journal
      until ${ANSWERS}; do ! systemctl -q is-failed journal || exit; sleep 0.02; done; echo $(($(date +%s%3N) - start))`;
    return Number.parseInt((await world.exec(member(), script)).stdout, 10);
  };

  beforeAll(async () => {
    world = await startRealWorld({ image: softwareImageWith() });
    const flavor = { Init: ['#!/bin/sh', UNIT, ...INIT], HealthCheck: { Command: ANSWERS } };
    await world.commit(pets('journal', ['a'], { flavor }));
    await world.settle('journal', 300);
  });
  afterAll(() => world?.stop());

  it('answers again within seconds of SIGKILL, and stays down after five starts', async () => {
    const outages = [await outageMs(), await outageMs(), await outageMs(), await outageMs()];
    process.stderr.write(`outages after SIGKILL, in ms: ${outages.join(', ')}\n`);
    expect(Math.max(...outages)).toBeLessThan(10_000);
    expect(await outageMs()).toBeNaN();
  });
});
