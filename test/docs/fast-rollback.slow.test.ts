import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { holdfast } from '../advice/operator.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const PAGE = readFileSync(new URL('../../docs/tasks/update.md', import.meta.url), 'utf8');
const [, recipe = '', fast, slow] =
  /### Speed.*?```yaml(.*?)```.*?(\d+) minutes instead of (\d+)/s.exec(PAGE) ?? [];

for (const isFast of [true, false])
  scenario(
    `a rollback ${isFast ? 'with' : 'without'} the recipe takes the time that update.md gives`,
    async (world) => {
      const { elb, ec2 } = world.cloud;
      const arn = elb.createTargetGroup({
        name: 'web',
        deregistrationDelaySeconds: AWS_TIMINGS.drainSeconds,
      });
      const web = (ImageId: string, properties = {}) =>
        cattle('web', 12, { run: { ImageId }, instance: { TargetGroupARNs: [arn] }, properties });
      const serving = () =>
        elb.targets(arn).flatMap(({ id, state }) => (state === 'healthy' ? [ec2.instance(id)?.imageId] : []));
      for (const release of [web('ami-0abc'), web('ami-0def', parse(recipe))]) {
        await world.commit(release);
        await world.settle('web', 3_600);
      }
      expect((await holdfast(world, 'group rollback web --yes')).exitCode).toBe(0);
      if (isFast) await world.commit(web('ami-0abc', parse(recipe)));
      let minutes = 0;
      for (; serving().includes('ami-0def') && minutes < 120; minutes += 1) {
        await world.advance(60);
        expect(serving().length).toBeGreaterThanOrEqual(11);
      }
      expect(minutes).toBe(Number(isFast ? fast : slow));
    },
    { alone: true, cloud: { timing: { checksMs: AWS_TIMINGS.checksMs } } },
  );
