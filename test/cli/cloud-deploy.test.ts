import { describe, expect, it } from 'vitest';
import type { GroupCommitResult } from '../../lib/app/api-types.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { parseTemplateForLocalCloud } from '../../lib/local/account/template-groups.js';
import { groupView } from './views.js';
import { type Given, run } from './world.js';

const properties = {
  Allocation: { Size: 2 },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } },
  },
  Flavor: { Plugin: 'vanilla', Properties: {} },
};

const TEMPLATE = {
  Resources: {
    Web: {
      Type: 'Custom::HoldfastGroup',
      Properties: { GroupId: 'web', Properties: JSON.stringify(properties) },
    },
    Nodes: { Type: 'AWS::EC2::SecurityGroup', Properties: { VpcId: 'vpc-1' } },
  },
};

const deploy = (text: string, more = '') => {
  const given: Given = {
    files: { 'Swarm.template.json': text },
    parseGroups: parseGroupFile,
    readTemplate: async (template, region) => parseTemplateForLocalCloud(template, region),
    answers: {
      'Cloud.Zones': () => ({ Zones: ['eu-west-1a'] }),
      'Cloud.Get': ({ Key }) => ({ Key, Text: '[]' }),
      'Cloud.Put': ({ Key }) => ({ Key }),
      'Cloud.Add': ({ ID }) => ({ ID, About: {} }),
      'Group.CommitGroups': ({ Specs = [] }) => ({
        Groups: Specs.map(
          ({ ID }) =>
            ({
              ID,
              Plan: 'Managing 2 instances',
              Changed: true,
              Destroys: 0,
              Warnings: [],
            }) as unknown as GroupCommitResult,
        ),
      }),
      'Group.DescribeGroup': ({ ID }) => groupView({ ID }),
    },
  };
  return run(`cloud deploy Swarm.template.json ${more}`, given);
};

describe('holdfast cloud deploy', () => {
  it('adds what the groups of a stack name, commits them and waits', async () => {
    const { out, sent, exitCode } = await deploy(JSON.stringify(TEMPLATE));
    expect(exitCode).toBe(0);
    expect(out).toBe('Deployed web\n');
    expect(sent.map(({ method }) => method)).toEqual([
      'Cloud.Zones',
      'Cloud.Get',
      'Cloud.Add',
      'Group.CommitGroups',
      'Group.CommitGroups',
      'Cloud.Put',
      'Group.DescribeGroup',
    ]);
    expect(sent[4]?.params.Specs).toEqual([{ ID: 'web', Properties: properties }]);
  });

  it.each([
    ['Resources: {}', 'it is not JSON: give a template that cdk synth wrote'],
    [
      JSON.stringify(TEMPLATE).replace('"vpc-1"', '{"Fn::ImportValue":"Base:Vpc"}'),
      'imports its VPC as "Base:Vpc", which no template beside it exports',
    ],
    ['{}', 'has no Resources'],
    ['{ "Resources": {} }', 'declares no group of Holdfast'],
  ])('refuses %s', async (text, says) => {
    const { err, exitCode } = await deploy(text);
    expect(err).toContain(says);
    expect(exitCode).toBeGreaterThan(0);
  });

  it('deploys nothing on AWS', async () => {
    expect((await deploy(JSON.stringify(TEMPLATE), '--stack Swarm')).err).toContain('run "npx cdk deploy"');
  });
});
