import { expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { START, type World } from '../support/world.js';

const DAY_MS = 86_400_000;
const schedule = (
  { others }: World,
  id: string,
  code: string,
  days: number,
  description = 'The host is degraded',
) => others.schedule(id, [{ code, notBefore: START + days * DAY_MS, description }]);
const statusOf = async (world: World) => {
  const { out, exitCode } = await holdfast(world, 'status');
  return `${exitCode} ${out.replace(/\s+/g, ' ')}`;
};

scenario(
  'status shows each open scheduled event, and a group without Lifetime terminates nothing',
  async (world) => {
    const [retired, stopped, rebooted] = await start(world, cattle('web', 3));
    schedule(world, retired, 'instance-retirement', 9);
    schedule(world, stopped, 'instance-stop', 4);
    schedule(world, rebooted, 'system-reboot', 2);
    await world.advance(3_600);
    const status = await statusOf(world);
    expect(status).toContain(
      `6 web: retirement scheduled (warning) 3 of 3 running, unchecked EC2 has scheduled instance-stop at 2026-01-05 00:00:00 UTC for ${stopped}, instance-retirement at 2026-01-10 00:00:00 UTC for ${retired}`,
    );
    expect(status).toContain(`system-reboot at 2026-01-03 00:00:00 UTC for ${rebooted}`);

    const { fence } = await world.record('web');
    await world.advance(3_600);
    expect(await world.record('web'), 'known events need no pass').toMatchObject({
      fence,
      status: { converged: true },
    });

    schedule(world, retired, 'instance-retirement', 9, '[Canceled] The host is degraded');
    schedule(world, stopped, 'instance-stop', 4, '[Completed] The host is degraded');
    await world.advance(3_600);
    expect(await statusOf(world)).toMatch(/^0 web: reboot scheduled/);
    expect(world.books.all()).toHaveLength(3);
    expect(
      world.ec2Calls(['sweep']).filter(({ input }) => JSON.stringify(input).includes('event.code')),
    ).toHaveLength(3);
  },
  { alone: true },
);

scenario(
  'with Lifetime, retiring members are replaced by date, each after its stand-in, and a reboot replaces none',
  async (world) => {
    const properties = { Lifetime: '30d', Updating: { MaxSurge: 1, MaxUnavailable: 0 } };
    const [later, sooner, rebooted] = await start(world, cattle('web', 3, { properties }));
    schedule(world, later, 'instance-retirement', 9);
    schedule(world, sooner, 'instance-stop', 4);
    schedule(world, rebooted, 'instance-reboot', 2);
    const ends: string[] = [];
    world.books.onChange(({ id, endedAt }, before) => {
      const healthy = world.members('web').filter(({ checks }) => checks.instance === 'ok');
      if (endedAt !== before?.endedAt) ends.push(`${id} leaves ${healthy.length}`);
    });
    await world.advance(70 * 60);
    expect(ends).toEqual([`${sooner} leaves 3`, `${later} leaves 3`]);
    expect(await statusOf(world)).toMatch(/^0 /);
  },
  { alone: true },
);

scenario(
  'a stop and a start end the warning of a retirement at once',
  async (world) => {
    const [id] = await start(world, cattle('web', 1));
    schedule(world, id, 'instance-retirement', 9);
    await world.advance(3_600);
    expect(await statusOf(world)).toContain('retirement scheduled');
    world.others.stop(id);
    await world.advance(90);
    world.others.start(id);
    await world.advance(180);
    expect(await statusOf(world)).toMatch(/^0 web: unchecked [^:]* In all/);
  },
  { alone: true },
);
