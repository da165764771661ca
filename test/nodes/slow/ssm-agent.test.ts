import { readFileSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { LOCAL_REGION } from '../../../lib/local/place.js';
import { isReadBack, keyScript } from '../../account/client-key.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { fetchCertificate, launchClient } from '../support/clients.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { nodeProfile } from '../support/node-profile.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { ADDRESSES } from '../support/software.js';
import { retiredBackports, type TestImage } from '../support/test-image.js';

const script = `REGION=${LOCAL_REGION}\n${readFileSync(new URL('../support/agent-bucket.sh', import.meta.url), 'utf8')}`;
const BUCKET = { name: 'agent-bucket', script };
const WITH_BUCKET: TestImage = { release: 'trixie', layers: [BUCKET] };
const OFFERS_ETCD = {
  name: 'offers-etcd-and-agent',
  offers: ['etcd-server', 'etcd-client'],
  script: 'mkdir /srv/ledger && echo package >/srv/bucket/answer',
};
const STORY = '/srv/ledger/story';

describeOnNodes('InstallSsmAgent on a bare Debian 13', () => {
  let world: RealWorld;
  const pet = () => world.members('pet')[0]?.id ?? '';
  const inside = async (line: string) => (await world.exec(pet(), line)).stdout.trim();
  const start = async (image: TestImage, volume: { BeforeServices?: true } = {}) => {
    world = await startRealWorld({ image, realTime: true });
    await world.commit(
      pets('pet', [ADDRESSES[0]], {
        flavor: {
          Init: ['#!/usr/bin/python3', `print('script', file=open('${STORY}', 'a'))`],
          HealthCheck: { Command: `grep -q script ${STORY}` },
        },
        instance: {
          InstallSsmAgent: true,
          Volumes: { data: { Mount: '/srv/ledger', ...volume, Ebs: { VolumeSize: 1 } } },
        },
      }),
    );
  };
  afterEach(() => world?.stop());

  it.each([{}, { BeforeServices: true } as const])(
    'retries a failed download, and starts the agent between the mount and the script: %j',
    async (volume) => {
      await start(WITH_BUCKET, volume);
      const answered = (word: string) =>
        world.until(
          `the bucket's answer "${word}"`,
          async () => (await inside('cat /srv/bucket/answered').catch(() => '')).includes(word),
          90,
        );
      await answered('error');
      await inside('echo cut >/srv/bucket/answer');
      await answered('cut');
      expect(await inside(`cat ${STORY} || echo nothing has started`)).toBe('nothing has started');
      await inside('echo package >/srv/bucket/answer');
      await world.settle('pet', 120);
      expect(await inside(`mountpoint -q /srv/ledger && cat ${STORY}`)).toBe('agent\nscript');
      expect(await inside('systemctl is-enabled amazon-ssm-agent')).toBe('enabled');
      expect(world.console(pet())).toContain('cannot install the SSM agent yet');
    },
  );

  it("starts the production page's etcd, which takes the key that try:aws writes by its DNS name", async () => {
    const name = 'etcd.prod.internal';
    world = await startRealWorld({
      image: { release: 'trixie', layers: [BUCKET, OFFERS_ETCD, retiredBackports()] },
    });
    await world.commit(
      pets('pet', [ADDRESSES[0]], {
        plugin: 'etcd',
        flavor: { DnsNames: [name, `*.${name}`], Compaction: { KeepFor: '1h' } },
        run: nodeProfile('pet', 'member'),
        instance: {
          InstallSsmAgent: true,
          Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 2 } } },
        },
        properties: { Repair: { Grace: '1h' } },
      }),
    );
    await world.settle('pet', 300);
    expect(await inside(`cat ${STORY}`)).toBe('agent');
    const client = await launchClient(world, 'pet');
    await world.booted(client);
    await fetchCertificate(world, client, 'pet');
    await world.exec(client, `ln -s /srv /etc/etcd; echo ${ADDRESSES[0]} ${name} c.${name} >>/etc/hosts`);
    const { stdout, stderr } = await world.exec(client, keyScript(name, 'written'));
    expect([isReadBack(stdout, 'written'), isReadBack(stdout, 'another')], stdout + stderr).toEqual([
      true,
      false,
    ]);
  });

  it('downloads nothing on an image that has an agent', async () => {
    await start({ release: 'trixie', layers: [] });
    await world.settle('pet', 120);
    expect(await inside(`cat ${STORY}`)).toBe('script');
    expect(world.console(pet())).not.toContain('SSM agent');
  });
}, ['losetup']);
