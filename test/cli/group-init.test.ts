import { describe, expect, it } from 'vitest';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { INIT_TEMPLATE_NAMES } from '../../lib/config/init-templates.js';
import { scenario } from '../support/scenario/scenario.js';
import { documentOf, run } from './world.js';

const groupsOf = async (text: string) => {
  const parsed = await parseGroupFile(text, 'start.yaml');
  return 'issues' in parsed ? parsed.issues : parsed.groups.map(({ spec }) => spec);
};

/** With every key set that is only shown. */
const withOffers = (text: string): string => text.replace(/^( *)# ([A-Z][A-Za-z]+: .*)$/gm, '$1$2');

const IDS: Readonly<Record<string, readonly string[]>> = {
  swarm: ['managers', 'workers'],
  zookeeper: ['ensemble'],
  etcd: ['etcd'],
  pet: ['pet'],
  web: ['web'],
};

describe('group init', () => {
  it.each(INIT_TEMPLATE_NAMES)(
    'writes a valid document for %s, also with all optional keys enabled',
    async (kind) => {
      const { out, exitCode } = await run(`group init ${kind}`);
      expect(exitCode).toBe(0);
      expect(await groupsOf(out)).toMatchObject((IDS[kind] ?? []).map((ID) => ({ ID })));
      const all = withOffers(out);
      expect(all).not.toBe(out);
      expect(await groupsOf(all)).toMatchObject((IDS[kind] ?? []).map((ID) => ({ ID })));
    },
  );

  it.each(INIT_TEMPLATE_NAMES)('gives each group of %s an alarm of its own', async (kind) => {
    const groups = await groupsOf((await run(`group init ${kind}`)).out);
    expect(groups).toMatchObject((IDS[kind] ?? []).map(() => ({ Properties: { Alarm: true } })));
  });

  it('says what a cluster needs on AWS', async () => {
    expect((await run('group init etcd')).out).toMatch(
      /fill in:.*# - ImageId: Ubuntu.*# - IamInstanceProfile: .*"member".*# - LogicalIDs: /s,
    );
  });

  it('gives a pet a volume, a health check and a timeout of two minutes', async () => {
    expect(await groupsOf((await run('group init pet')).out)).toMatchObject([
      {
        Properties: {
          Allocation: { LogicalIDs: [expect.any(String)] },
          Repair: { UnhealthyTimeout: '2m' },
          Instance: { Properties: { Volumes: { data: { Mount: '/var/www' } } } },
          Flavor: { Properties: { HealthCheck: { HTTP: { Port: 80 } } } },
        },
      },
    ]);
  });

  it.each(['zookeeper', 'etcd'])('keeps the data of %s on a volume', async (kind) => {
    const [cluster] = await groupsOf((await run(`group init ${kind}`)).out);
    expect(cluster).toMatchObject({ Properties: { Instance: { Properties: { Volumes: { data: {} } } } } });
  });

  it.each(['swarm', 'zookeeper', 'etcd'])('gives a new member of %s three minutes to fail', async (kind) => {
    const [quorum] = await groupsOf((await run(`group init ${kind}`)).out);
    expect(quorum).toMatchObject({ Properties: { Updating: { Duration: '3m' } } });
  });

  it.each(INIT_TEMPLATE_NAMES)('explains every key for %s at its first occurrence', async (kind) => {
    const lines = (await run(`group init ${kind}`)).out.split('\n');
    const seen = new Set<string>();
    const bare = lines.filter((line, index) => {
      const key = /^ {6,}(?:# )?[A-Z][A-Za-z]+(?=:)/.exec(line)?.[0];
      if (key === undefined || seen.has(key)) return false;
      seen.add(key);
      return !/^ *# /.test(lines[index - 1] ?? '');
    });
    expect(seen.size).toBeGreaterThan(12);
    expect(bare).toEqual([]);
  });

  it('creates a file with a schema reference for editors', async () => {
    const { out, created } = await run('group init web teams/web.yaml');
    expect(out).toBe('Wrote teams/web.yaml; next: holdfast group commit teams/web.yaml\n');
    const [first] = (created.get('teams/web.yaml') ?? '').split('\n');
    expect(first).toBe(
      '# yaml-language-server: $schema=../node_modules/holdfast/schema/holdfast.schema.json',
    );
  });

  it('never overwrites a file', async () => {
    const ran = await run('group init web web.yaml', { files: { 'web.yaml': 'mine' } });
    expect([ran.exitCode, ran.created.size]).toEqual([1, 0]);
    expect(ran.err).toBe(
      'error: cannot write "web.yaml": it already exists; give another name, or remove it first\n',
    );
  });

  it.each([
    ['group init swram', 'did you mean "swarm"?'],
    ['group init kafka', 'there is one for swarm, zookeeper, etcd, pet, web'],
    ['group init web web.json', '"web.json" would hold YAML'],
  ])('refuses %s, and says what is expected', async (line, words) => {
    const ran = await run(line);
    expect([ran.exitCode, ran.created.size]).toEqual([2, 0]);
    expect(ran.err).toContain(words);
  });

  it('is one document with --json', async () => {
    expect(documentOf(await run('group init web - --json'))).toMatchObject({ kind: 'web' });
    expect(documentOf(await run('group init web w.yaml --json'))).toEqual({ kind: 'web', file: 'w.yaml' });
  });

  scenario.slow(
    'writes documents that converge on the local cloud unchanged',
    async (world) => {
      for (const kind of INIT_TEMPLATE_NAMES) {
        const parsed = await parseGroupFile((await run(`group init ${kind}`)).out, 'start.yaml');
        if ('issues' in parsed) throw new Error(`${kind} is refused`);
        await world.api('Group.CommitGroups', { Specs: parsed.groups.map(({ spec }) => spec) });
        for (const id of IDS[kind] ?? []) await world.settle(id);
      }
    },
    { alone: true, models: true },
  );
});
