import { describe, expect, it } from 'vitest';
import { groupView, instanceView, reasons } from './views.js';
import { ApiError, documentOf, run } from './world.js';

/** Clears the screen, turns the text around, forges a line, colours what follows, writes over the line. */
const EVIL = 'a\u001b[2Jb\u202ec\nGroup web: converged\u001b[31m\rd\u009b1m';
const SHOWN = 'a\\u001b[2Jb\\u202ec\\nGroup web: converged\\u001b[31m\\nd\\u009b1m';
/** Whatever a terminal would obey, but line breaks of ours. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it is about
const OBEYED = /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u200e\u200f\u202a-\u202e\u2066-\u2069]/;

const list = { 'Cloud.List': () => ({ Instances: [{ ID: 'i-1', State: 'running', Tags: { Name: EVIL } }] }) };

describe('user-supplied text in a terminal', () => {
  it('has its control characters escaped in tables', async () => {
    const ran = await run('cloud ls', { answers: list, tty: true, columns: 200 });
    expect(ran.out).toContain(`Name=${SHOWN}`);
    expect(ran.out).not.toMatch(OBEYED);
    expect(ran.out.trimEnd().split('\n')).toHaveLength(3);
  });

  it('has its control characters escaped in reasons and errors', async () => {
    const answers = {
      'Group.DescribeGroup': () =>
        groupView({ Instances: [instanceView()], Converged: false, ...reasons(['other', EVIL]) }),
    };
    const described = await run('group describe web', { answers, columns: 200, tty: true });
    expect(described.out).toContain(SHOWN);
    expect(described.out).not.toMatch(OBEYED);
    const refused = await run('cloud ls', {
      answers: {
        'Cloud.List': () => {
          throw new ApiError('Refused', EVIL);
        },
      },
    });
    expect(refused.err).not.toMatch(OBEYED);
    expect(refused.err.trimEnd().split('\n')).toHaveLength(1);
  });

  it('is unchanged in JSON', async () => {
    const ran = await run('cloud ls --json', { answers: list, tty: true });
    expect(ran.out).not.toMatch(OBEYED);
    expect(documentOf(ran)).toMatchObject({ instances: [{ tags: { Name: EVIL } }] });
  });

  it("cannot add colours, while the CLI's own are kept", async () => {
    const ran = await run('cloud ls', { answers: list, tty: true, columns: 200, env: { NO_COLOR: '' } });
    expect(ran.out).toContain('\u001b[32mrunning\u001b[39m');
    expect(ran.out).not.toContain('\u001b[31m');
  });

  it('is written byte for byte to a file, and escaped on a terminal', async () => {
    const answers = { 'Cloud.Get': () => ({ Key: 'groups/a', Text: EVIL }) };
    expect((await run('cloud get groups/a', { answers })).out).toBe(`${EVIL}\n`);
    expect((await run('cloud get groups/a', { answers, tty: true })).out).not.toMatch(OBEYED);
  });
});
