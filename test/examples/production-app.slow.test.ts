import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../architecture/source-files.js';
import { startReader } from '../docs/reader.js';
import { shellBlocks } from '../docs/shell-commands.js';
import { messagesOf, templatesOf } from '../support/cdk-assembly.js';
import { runCdkApp } from '../support/run-cdk-app.js';

const APP = join(ROOT, 'examples/cdk-app/production.ts');
const read = (path: string) => readFileSync(join(ROOT, 'examples', path), 'utf8');

describe('examples/cdk-app/production.ts', () => {
  it('has at most 45 lines', () => {
    expect(readFileSync(APP, 'utf8').trimEnd().split('\n').length).toBeLessThanOrEqual(45);
  });

  it('gets no warning, has no cycle, and converges with the commands of its README', async () => {
    const reader = await startReader();
    try {
      const app = runCdkApp(APP, join(reader.folder, 'cdk.out'));
      expect([...messagesOf(app, 'warning'), ...messagesOf(app, 'info')]).toEqual([]);
      expect(Object.keys(templatesOf(app))).toEqual(['Prod.template.json']);
      const block = shellBlocks(read('cdk-app/README.md')).find(({ text }) =>
        text.includes('cloud deploy cdk.out/Prod'),
      );
      expect(await reader.paste(block?.text.replace(/^npx cdk synth.*/, '') ?? '')).toBe('');
      expect(reader.steps.at(-1), reader.steps.at(-1)?.err).toMatchObject({
        exitCode: 0,
        out: 'Deployed etcd, postgres, jenkins\n',
      });
      expect(reader.steps.at(-1)?.err).not.toContain('warning: ');
      const { elb } = reader.plane().cloud;
      expect(elb.targetGroups().map(({ arn }) => elb.targets(arn).length)).toEqual([3]);
    } finally {
      await reader.stop();
    }
  });
});

describe('examples/cdk-app/postgres.ts', () => {
  it('has at most 30 lines, gets no warning, and converges', async () => {
    expect(read('cdk-app/postgres.ts').trimEnd().split('\n').length).toBeLessThanOrEqual(30);
    const reader = await startReader();
    try {
      const app = runCdkApp(join(ROOT, 'examples/cdk-app/postgres.ts'), join(reader.folder, 'cdk.out'));
      expect([...messagesOf(app, 'warning'), ...messagesOf(app, 'info')]).toEqual([]);
      expect(await reader.paste('npx holdfast cloud deploy cdk.out/Db.template.json\n')).toBe('');
      const { exitCode, out, err } = reader.steps.at(-1) ?? expect.fail();
      expect([exitCode, out, err.match(/warning: .*/g)], err).toEqual([0, 'Deployed etcd, postgres\n', null]);
      expect(reader.plane().cloud.elb.targetGroups()).toMatchObject([{ deregistrationDelaySeconds: 10 }]);
    } finally {
      await reader.stop();
    }
  });
});
