import { rmSync } from 'node:fs';
import { expect } from 'vitest';
import { DATABASE_OUTPUT } from '../account/production-source.js';
import { type Account, accountOn } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { run } from './support/programs.js';

const STACK = 'HoldfastTryProd';

describeOnMoto("the production page's app of a trial", (step, server) => {
  let account: Account;

  step('it founds PostgreSQL, and names what its client needs', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    const vCpus = ['--service-code', 'ec2', '--quota-code', 'L-1216C47A', '--desired-value', '14'];
    await account.aws('service-quotas', 'request-service-quota-increase', ...vCpus);
    const place = { region: 'us-east-1', zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'] };
    // The trial deploys without the checkout's feature flags, one of which adds a custom resource that cannot reach moto.
    rmSync(`${account.checkout}/cdk.json`);
    const context = [
      `stackName=${STACK}`,
      `bundles=${account.checkout}/bundles`,
      `place=${JSON.stringify(place)}`,
    ];
    const app = ['-a', 'node --import tsx test/account/production-app.ts', '--require-approval', 'never'];
    await account.npx(
      'cdk',
      'deploy',
      ...app,
      '--tags',
      'holdfast-try-run=elsewhere/1',
      ...context.flatMap((it) => ['-c', it]),
    );
    expect(await account.members(STACK, 'postgres')).toHaveLength(2);
    expect(JSON.parse(await account.output(STACK, DATABASE_OUTPUT))).toMatchObject({
      connectionString: expect.stringContaining('@postgres.prod.internal:5432/shop?'),
      password: `/postgres/${STACK}/postgres/app-password`,
    });
  });

  step("--clean removes it, with the database's parameters", async () => {
    const name = ['--name', `/postgres/${STACK}/postgres/password`];
    await account.aws('ssm', 'put-parameter', ...name, '--type', 'String', '--value', 'x');
    const words = ['--import', 'tsx', 'test/account/main.ts', '--clean'];
    const { code, all } = await run(process.execPath, words, { cwd: account.checkout, env: server().env });
    expect(code, all).toBe(0);
    expect([await server().left(), await account.instances()]).toEqual([{}, []]);
    expect((await account.tryAws('ssm', 'get-parameter', ...name)).all).toContain('ParameterNotFound');
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().seen('denied')).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
  });
});
