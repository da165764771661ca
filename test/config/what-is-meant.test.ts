import { describe, expect, it } from 'vitest';
import { groupJsonSchema } from '../../lib/config/document-schema.js';
import { isKnownTimeZone } from '../../lib/config/keys/time-zone.js';
import { parseGroup } from '../../lib/config/parse-group.js';
import { schemaLeavesOf } from '../../lib/config/reference/leaf-keys.js';
import type { Json, JsonObject } from '../../lib/core/base/json.js';
import { flavorRegistry, flavorSchemas } from '../../lib/flavors/index.js';
import { goodProperties, mistakesIn, parse } from './group-text.js';

const parsed = (properties: Json, stored = false) => {
  const outcome = parseGroup('web', properties, flavorRegistry(), stored);
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.issues));
  return outcome;
};
const withInput = (input: JsonObject, more: JsonObject = {}): JsonObject => ({
  ...goodProperties(),
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: 'ami-0abc', ...input }, ...more },
  },
});
const withInit = (...Init: readonly string[]): JsonObject => ({
  ...goodProperties(),
  Flavor: { Plugin: 'vanilla', Properties: { Init } },
});
const inZone = (TimeZone: string): JsonObject => ({
  ...goodProperties(),
  Updating: { MaintenanceWindows: [{ Cron: '0 2 * * *', Duration: '3h', TimeZone }] },
});

describe('a null', () => {
  const nulls = withInput({
    KeyName: null,
    MinCount: null,
    Monitoring: null,
    Placement: { GroupName: null },
  });

  it('is treated as an unset key, at any depth', () => {
    expect(parsed(nulls).spec.instance.properties).toEqual({
      RunInstancesInput: { ImageId: 'ami-0abc', Placement: {} },
    });
    expect(parsed({ ...goodProperties(), Repair: null, Protect: null, Alarm: null }).spec).toEqual(
      parsed(goodProperties()).spec,
    );
  });

  it('is stored and hashed as written', () => {
    expect(parsed(nulls).properties).toEqual(nulls);
    // InfraKit's own hash of `{"RunInstancesInput":{"ImageId":"ami-0abc","KeyName":null}}` with this flavor.
    const hash = parsed(withInput({ KeyName: null })).spec.configHash;
    expect(hash).toBe('qdwis2dawlm3c4bugub4lx36xnykpymp');
    expect(hash).not.toBe(parsed(goodProperties()).spec.configHash);
  });

  it('is refused for an unknown key or as a list item', () => {
    expect(mistakesIn({ ...goodProperties(), Repiar: null })).toEqual([
      'Repiar: unknown key "Repiar"; did you mean "Repair"?',
    ]);
    expect(mistakesIn(withInput({ SecurityGroupIds: [null] }))).toEqual([
      'Instance.Properties.RunInstancesInput.SecurityGroupIds[0]: must be text, not null',
    ]);
  });
});

describe('an EC2 parameter without effect', () => {
  it('is accepted, and omitted from launches', () => {
    const idle = {
      MinCount: 1,
      MaxCount: 1,
      DryRun: false,
      TagSpecifications: [],
      NetworkInterfaces: [{ DeviceIndex: 0, Ipv6Addresses: [] }],
    };
    expect(parsed(withInput(idle)).spec.instance.properties).toEqual({
      RunInstancesInput: { ImageId: 'ami-0abc', NetworkInterfaces: [{ DeviceIndex: 0 }] },
    });
  });

  it('may be a zone with one subnet, but not with several', () => {
    const Placement = { AvailabilityZone: 'eu-west-1a' };
    expect(mistakesIn(withInput({ SubnetId: 'subnet-1', Placement }))).toEqual([]);
    expect(mistakesIn(withInput({ Placement }, { Subnets: ['subnet-1'] }))).toEqual([]);
    expect(mistakesIn(withInput({ Placement }, { Subnets: ['subnet-1', 'subnet-2'] }))).toHaveLength(1);
  });
});

it('reads the list of flavors in the older form of a combo', () => {
  const flavors = [
    { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh'] } },
    { Plugin: 'vanilla', Properties: { Init: ['true'] } },
  ];
  const combo = (Properties: Json) => ({ ...goodProperties(), Flavor: { Plugin: 'combo', Properties } });
  const context = {
    stack: 's',
    group: parsed(goodProperties()).id,
    allocation: { kind: 'size', size: 1 },
  } as const;
  const init = (properties: Json) =>
    flavorRegistry()
      .find('combo')
      ?.prepare(parsed(combo(properties)).spec.flavor.properties, context).init;
  expect(init({ Flavors: flavors })).toBe('#!/bin/sh\ntrue');
  expect(init(flavors)).toBe('#!/bin/sh\ntrue');
  expect(mistakesIn(combo({ Flavors: [{ Plugin: 'vanila' }] }))[0]).toMatch(
    /^Flavor.Properties.Flavors\[0\].Plugin: no flavor plugin "vanila"/,
  );
});

it('warns that the tags of a v1 document are not applied to instances', () => {
  const document = {
    kind: 'group',
    metadata: { name: 'web', tags: { team: 'shop' } },
    properties: goodProperties(),
  };
  const outcome = parse(JSON.stringify({ ...document, options: null }));
  expect(outcome.ok && outcome.groups[0]?.warnings[0]).toMatch(/^metadata.tags: no instance gets them/);
});

describe('a boot script', () => {
  it.each([
    [['#!/bin/sh', 'true'], []],
    [['#cloud-config', 'packages: [nginx]'], []],
    [['<powershell>', 'Get-Date', '</powershell>'], []],
    [['#!/bin/sh', 'docker ps --format "{{.Names}}"'], []],
    [['#!/bin/sh\r\ntrue\r\n'], [/^has Windows' line ends/]],
    [['#!/bin/sh\r', 'true\r'], [/^has Windows' line ends/]],
    [['\ufeff#!/bin/sh'], [/^has a byte order mark/]],
    [['apt-get install -y nginx'], [/cloud-init does not run: write "#!\/bin\/sh" as its first line$/]],
    [['', '#!/bin/sh'], [/^has something blank before "#!"/]],
    [['#!bash', 'true'], [/names no path/]],
    [['#cloud-config', 'packages: [nginx]', '#!/bin/sh'], [/^begins with "#cloud-config", and the script/]],
    [['#!/bin/sh', '{{ source "file:///init.sh" }}'], [/templates are not evaluated/]],
  ] as const)('gets a warning when nothing would run it: %j', (init, expected) => {
    const { warnings } = parsed(withInit(...init));
    expect(warnings).toHaveLength(expected.length);
    expected.forEach((words, index) => {
      expect(warnings[index]?.replace('Flavor.Properties.Init: ', '')).toMatch(words);
    });
  });

  it('replaces UserData, with a warning', () => {
    const both = withInput({ UserData: '#!/bin/sh\ntrue' });
    expect(parsed({ ...both, Flavor: withInit('#!/bin/sh').Flavor }).warnings).toEqual([
      "Instance.Properties.RunInstancesInput.UserData: the flavor's boot script replaces it; remove one of the two",
    ]);
    expect(parsed({ ...withInput({ UserData: 'true' }), Flavor: { Plugin: 'vanilla' } }).warnings).toEqual([
      expect.stringMatching(/^Instance.*UserData: begins with "true"/),
    ]);
  });
});

describe('a value in an alternative spelling', () => {
  it('is normalized when it is outside the config hash', () => {
    const spelled = {
      ...goodProperties(),
      Allocation: { Size: '3' },
      Protect: 'yes',
      Alarm: 'off',
      Updating: { MaxUnavailable: '2', Count: '4', AllowQuorumLoss: 'On' },
    };
    const { spec, properties } = parsed(spelled);
    expect(properties).toEqual({
      ...goodProperties(),
      Allocation: { Size: 3 },
      Protect: true,
      Alarm: false,
      Updating: { MaxUnavailable: 2, Count: 4, AllowQuorumLoss: true },
    });
    expect([spec.allocation, spec.protect, spec.alarm]).toEqual([{ kind: 'size', size: 3 }, true, false]);
    expect(spec.updating).toMatchObject({
      maxUnavailable: { kind: 'count', count: 2 },
      count: 4,
      allowQuorumLoss: true,
    });
  });

  it('is refused with the correct spelling when it is in the config hash', () => {
    const wrong = withInput({ EbsOptimized: 'yes', Ipv6AddressCount: '3', KeyName: 7 });
    expect(mistakesIn(wrong).map((message) => message.replace(/.*Input\./, ''))).toEqual([
      'KeyName: must be text; write "7", not 7',
      'EbsOptimized: must be true or false; write true, not "yes"',
      'Ipv6AddressCount: must be a number; write 3, not "3"',
    ]);
  });
});

describe('a time zone', () => {
  it.each(['UTC', 'Asia/Kolkata', 'Europe/Kyiv', 'US/Pacific', 'CET', 'europe/berlin'])(
    'can be %s',
    (zone) => {
      expect(parsed(inZone(zone)).warnings.filter((text) => text.startsWith('Updating'))).toEqual([]);
    },
  );

  it.each([
    ['BST', 'Europe/London'],
    ['PST', 'America/Los_Angeles'],
    ['Vienna', 'Europe/Vienna'],
    ['Europe/Bonn', 'Europe/Berlin'],
  ])('cannot be %s, and the error suggests a valid zone', (zone, meant) => {
    expect(mistakesIn(inZone(zone))).toEqual([
      `Updating.MaintenanceWindows[0].TimeZone: must be an IANA time zone such as "${meant}", not "${zone}"`,
    ]);
  });

  it('is still accepted in a spec that was stored while it was allowed', () => {
    expect(parsed(inZone('BST'), true).spec.updating.maintenanceWindows[0]?.timeZone).toBe('BST');
  });

  it.each(['EST', 'GMT', 'Etc/GMT+5'])('gets a warning when it has no daylight saving time: %s', (zone) => {
    expect(parsed(inZone(zone)).warnings.join()).toMatch(/no summer time/);
  });

  it('is known to this runtime for every name in the list', async () => {
    const { ianaTimeZones } = await import('../../lib/config/keys/iana-zones.js');
    expect(ianaTimeZones).toHaveLength(597);
    expect(ianaTimeZones.filter((name) => !isKnownTimeZone(name))).toEqual([]);
  });
});

const JOBS = { Queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', PerInstance: 100 };

describe('a documented default', () => {
  const leaves = schemaLeavesOf(groupJsonSchema(flavorSchemas)).filter(
    ({ path, schema }) => schema.default !== undefined && !/^(?:Instance|Flavor)\./.test(path),
  );
  const [needs, opens] = [{ Size: 1 }, { Cron: '0 2 * * *', Duration: '1h' }];

  /** The same document with and without the key that is written out. */
  const pair = (path: string, value: Json): readonly [JsonObject, JsonObject] => {
    const [part = '', key = '', inner] = path.split('.');
    // Its boot script could not turn an instance off.
    const base = { ...goodProperties(), ...(part === 'Warm' ? { Flavor: { Plugin: 'vanilla' } } : {}) };
    if (key === '') return [base, { ...base, [part]: value }];
    if (path === 'Allocation.Size')
      return [
        { ...base, Allocation: { LogicalIDs: ['a'] } },
        { ...base, Allocation: { LogicalIDs: ['a'], Size: value } },
      ];
    if (path === 'Scaling.Track.Metric.WhenMissing') {
      const metric = { Namespace: 'App', Name: 'Sessions', Stat: 'Sum' };
      const tracking = (more: JsonObject): JsonObject => ({
        ...base,
        Scaling: { Min: 0, Max: 5, Track: [{ Metric: { ...metric, ...more }, PerInstance: 5 }] },
      });
      return [tracking({}), tracking({ WhenMissing: value })];
    }
    const beside = part === 'Scaling' ? { Min: 0, Max: 5, Track: [JOBS] } : {};
    if (inner === undefined)
      return [
        { ...base, [part]: beside },
        { ...base, [part]: { ...beside, [key]: value } },
      ];
    if (path.startsWith('Scaling.Track.Metric.')) {
      const metric = { Namespace: 'App', Name: 'Sessions', Stat: 'Sum' };
      const follows = (more: JsonObject) => [{ Metric: { ...metric, ...more }, PerInstance: 100 }];
      const scaled = (more: JsonObject) => ({ ...base, Scaling: { Min: 0, Max: 5, Track: follows(more) } });
      return [scaled({}), scaled({ [path.split('.').at(-1) ?? '']: value })];
    }
    if (key === 'Rules') {
      const ruled = (more: JsonObject) => [{ Alarm: 'slow', Change: '+1', ...more }];
      const scaled = (more: JsonObject) => ({ ...base, [part]: { ...beside, Rules: ruled(more) } });
      return [scaled({}), scaled({ [inner]: value })];
    }
    const list = key === 'MaintenanceWindows' || key === 'Schedules';
    const held =
      key === 'ScaleIn' || part === 'Hooks'
        ? {}
        : list
          ? { ...opens, ...(part === 'Scaling' ? { Max: 1 } : {}) }
          : needs;
    const around = (more: JsonObject) => ({
      ...base,
      [part]: { ...beside, [key]: list ? [{ ...held, ...more }] : { ...held, ...more } },
    });
    return [around({}), around({ [inner]: value })];
  };

  it.each(leaves.map(({ path, schema }) => [path, schema.default ?? null] as const))(
    'matches the actual default: %s is %j',
    (path, value) => {
      const [without, written] = pair(path, value);
      expect(parsed(written).spec).toEqual(parsed(without).spec);
    },
  );

  it('exists for most keys of Updating and Repair', () => {
    expect(leaves.length).toBeGreaterThan(15);
  });
});
