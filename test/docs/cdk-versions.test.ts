import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sourceFiles } from '../architecture/source-files.js';

const { devDependencies: tested } = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
);
const TESTED_PAIR = [`aws-cdk-lib@${tested['aws-cdk-lib']}`, `aws-cdk@${tested['aws-cdk']}`];

// npm prefers the newest release whose `engines` accept the running Node. On Node 20 it pairs a new library with a CLI that cannot read it.
describe("the CDK's library and CLI", () => {
  it('have the tested versions in each install command of the manual', () => {
    const commands = sourceFiles(['docs'], /\.md$/).flatMap(
      ({ text }) => text.match(/^npm install .*aws-cdk.*$/gm) ?? [],
    );
    expect(commands).not.toEqual([]);
    for (const command of commands) expect(command.match(/aws-cdk\S*/g)).toEqual(TESTED_PAIR);
  });

  it.each(['azure-vm', 'cdk-app', 'swarm-cluster'])('have the tested versions in examples/%s', (example) => {
    const { dependencies, devDependencies } = JSON.parse(
      readFileSync(new URL(`../../examples/${example}/package.json`, import.meta.url), 'utf8'),
    );
    expect([`aws-cdk-lib@${dependencies['aws-cdk-lib']}`, `aws-cdk@${devDependencies['aws-cdk']}`]).toEqual(
      TESTED_PAIR,
    );
  });
});
