import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { forkedPlayer } from '../command/forked-player.js';
import { type Player, reportOf, runCampaign } from './ledger.js';
import { MODES } from './modes.js';

const folder = mkdtempSync(join(tmpdir(), 'campaign-'));
afterAll(() => rmSync(folder, { recursive: true }));

const campaignOf = (name: string) => ({
  file: join(folder, name),
  commit: 'aaa',
  from: 100,
  stories: 2 * MODES.length,
});
const passes: Player = async () => undefined;

describe('a campaign', () => {
  it('plays each story once over several parts, continues after failures, and counts them by mode', async () => {
    const campaign = campaignOf('parts');
    const seeds: number[] = [];
    const play: Player = async ({ mode, seed }) => {
      seeds.push(seed);
      return mode === 'mixed' ? 'budget: too many' : undefined;
    };
    expect((await runCampaign(campaign, [play, play], { most: 8 })).left).toBe(campaign.stories - 8);
    appendFileSync(campaign.file, '{"commit":"aa');
    expect((await runCampaign(campaign, [play, play])).left).toBe(0);
    const { results } = await runCampaign(campaign, [play]);
    expect(seeds.toSorted()).toEqual(Array.from({ length: campaign.stories }, (_, index) => 100 + index));
    expect(reportOf(results)).toEqual(
      expect.arrayContaining([
        'mixed        2 failed of 2',
        'leader-data  0 failed of 2',
        'plugins      0 failed of 2',
      ]),
    );
  });

  it('gives each mode consecutive seeds, because generators choose features by their remainders', async () => {
    const { results } = await runCampaign({ ...campaignOf('ranges'), stories: 5, modes: ['keys', 'plain'] }, [
      passes,
    ]);
    expect(results.map(({ mode, seed }) => `${mode} ${seed}`)).toEqual([
      'keys 100',
      'plain 103',
      'keys 101',
      'plain 104',
      'keys 102',
    ]);
  });

  it('refuses a file of another commit, and leaves a file of another kind unchanged', async () => {
    const campaign = campaignOf('commits');
    await runCampaign(campaign, [passes], { most: 1 });
    await expect(runCampaign({ ...campaign, commit: 'bbb' }, [passes])).rejects.toThrow('of commit aaa');
    writeFileSync(campaign.file, 'notes');
    await expect(runCampaign(campaign, [passes])).rejects.toThrow('not the file of a campaign');
    expect(readFileSync(campaign.file, 'utf8')).toBe('notes');
  });

  it('counts a crash as a failure, and plays the next story in a new process', async () => {
    const program = join(folder, 'worker.mjs');
    writeFileSync(
      program,
      "process.on('message', ({ seed }) => seed === 1 ? process.exit(3) : process.send({ violations: [] }));",
    );
    const { play, stop } = forkedPlayer(program);
    const reports = [await play({ mode: 'plain', seed: 1 }), await play({ mode: 'plain', seed: 2 })];
    stop();
    expect(reports.map(({ violations }) => violations[0]?.message)).toEqual([
      'its process ended with 3',
      undefined,
    ]);
  });
});
