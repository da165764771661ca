import { expect, it } from 'vitest';
import { readSecurityGroups } from '../../../lib/cli/asg/security-groups.js';
import { aCloud } from '../../local/a-cloud.js';
import { translate } from './translated.js';

const launch = { ImageId: 'ami-0abc', InstanceType: 't3.small' as const };

it('writes out a template with stop protection, without it', () => {
  const { properties, said } = translate({}, { template: { ...launch, DisableApiStop: true } });
  expect(JSON.stringify(properties)).not.toMatch(/DisableApiStop|LaunchTemplate/);
  expect(said).toContain('DisableApiStop of the launch template');
});

it.each(['template', 'configuration'])(
  'replaces the names of security groups in a %s, and reports unknown ones',
  async (kind) => {
    const source = { [kind]: { ...launch, SecurityGroups: ['cluster', 'gone'] } };
    const securityGroups = await readSecurityGroups((await aCloud()).clients('user'), source, 'subnet-1');
    const { properties, said } = translate({}, { ...source, securityGroups });
    expect(JSON.stringify(properties).match(/"SecurityGroup[^\]]*]/g)).toEqual([
      '"SecurityGroupIds":["sg-2"]',
    ]);
    expect(said).toContain('SecurityGroups: gone');
  },
);
