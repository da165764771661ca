import { hash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { validateDeclaredGroup } from '../../lib/config/check-declared.js';
import { flavorRegistry } from '../../lib/flavors/index.js';

const TOKEN = '<token>';
const LIST = ['<list>'];
const parts = (value: unknown) =>
  value === LIST ? [] : typeof value === 'string' && value.includes(TOKEN) ? value.split(TOKEN) : undefined;
const instance = (run: object = {}, more: object = {}) => ({
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: TOKEN, ...run }, Subnets: [TOKEN, TOKEN], ...more },
  },
});
const init = (...Init: string[]) => ({ Flavor: { Plugin: 'vanilla', Properties: { Init } } });
const scaling = (Min: unknown, Max: unknown, source: object = { CPU: 60 }) => ({
  Scaling: { Min, Max, Track: [source] },
  Updating: { MaxUnavailable: 2 },
});
const check = (more: object) =>
  validateDeclaredGroup(
    { id: 'web', properties: { Allocation: { Size: 8 }, ...instance(), ...init(), ...more } },
    flavorRegistry(),
    parts,
  );

const VALID = Object.entries({
  Max: scaling(4, TOKEN),
  'Min and Max': scaling(TOKEN, TOKEN),
  Size: { Allocation: { Size: TOKEN }, ...scaling(4, 9) },
  'a size beside a budget': { Allocation: { Size: TOKEN }, Updating: { MaxUnavailable: 5 } },
  'a budget': { Allocation: { Size: 2 }, Updating: { MaxUnavailable: TOKEN } },
  'a queue': scaling(1, 9, { Queue: TOKEN, PerInstance: 100 }),
  'a hook': { Hooks: { BeforeEnd: { Function: TOKEN, Timeout: TOKEN } } },
  'a launch template': instance({ LaunchTemplate: { LaunchTemplateId: TOKEN, Version: TOKEN } }),
  'a profile and a target group': instance(
    { IamInstanceProfile: { Arn: TOKEN } },
    { TargetGroupARNs: [TOKEN] },
  ),
  'a list': { Spot: {}, ...instance({ InstanceType: 't3.small' }, { Subnets: LIST }) },
  'a logical ID': { Allocation: { LogicalIDs: ['a', TOKEN, `pet-${TOKEN}`] } },
});

describe('validateDeclaredGroup', () => {
  it.each(VALID)('blames no key for a token in %s, and still warns of another key', (_, more) => {
    expect(check(more)).toEqual({ mistakes: [], warnings: [] });
    expect(check({ ...more, ...init(`dnf install ${TOKEN}`) }).warnings).toEqual([
      expect.stringContaining('begins with "dnf install'),
    ]);
  });

  it.each([TOKEN, `#!${TOKEN}`, `${TOKEN}\ntrue`, `#!/bin/sh\necho ${TOKEN}`])(
    'accepts the script %j',
    (script) => {
      for (const more of [{}, { Warm: { Size: 1 } }, scaling(4, TOKEN)])
        expect(check({ ...init(script), ...more })).toEqual({ mistakes: [], warnings: [] });
    },
  );

  it.each([
    ['unknown key "Alocation"', { ...scaling(4, TOKEN), Alocation: {} }],
    ['unknown key "Imag"', instance({ Imag: TOKEN })],
    [
      'at most 16384 bytes',
      init('#!/bin/sh', `echo ${TOKEN}`, ...Array.from({ length: 600 }, (_, n) => hash('sha256', String(n)))),
    ],
    ['#!', { ...init(`echo ${TOKEN}`), Warm: { Size: 1 } }],
  ])('reports only the error that every sample causes: %s', (message, more) => {
    expect(check(more).mistakes).toEqual([expect.stringContaining(message)]);
  });
});
