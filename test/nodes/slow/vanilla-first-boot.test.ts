import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseFirstBoot } from '../../../lib/core/rollout/boot-watch.js';
import { firstBootResultDocument } from '../../../lib/flavors/vanilla/documents.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { ADDRESSES } from '../support/software.js';

describeOnNodes("the result of a boot script in cloud-init's log", () => {
  let world: RealWorld;
  beforeAll(async () => {
    world = await startRealWorld();
  });
  afterAll(() => world?.stop());

  const commit = (line: string) =>
    world.commit(
      pets('db', [ADDRESSES[0]], {
        flavor: { Init: ['#!/bin/sh', line] },
        instance: { Volumes: { data: { Mount: '/srv/data', Ebs: { VolumeSize: 1 } } } },
      }),
    );
  const only = () => world.members('db')[0]?.id ?? '';
  const answer = async () => {
    const text = Buffer.from(firstBootResultDocument.script).toString('base64');
    return parseFirstBoot((await world.exec(only(), `echo ${text} | base64 -d | bash`)).stdout);
  };

  it('is a success behind the mount of a volume', async () => {
    await commit('sleep 2');
    await world.settle('db', 150);
    await world.booted(only());
    expect(await answer()).toMatchObject({ script: 'succeeded', hasRebooted: false });
    expect((await answer())?.seconds).toSatisfy((seconds: number) => seconds >= 2 && seconds < 300);
  });

  it('holds a release back while its script runs and after it has failed', async () => {
    const old = only();
    await commit('until [ -e /run/fail ]; do sleep 0.2; done; exit 3');
    const reason = async () =>
      (await world.api('Group.DescribeGroup', { ID: 'db' })).Instances.map((it) => it.Reason);
    await world.until('a running script', async () => /still running/.test(`${await reason()}`), 60);
    expect(only()).not.toBe(old);
    await world.exec(only(), 'touch /run/fail');
    await world.booted(only());
    expect(await answer()).toMatchObject({ script: 'failed', hasRebooted: false });
    await world.api('Group.Freeze', { ID: 'db', Reason: 'reboot' });
    await world.reboot(only());
    await world.booted(only());
    expect(await answer()).toMatchObject({ script: 'failed', hasRebooted: true });
  });

  it('outlasts a rotation of the log, and is unknown once that is deleted', async () => {
    await world.exec(only(), 'cd /var/log && mv cloud-init.log cloud-init.log.2 && gzip cloud-init.log.2');
    expect(await answer()).toMatchObject({ script: 'failed' });
    await world.exec(only(), 'rm /var/log/cloud-init.log.2.gz');
    expect(await answer()).toBeUndefined();
  });
});
