import {
  CloudFormationClient,
  DescribeStacksCommand,
  GetTemplateCommand,
  ListExportsCommand,
  ListStackResourcesCommand,
  type StackStatus,
} from '@aws-sdk/client-cloudformation';
import { GetParameterCommand, ParameterNotFound, SSMClient } from '@aws-sdk/client-ssm';
import { mockClient } from 'aws-sdk-client-mock';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { GROUP_API_FUNCTION_VARIABLE } from '../../lib/core/deployment.js';
import { ApiError, run } from './world.js';

const FILE = 'cdk.out/Prod.template.json';
const ref = (Ref: string) => ({ Ref });
const attribute = (...path: readonly string[]) => ({ 'Fn::GetAtt': path });

interface Declared {
  readonly type?: string;
  readonly subnet?: object;
  readonly init?: string | object;
  readonly alarm?: boolean;
  readonly protect?: boolean;
  readonly resource?: object;
  readonly api?: object;
}

/** A template as the CDK writes it, with the group `db`. */
const template = (declared: Declared = {}, resources: object = {}, sections: object = {}) => {
  const {
    type = 't3.small',
    subnet = ref('Subnet'),
    init = 'start',
    alarm = false,
    protect = false,
    api = ref('Api'),
  } = declared;
  const parts = [
    `{"Alarm":${alarm},${protect ? '"Protect":true,' : ''}"Instance":{"Properties":{"Type":"${type}","Subnet":"`,
    subnet,
    '","Profile":"',
    attribute('Profile', 'Arn'),
    '"}},"Flavor":{"Properties":{"Init":"',
    init,
    '"}}}',
  ];
  const Properties = { ServiceToken: attribute('Handler', 'Arn'), GroupId: 'db', OnDelete: 'destroy' };
  return {
    Resources: {
      Api: { Type: 'AWS::Lambda::Function' },
      Handler: {
        Type: 'AWS::Lambda::Function',
        Properties: { Environment: { Variables: { [GROUP_API_FUNCTION_VARIABLE]: api } } },
      },
      Profile: { Type: 'AWS::IAM::InstanceProfile' },
      Subnet: subnetOf('10.0.1.0/24'),
      Cache: { Type: 'AWS::ElastiCache::CacheCluster', Properties: { Engine: 'redis' } },
      Db: {
        Type: 'Custom::HoldfastGroup',
        Properties: { ...Properties, Properties: { 'Fn::Join': ['', parts] } },
        ...declared.resource,
      },
      ...resources,
    },
    ...sections,
  };
};

const subnetOf = (CidrBlock: string, more: object = {}) => ({
  Type: 'AWS::EC2::Subnet',
  Properties: { CidrBlock, AvailabilityZone: { 'Fn::Select': [0, { 'Fn::GetAZs': '' }] }, ...more },
});

const networkOf = (range: string) => ({
  Resources: { Subnet: subnetOf(range) },
  Outputs: { Out: { Value: ref('Subnet') } },
});

const PHYSICAL = {
  Api: 'api-1',
  Handler: 'handler-1',
  Profile: 'profile-1',
  Subnet: 'subnet-1',
  Cache: 'cache-1',
  Db: 'db',
  Eni10: 'eni-10',
  Eni11: 'eni-11',
};

interface Situation {
  readonly line?: string;
  readonly status?: StackStatus;
  /** The control plane's stack is being updated. */
  readonly isBaseBusy?: boolean;
  readonly environment?: string;
  readonly image?: string | undefined;
  readonly Destroys?: number;
  readonly refusal?: string;
  /** The next template of the stack `Network`, if the app has it. */
  readonly network?: object;
  readonly isNetworkNewer?: boolean;
  /** The group's properties in the control plane. @default they cannot be read */
  readonly stored?: object;
}

/** Compares `next` with a stack that has `deployed`. `planned` has the properties that the control plane was asked about. */
async function diff(deployed: object | undefined, next: object, situation: Situation = {}) {
  const {
    line = `--stack Base group diff ${FILE} --exit-code`,
    status = 'UPDATE_COMPLETE',
    Destroys = 0,
    refusal,
    image,
  } = situation;
  const [cloudFormation, ssm] = [new CloudFormationClient({}), new SSMClient({})];
  const stacks = mockClient(cloudFormation);
  const Parameters = [{ ParameterKey: 'Image', ParameterValue: '/golden', ResolvedValue: 'ami-1' }];
  const StackId = 'arn:aws:cloudformation:eu-west-1:123456789012:stack/Shop/1';
  const stack = { StackName: 'Shop', CreationTime: new Date(0), StackId, StackStatus: status, Parameters };
  const Outputs = [{ OutputKey: 'GroupApiFunction', OutputValue: 'api-1' }];
  const network = {
    ...stack,
    Outputs: [{ OutputKey: 'Out', OutputValue: 'subnet-5' }],
    CreationTime: new Date(Number(situation.isNetworkNewer ?? 0)),
  };
  stacks.on(DescribeStacksCommand).callsFake(async ({ StackName }) => {
    if (StackName === 'Base')
      return { Stacks: [situation.isBaseBusy ? { StackStatus: 'UPDATE_IN_PROGRESS' } : { Outputs }] };
    if (StackName === 'Network') return { Stacks: [network] };
    if (StackName === 'Shop' && deployed) return { Stacks: [stack] };
    throw new Error(`Stack with id ${StackName} does not exist`);
  });
  stacks.on(GetTemplateCommand).resolves({ TemplateBody: stringify(deployed) });
  stacks
    .on(GetTemplateCommand, { StackName: 'Network' })
    .resolves({ TemplateBody: JSON.stringify(networkOf('10.0.1.0/24')) });
  stacks.on(ListStackResourcesCommand).callsFake(async () => ({
    StackResourceSummaries: Object.entries(PHYSICAL).map(([LogicalResourceId, PhysicalResourceId]) => ({
      LogicalResourceId,
      PhysicalResourceId,
    })),
  }));
  const api = { LogicalResourceId: 'GroupApiHandlerFunction0A1B2C3D', PhysicalResourceId: 'api-1' };
  stacks
    .on(ListStackResourcesCommand, { StackName: 'Base' })
    .callsFake(async () => ({ StackResourceSummaries: [{ ...api, ResourceType: 'AWS::Lambda::Function' }] }));
  const Exports = [
    { Name: 'subnets', Value: 'subnet-7,subnet-8' },
    { Name: 'api', Value: 'api-2' },
  ];
  stacks.on(ListExportsCommand).resolves({ Exports });
  mockClient(ssm)
    .on(GetParameterCommand, { Name: '/golden' })
    .callsFake(async () => {
      if (image === undefined) throw new ParameterNotFound({ message: '', $metadata: {} });
      return { Parameter: { Value: image } };
    });
  const properties = { templateFile: 'Prod.template.json', stackName: 'Shop' };
  const { environment = 'aws://unknown-account/unknown-region' } = situation;
  const ran = await run(line, {
    files: {
      [FILE]: JSON.stringify(next),
      'cdk.out/Inner.nested.template.json': JSON.stringify(next),
      'cdk.out/Network.template.json': JSON.stringify(situation.network ?? {}),
      'cdk.out/cdk.out': '{}',
      'cdk.out/manifest.json': JSON.stringify({
        artifacts: {
          Prod: { properties, environment },
          Network: situation.network && { properties: { templateFile: 'Network.template.json' } },
        },
      }),
    },
    accountClients: async () => Object({ region: 'eu-west-1', cloudFormation, ssm }),
    answers: {
      'Group.DescribeUpdate': () => {
        if (refusal) throw new ApiError('InvalidInput', refusal, [{ path: 'groups.db', message: refusal }]);
        return { ID: 'db', Plan: 'Performing a rolling update', Changed: true, Destroys, Warnings: [] };
      },
      'Group.Inspect': () => {
        if (situation.stored === undefined) throw new ApiError('NotFound', 'no group "db"');
        return Object({ Spec: { ID: 'db', Properties: situation.stored } });
      },
    },
  });
  const asked = ran.sent.filter(({ method }) => method === 'Group.DescribeUpdate');
  return { ...ran, planned: asked.map(({ params }) => Object(params.Spec).Properties) };
}

const LARGE = { type: 't3.large' };
const NOTHING = { exitCode: 0, out: 'Deploying Shop would change no group\n', planned: [] };
const ENDPOINT = attribute('Cache', 'RedisEndpoint.Address');

describe('group diff of a template', () => {
  it('plans a changed group with the IDs of the deployed resources', async () => {
    const { exitCode, out, planned } = await diff(template(), template(LARGE));
    expect([exitCode, out.split('\n')[0]]).toEqual([
      5,
      'Committing db would involve: Performing a rolling update',
    ]);
    expect(planned[0].Instance.Properties).toEqual({
      Type: 't3.large',
      Subnet: 'subnet-1',
      Profile: 'arn:aws:iam::123456789012:instance-profile/profile-1',
    });
  });

  it.each([
    ['nothing', template({ init: ENDPOINT })],
    [
      'only a tag of its subnet',
      template({ init: ENDPOINT }, { Subnet: subnetOf('10.0.1.0/24', { Tags: ['new'] }) }),
    ],
  ])('plans nothing if %s changes, although a value is unknown', async (_, next) => {
    expect(await diff(template({ init: ENDPOINT }), next)).toMatchObject(NOTHING);
  });

  it('plans nothing for the endpoint of an unchanged resource whose password is a secret', async () => {
    const withPassword = (secret: string) =>
      template(
        { init: ENDPOINT },
        {
          Cache: {
            Type: 'AWS::RDS::DBInstance',
            Properties: { Password: `{{resolve:secretsmanager:${secret}}}` },
          },
        },
      );
    expect(await diff(withPassword('one'), withPassword('one'))).toMatchObject(NOTHING);
    expect((await diff(withPassword('one'), withPassword('other'))).out).toContain('has no plan');
  });

  it.each([
    [
      'an export',
      { 'Fn::Select': [1, { 'Fn::Split': [',', { 'Fn::ImportValue': 'subnets' }] }] },
      'subnet-8',
    ],
    ['a mapping', { 'Fn::FindInMap': ['ByRegion', ref('AWS::Region'), 'Subnet'] }, 'subnet-9'],
    ['a substitution', { 'Fn::Sub': `\${Subnet}-\${!Own}` }, `subnet-1-\${Own}`],
  ])('resolves %s', async (_, subnet, expected) => {
    const Mappings = { ByRegion: { 'eu-west-1': { Subnet: 'subnet-9' } } };
    const { planned } = await diff(template(), template({ subnet }, {}, { Mappings }));
    expect(planned[0].Instance.Properties.Subnet).toBe(expected);
  });

  describe("with another stack's output", () => {
    const output = (Region: unknown = ref('AWS::Region')) => ({
      subnet: { 'Fn::GetStackOutput': { StackName: 'Network', OutputName: 'Out', Region } },
    });
    const same = template(output());

    it('uses its value', async () => {
      const { planned } = await diff(template(), same, { network: networkOf('10.0.1.0/24') });
      expect(planned[0].Instance.Properties.Subnet).toBe('subnet-5');
      expect(await diff(same, same)).toMatchObject(NOTHING);
    });

    it('has no plan if the app may change it, or it is in another region', async () => {
      const unknown = { planned: [], out: expect.stringContaining('output Out of stack Network. Assume') };
      expect(await diff(same, same, { network: networkOf('10.0.2.0/24') })).toMatchObject(unknown);
      expect(await diff(template(), template(output('us-east-1')))).toMatchObject(unknown);
    });

    it('plans an unchanged resource if that stack was deployed later', async () => {
      expect((await diff(same, same, { isNetworkNewer: true })).planned).toHaveLength(1);
    });
  });

  it('notices a new value in Parameter Store, although the template is the same', async () => {
    const Parameters = {
      Image: { Type: 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>', Default: '/golden' },
    };
    const same = template({ init: ref('Image') }, {}, { Parameters });
    expect(await diff(same, same, { image: 'ami-1' })).toMatchObject(NOTHING);
    expect((await diff(same, same, { image: 'ami-2' })).planned[0].Flavor.Properties.Init).toBe('ami-2');
    expect((await diff(same, same)).out).toContain('deployment: parameter Image. Assume');
  });

  const CHANGED_CACHE = {
    Cache: { Type: 'AWS::ElastiCache::CacheCluster', Properties: { Engine: 'valkey' } },
  };
  const SECRET = { init: '{{resolve:ssm:/db/version}}' };
  it.each([
    ['a replaced subnet', {}, template({}, { Subnet: subnetOf('10.0.2.0/24') }), 'Subnet'],
    ['a new subnet', {}, template({ subnet: ref('New') }, { New: subnetOf('10.0.2.0/24') }), 'New'],
    ['a new export', {}, template({ subnet: { 'Fn::ImportValue': 'new' } }), 'export new'],
    ['a type that it does not know', {}, template({ init: ref('Cache') }), 'Cache'],
    [
      'an attribute of a changed resource',
      { init: ENDPOINT },
      template({ init: ENDPOINT }, CHANGED_CACHE),
      'Cache.RedisEndpoint.Address',
    ],
    ['a dynamic reference', SECRET, template(SECRET), 'resolve:ssm:/db/version'],
    ['a function', {}, template({ init: { 'Fn::If': ['Big', 'a', 'b'] } }), 'Fn::If'],
    ['a new condition', {}, template({ resource: { Condition: 'Wanted' } }), 'condition Wanted'],
  ])('guesses no value for %s', async (_, before, next, reference) => {
    const { exitCode, planned, out } = await diff(template(before), next);
    expect([exitCode, planned, out.split('\n')[0]]).toEqual([
      5,
      [],
      `db: has no plan, because these values are unknown before the deployment: ${reference}. Assume that every instance is replaced`,
    ]);
  });

  it('says that the instance config stays if only other keys change beside an unknown value', async () => {
    const { out } = await diff(template({ init: ENDPOINT }), template({ init: ENDPOINT, alarm: true }));
    expect(out).toContain('Cache.RedisEndpoint.Address. Its instance config stays the same');
  });

  it('calls the groups of a stack that does not exist new', async () => {
    expect((await diff(undefined, template())).out).toContain('Subnet, Profile.Arn, Api. The group is new');
  });

  it.each([
    [{}, 'db: leaves the stack. All its instances are terminated'],
    [{ DeletionPolicy: 'Retain' }, 'db: leaves the stack. It stays watched'],
  ])('names a removed group with %j', async (resource, text) => {
    const { exitCode, out } = await diff(template({ resource }), template({}, { Db: undefined }));
    expect([exitCode, out]).toEqual([5, expect.stringContaining(text)]);
  });

  it.each([
    ['its template', { protect: true }, {}, true],
    ['the CLI', {}, { stored: { Protect: true } }, true],
    ['nobody', {}, { stored: {} }, false],
  ])('warns against the removal of a group that %s has protected', async (_, declared, situation, warns) => {
    const { out } = await diff(template(declared), template({}, { Db: undefined }), situation);
    expect(/do not deploy this.*first deploy all stacks with "Protect": false/s.test(out)).toBe(warns);
  });

  it('names a nested stack that changes, and a group of another control plane', async () => {
    const Inner = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'new' } };
    const next = template({ ...LARGE, api: { 'Fn::ImportValue': 'api' } }, { Inner });
    const { out, planned } = await diff(template(), next, { line: `--stack Base --json group diff ${FILE}` });
    expect(planned).toEqual([]);
    expect(JSON.parse(out)).toEqual({
      groups: [],
      unplanned: [
        { kind: 'elsewhere', id: 'db' },
        { kind: 'nested', id: 'Inner' },
      ],
    });
  });

  it("plans while the control plane's own stack is being updated", async () => {
    expect((await diff(template(), template(LARGE), { isBaseBusy: true })).planned).toHaveLength(1);
  });

  it('refuses a deeply nested template without blaming AWS', async () => {
    const init = JSON.parse(`${'['.repeat(500)}${']'.repeat(500)}`);
    const { err, exitCode } = await diff(template(), template({ init }));
    expect([exitCode, err]).toEqual([2, expect.stringContaining('is nested deeper than 200 levels')]);
  });

  it('says why the deployment would fail', async () => {
    expect((await diff(template(), template(LARGE), { Destroys: 2 })).out).toContain(
      'warning: the deployment will fail',
    );
    expect(await diff(template(), template(LARGE), { refusal: 'volumes only grow' })).toMatchObject({
      exitCode: 1,
      out: expect.stringMatching(/^db: would be refused.*groups.db: volumes only grow/),
    });
  });

  it('counts a group without a plan as a change in a comment', async () => {
    const line = `--stack Base group diff ${FILE} --markdown`;
    expect((await diff(template(), template(SECRET), { line })).out).toMatch(
      /^### Holdfast: 1 of 1 groups change/,
    );
  });

  it.each<[Situation, string]>([
    [{ line: `group diff ${FILE}` }, "name the control plane's stack with --stack"],
    [
      { line: '--stack Base group diff cdk.out/Inner.nested.template.json' },
      'a nested stack cannot be compared',
    ],
    [{ line: `--stack Base group diff ${FILE} web.yaml` }, 'compare it alone'],
    [{ line: `--stack Base group diff ${FILE} --changed` }, 'are for config documents'],
    [{ environment: 'aws://123456789012/us-east-1' }, 'is for us-east-1, not eu-west-1'],
    [{ environment: 'aws://999999999999/eu-west-1' }, 'is for account 999999999999'],
    [
      { line: '--stack Base group diff cdk.out' },
      'give one of its templates, such as cdk.out/Network.template.json',
    ],
    [{ status: 'UPDATE_IN_PROGRESS' }, 'is UPDATE_IN_PROGRESS'],
  ])('refuses %j', async (situation, message) => {
    expect(await diff(template(), template(LARGE), situation)).toMatchObject({
      out: '',
      err: expect.stringContaining(message),
    });
  });
});

/** Pets by name, each with the last number of its address. `prefix` begins the logical IDs of their interfaces. */
const withPets = (hosts: Readonly<Record<string, number>>, prefix = 'Eni') => {
  const members = Object.entries(hosts);
  const parts = [
    `{"Allocation":{"LogicalIDs":${JSON.stringify(Object.keys(hosts))}},"Instance":{"Properties":{"Volumes":{"home":{}},"NetworkInterfaceIds":{`,
    ...members.flatMap(([name, host], index) => [
      `${index > 0 ? ',' : ''}"${name}":"`,
      ref(prefix + host),
      '"',
    ]),
    '}}}}',
  ];
  const Properties = { ...template().Resources.Db.Properties, Properties: { 'Fn::Join': ['', parts] } };
  const interfaces = members.map(([, host]) => [
    prefix + host,
    {
      Type: 'AWS::EC2::NetworkInterface',
      Properties: { SubnetId: ref('Subnet'), PrivateIpAddress: `10.0.1.${host}` },
    },
  ]);
  return template({ resource: { Properties } }, Object.fromEntries(interfaces));
};

describe('group diff of a template whose members change', () => {
  const PETS = withPets({ a: 10, b: 11 });
  const notes = (out: string) => out.split('\n').flatMap((it) => (/^ {2}\w/.test(it) ? it.trim() : []));

  it('names who leaves, who comes and the volumes that stay behind, although an interface has no ID yet', async () => {
    const { out, exitCode } = await diff(PETS, withPets({ a: 10, c: 12 }));
    expect([exitCode, ...notes(out)]).toEqual([
      5,
      'Members that leave, and are terminated: b',
      'New members, which get no volume of another member: c',
      'Volumes that stay behind, with their data: home of b',
    ]);
    expect(out).toMatch(/- +"b": "eni-11"\n.*\+ +"c": "<Eni12>"/s);
  });

  it('leaves no volume behind for a pet that only gets another address', async () => {
    expect(notes((await diff(PETS, withPets({ a: 10, b: 12 }))).out)).toEqual([
      'Members that are replaced on another network interface: b',
    ]);
  });

  it('compares with the members in force, in JSON and in a comment too', async () => {
    const stored = { Allocation: { LogicalIDs: ['a', 'by-hand'] } };
    const shown = async (flag: string) =>
      (
        await diff(PETS, withPets({ a: 10, b: 11, c: 12 }), {
          stored,
          line: `--stack Base group diff ${FILE} ${flag}`,
        })
      ).out;
    expect(JSON.parse(await shown('--json')).unplanned).toEqual([
      {
        kind: 'unknown',
        id: 'db',
        references: ['Eni12'],
        config: 'same',
        members: {
          leave: ['by-hand'],
          come: ['b', 'c'],
          move: [],
          volumesLeft: [{ logicalId: 'by-hand', name: 'home' }],
        },
      },
    ]);
    expect(await shown('--markdown')).toMatch(/terminated: by-hand.*```diff.*<Eni12>/s);
  });

  it('says that a moved construct rolls back, and not that its instances are replaced', async () => {
    const { out } = await diff(PETS, withPets({ a: 10, b: 11 }, 'Moved'));
    expect(out).toContain(
      'would fail and roll back, because another network interface holds 10.0.1.10, 10.0.1.11',
    );
    expect(out).toMatch(/renamed a construct.*Otherwise choose free addresses/);
    expect(out).not.toContain('replaced');
  });

  it.each([
    [{ Encryption: 'required' }, [expect.stringMatching(/^warning: destroying db deletes .*CA.*backup\.md/)]],
    [{}, []],
    [undefined, [expect.stringMatching(/^warning: if it is an encrypted cluster, destroying db deletes/)]],
  ])('warns of the CA of a removed group that has stored %j', async (stored, warnings) => {
    const { out } = await diff(PETS, template({}, { Db: undefined }), stored && { stored });
    expect(notes(out)).toEqual([
      expect.stringContaining('also destroyed if it moves to another stack'),
      expect.stringContaining('it has data, so do not deploy this'),
      ...warnings,
    ]);
  });
});
