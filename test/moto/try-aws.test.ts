import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { FILE_BELIEFS } from '../account/pet.js';
import { type Account, accountOn } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { type Ran, run } from './support/programs.js';
import { expectNothingLeft, stackNames, trialArguments } from './support/trial.js';

/** What is read of a run's report. */
interface Report {
  readonly findings: readonly {
    readonly name: string;
    readonly expected: unknown;
    readonly seen?: unknown;
    readonly verdict: string;
  }[];
  readonly trail: { readonly failures: readonly object[] };
}

/** Beside times: functions that time out on a busy machine raise alarms, and agents are late there. */
const OF_THIS_MACHINE = new Set(['other alarms', 'ended nodes are called Online']);
/** On a quick machine the first sweep comes before the first look of its alarm, and then none goes off. */
const OF_ALARMS = new Set(['SweepMissing', 'other alarms']);

/** These need a machine that runs commands and holds data. moto's instances run only models, and the run must notice that. */
const OF_MODELS = [
  { name: 'unrelated role', seen: 'no answer' },
  { name: 'history of a secret', seen: 'no answer' },
  ...FILE_BELIEFS.map(({ name }) => ({ name, seen: 'no answer' })),
  { name: 'shutdown of a dead kernel', seen: 'no panic' },
  { name: 'volume that grows by itself', seen: 'no answer' },
  { name: 'file after a restore', seen: 'no answer' },
  { name: 'key from a client', seen: 'not read back' },
  { name: 'row from a client', seen: 'not read back' },
  { name: 'pages of the archive', seen: 'not listed' },
  { name: 'first backup', seen: 'reported, but not in the bucket' },
];

describeOnMoto('a trial of an account', (step, server) => {
  let account: Account;
  const tryAws = (...options: readonly string[]): Promise<Ran> =>
    run(process.execPath, trialArguments(...options), {
      cwd: account.checkout,
      env: { ...server().env, CDK_VALIDATION: 'true' },
    });

  step('it prints its plan and cost, and changes nothing', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    const refused = await tryAws('--yes-this-costs-money', '--full');
    expect(refused.all).toContain('the quota is 5; the groups need 14');
    expect(refused.code).toBe(2);
    const [, raise = ''] = /aws (service-quotas request.*)/.exec(refused.all) ?? [];
    await account.aws(...raise.split(' '));
    const { code, all } = await tryAws('--full');
    expect(all).toContain('Account 123456789012, region us-east-1');
    expect(all).toContain('--yes-this-costs-money');
    expect(code).toBe(0);
    expect(await stackNames(account)).toEqual(['CDKToolkit']);
  });

  step('it runs a group, checks every assumption about AWS, and leaves nothing behind', async () => {
    const { code, all } = await tryAws('--yes-this-costs-money', '--full', '--report', 'report.json');
    const { findings, trail }: Report = JSON.parse(
      readFileSync(join(account.checkout, 'report.json'), 'utf8'),
    );
    expect(trail).toMatchObject({ failures: [], skipped: [] });
    expect(findings.filter(({ name, verdict }) => verdict === 'not seen' && !OF_ALARMS.has(name))).toEqual(
      [],
    );
    const differing = findings.filter(({ verdict }) => verdict === 'DIFFERS');
    const isOfTime = (expected: unknown) => Object(expected).unit === 's';
    expect(
      differing.filter(({ name, expected }) => !isOfTime(expected) && !OF_THIS_MACHINE.has(name)),
    ).toMatchObject(OF_MODELS);
    // Open questions have no verdict, so a question that measures nothing would pass.
    expect(Object.fromEntries(findings.map(({ name, seen }) => [name, seen]))).toMatchObject({
      'snapshot without the key': 'completed',
      'pending snapshot of a deleted volume': expect.stringMatching(/^completed;.* was deleted$/),
      'texts after the way back': 'newest 0, default 0',
    });
    expect(all).toContain('as believed');
    expect(code).toBe(1);
    await expectNothingLeft(server(), account);
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().denials()).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
  });
});
