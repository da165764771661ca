import { describe, expect, it } from 'vitest';
import { groupsOfTemplate } from '../../../lib/local/account/template-groups.js';

const group = (id: string, properties: unknown, needs: readonly string[] = []) => ({
  Type: 'Custom::HoldfastGroup',
  Properties: { GroupId: id, Properties: properties },
  DependsOn: needs,
});

const PLACE = { region: 'eu-west-1', account: '000000000000' };

const TEMPLATE = {
  Resources: {
    Workers: group('workers', '{"Allocation":{"Size":2}}', ['Managers', 'Subnet']),
    Managers: group('managers', {
      'Fn::Join': [
        '',
        ['{"Subnets":["', { Ref: 'Subnet' }, '"],"TargetGroupARNs":["', { Ref: 'Targets' }, '"]}'],
      ],
    }),
    Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
    Subnet: {
      Type: 'AWS::EC2::Subnet',
      Properties: {
        VpcId: { Ref: 'Vpc' },
        CidrBlock: '10.0.0.0/18',
        AvailabilityZone: { 'Fn::Select': [1, { 'Fn::GetAZs': '' }] },
      },
    },
    Targets: {
      Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      Properties: { VpcId: { Ref: 'Vpc' }, Port: 80 },
    },
  },
};

describe('the groups of a template', () => {
  it("are in CloudFormation's creation order, with references resolved", () => {
    const { facts, groups } = groupsOfTemplate(TEMPLATE, PLACE);
    expect(groups.map(({ id }) => id)).toEqual(['managers', 'workers']);
    const [subnet, targets] = facts;
    expect(subnet).toMatchObject({
      Kind: 'subnets',
      ID: expect.stringMatching(/^subnet-[0-9a-f]{17}$/),
      Fields: { zone: 'eu-west-1b', cidr: '10.0.0.0/18', vpc: expect.stringMatching(/^vpc-/) },
    });
    expect(targets?.ID).toMatch(
      /^arn:aws:elasticloadbalancing:eu-west-1:000000000000:targetgroup\/Targets\/[0-9a-f]{16}$/,
    );
    expect(groups[0]?.properties).toEqual({ Subnets: [subnet?.ID], TargetGroupARNs: [targets?.ID] });
  });

  it("may name an alarm, the CDK's image parameter, and a load balancer's address", () => {
    const values = [{ Ref: 'Errors' }, { Ref: 'Image' }, { 'Fn::GetAtt': ['Balancer', 'DNSName'] }];
    const template = {
      Parameters: {
        Image: { Type: 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>', Default: '/images/web' },
      },
      Resources: {
        Errors: { Type: 'AWS::CloudWatch::Alarm', Properties: { AlarmName: 'web-errors' } },
        Unused: { Type: 'AWS::CloudWatch::Alarm' },
        Balancer: { Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer' },
        Web: group('web', { 'Fn::Join': ['', ['["', { 'Fn::Join': ['","', values] }, '"]']] }),
      },
    };
    expect(groupsOfTemplate(template, PLACE)).toEqual({
      facts: [{ Kind: 'alarms', ID: 'web-errors', Fields: {} }],
      groups: [
        {
          id: 'web',
          properties: ['web-errors', 'resolve:ssm:/images/web', 'balancer.invalid'],
          waits: true,
          onRemoval: 'unwatch',
        },
      ],
    });
  });

  it('are refused when they use an attribute that the local cloud does not know', () => {
    const properties = { 'Fn::GetAtt': ['Vpc', 'Ipv6CidrBlocks'] };
    const template = { Resources: { ...TEMPLATE.Resources, Managers: group('managers', properties) } };
    expect(() => groupsOfTemplate(template, PLACE)).toThrow(
      'the local cloud does not know attribute Ipv6CidrBlocks of Vpc',
    );
  });
});
