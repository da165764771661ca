import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { parseGroup } from '../../lib/config/parse-group.js';
import { schemaLeavesOf } from '../../lib/config/reference/leaf-keys.js';
import { groupId, instanceId, logicalId } from '../../lib/core/base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../../lib/core/base/json.js';
import { runnableScriptText } from '../../lib/core/spec/boot-text.js';
import { flavorRegistry, flavorSchemas } from '../../lib/flavors/index.js';
import { shellLinesThatSaveScript } from '../../lib/flavors/node/kept-script.js';
import { COMMANDS } from '../support/cluster-commands.js';

const LogicalIDs = ['10.0.1.10', '10.0.1.11', '10.0.1.12'];
const allocation = { kind: 'logicalIds', logicalIds: LogicalIDs.map(logicalId) } as const;
const context = { stack: 'us', group: groupId('store'), allocation };
const flavors = flavorRegistry();

const parse = (Plugin: string, Properties: Json, stored = false) =>
  parseGroup(
    'store',
    {
      Allocation: { LogicalIDs },
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: { RunInstancesInput: { ImageId: 'ami-0abc', IamInstanceProfile: { Name: 'members' } } },
      },
      Flavor: { Plugin, Properties },
    },
    flavors,
    stored,
  );

const warningsOf = (plugin: string, properties: Json) => {
  const outcome = parse(plugin, properties);
  if (!outcome.ok) throw new Error(JSON.stringify(outcome.issues));
  return outcome.warnings;
};

/** The boot script and every command that a flavor sends to nodes. */
const sentToNodes = (plugin: string, properties: Json) => {
  const flavor = flavors.find(plugin);
  if (flavor === undefined) throw new Error(plugin);
  const member = { id: instanceId('i-1') };
  const ghost = { name: 'n1', address: '10.0.1.10', isVoter: true, isReachable: false } as never;
  return {
    init: runnableScriptText(flavor.prepare(properties, context).init),
    probe: flavor.probe(properties, context, [member]),
    drain: flavor.drain(properties, context, member, false),
    stop: flavor.stop?.(properties, context, member),
    tidy: flavor.tidy?.(properties, context, [ghost]),
    recover: JSON.stringify(properties).includes('Recover') && flavor.recover?.(properties, context, member),
  };
};

const withValue = (parent: Json | undefined, [key, ...rest]: readonly string[], value: Json): Json => {
  if (key === undefined) return value;
  const object = isJsonObject(parent) ? parent : {};
  return { ...object, [key]: withValue(object[key], rest, value) };
};

const UNIX = '#!/bin/bash\n[ -e /nowhere ] || exit 65\n';
const WINDOWS = UNIX.replaceAll('\n', '\r\n');

/** Keys that accept any text and pass it on as data, which no shell reads. */
const DATA = ['vanilla Tags', 'containerd Args', 'containerd Env'];

/** Every key of every flavor whose schema accepts a script: as a text, in a list, or as a value of a map. */
const textKeys = flavorSchemas
  .filter(({ names }) => names[0] !== 'combo')
  .flatMap(({ names: [plugin], properties }) => {
    const schema = z.toJSONSchema(properties, { io: 'input' }) as JsonObject;
    const [example] = schema.examples as readonly Json[];
    const forms = [(text: string) => text, (text: string) => [text], (text: string) => ({ NAME: text })];
    return schemaLeavesOf(schema).flatMap(({ path }) => {
      const keys = path.split('.');
      const form = forms.find((one) => {
        const issues = properties.safeParse(withValue(example, keys, one(UNIX))).error?.issues ?? [];
        return !issues.some((issue) => `${issue.path.join('.')}.`.startsWith(`${path}.`));
      });
      if (form === undefined) return [];
      return [{ plugin, path, holding: (text: string) => withValue(example, keys, form(text)) }];
    });
  });
const scriptKeys = textKeys.filter(({ plugin, path }) => !DATA.includes(`${plugin} ${path}`));

it('finds the keys that hold scripts, commands and data', () => {
  expect(textKeys.map(({ plugin, path }) => `${plugin} ${path}`)).toEqual(
    expect.arrayContaining([...DATA, 'vanilla Init', 'vanilla StopCommand.Command', 'cluster Recover']),
  );
});

describe.each(scriptKeys)('$path of $plugin', ({ plugin, path, holding }) => {
  const inCombo = (text: string) => [
    { Plugin: 'vanilla', Properties: { Init: ['#!/bin/bash', 'true'] } },
    { Plugin: plugin, Properties: holding(text) },
  ];

  it.each([
    ["Windows' line ends", WINDOWS],
    ['a byte order mark', `\ufeff${UNIX}`],
    ['a byte order mark', `\ufeff${WINDOWS}`],
  ])('reaches nodes without %s, with a warning, also in a combo', (what, text) => {
    expect(sentToNodes(plugin, holding(text))).toEqual(sentToNodes(plugin, holding(UNIX)));
    expect(sentToNodes('combo', inCombo(text))).toEqual(sentToNodes('combo', inCombo(UNIX)));
    expect(warningsOf(plugin, holding(text))).toEqual([
      expect.stringContaining(`Flavor.Properties.${path}: has ${what}`),
    ]);
    expect(warningsOf('combo', inCombo(text))).toEqual([
      expect.stringContaining(`Flavor.Properties[1].Properties.${path}: has ${what}`),
    ]);
  });

  it('is sent, and has no warning when it was saved with LF', () => {
    expect(sentToNodes(plugin, holding(UNIX))).not.toEqual(sentToNodes(plugin, holding('#!/bin/bash\n')));
    expect(warningsOf(plugin, holding(UNIX))).toEqual([]);
  });

  it('keeps a CR that only a later line has, and names the line', () => {
    const mixed = '#!/bin/bash\ntrue\r\n';
    expect(sentToNodes(plugin, holding(mixed))).not.toEqual(
      sentToNodes(plugin, holding('#!/bin/bash\ntrue\n')),
    );
    expect(warningsOf(plugin, holding(mixed))).toEqual([expect.stringContaining('in line 2')]);
  });
});

describe('a command', () => {
  it.each([WINDOWS, WINDOWS.slice(0, -1), 'exit 65\r'])(
    'keeps its exit code when it is saved as %j',
    (Leave) => {
      const text = sentToNodes('cluster', { ...COMMANDS, Leave }).drain?.command.parameters.Text ?? '';
      expect(spawnSync('bash', ['-c', Buffer.from(text, 'base64').toString()]).status).toBe(65);
    },
  );

  it('has a warning when its first line names another language', () => {
    expect(warningsOf('cluster', { ...COMMANDS, Members: '#!/usr/bin/env python3\nprint(1)' })).toEqual([
      expect.stringMatching(/^Flavor.Properties.Members: begins with .*python3", but bash runs it/),
    ]);
  });
});

describe('the Init of a cluster', () => {
  const withInit = (Init: string) => ({ ...COMMANDS, Init });
  const bootOf = (Init: string) => sentToNodes('cluster', withInit(Init)).init;

  it.each([
    '#cloud-config\npackages: [store]',
    '\ufeff\r\n#cloud-config\r\npackages: [store]',
    '## template: jinja\n#cloud-config\npackages: [store]',
    'Content-Type: multipart/mixed; boundary="//"\nMIME-Version: 1.0\n',
    'MIME-Version: 1.0\nContent-Type: multipart/mixed; boundary="//"\n',
    '#include\nhttps://example.com/init',
  ])('is refused as %j, unless it is stored', (text) => {
    expect(parse('cluster', withInit(text))).toMatchObject({
      issues: [{ path: 'Flavor.Properties.Init', message: expect.stringContaining('begins with "#!"') }],
    });
    expect(parse('combo', [{ Plugin: 'cluster', Properties: withInit(text) }]).ok).toBe(false);
    expect(parse('cluster', withInit(text), true).ok).toBe(true);
  });

  it.each([
    '#include the tools\nstart',
    'sendmail root <<E\nMIME-Version: 1.0\nE',
    '#!/bin/sh\n#cloud-config',
  ])('is accepted as %j', (text) => expect(warningsOf('cluster', withInit(text))).toEqual([]));

  it.each(['\n', '\r\n', '\ufeff\n  '])('runs in its own language after the blank %j', (blank) => {
    const python = '#!/usr/bin/python3\nprint(1)\n';
    expect(bootOf(blank + python)).toBe(bootOf(python));
    expect(warningsOf('cluster', withInit(blank + python)).join()).toContain('something blank before "#!"');
  });

  it("still runs in bash when whitespace precedes a shell's shebang", () => {
    expect(bootOf('\n#!/bin/sh\nstart')).toContain('#!/bin/bash\n\n#!/bin/sh\nstart');
    expect(warningsOf('cluster', withInit('\n#!/bin/sh\nstart'))).toEqual([
      expect.stringContaining('so bash runs it'),
    ]);
  });
});

describe('a combo', () => {
  const beforeEtcd = (...Init: string[]) => [{ Plugin: 'vanilla', Properties: { Init } }, { Plugin: 'etcd' }];

  it('has a warning for a cloud-init document that bash would run', () => {
    expect(warningsOf('combo', beforeEtcd('#cloud-config', 'packages: [jq]'))).toEqual([
      expect.stringMatching(/^Flavor.Properties\[0\].Properties.Init: begins with "#cloud-config"/),
    ]);
  });

  it("still runs in bash when a byte order mark precedes another shell's shebang", () => {
    expect(parse('combo', beforeEtcd('\ufeff#!/bin/sh'), true).ok).toBe(true);
    expect(sentToNodes('combo', beforeEtcd('\ufeff#!/bin/sh')).init).toMatch(/^#!\/bin\/bash\n#!\/bin\/sh\n/);
  });
});

it('finds a delimiter for a script that has thousands of the candidates as lines', () => {
  const lines = ['HOLDFAST', ...Array.from({ length: 15_000 }, (_, at) => `HOLDFAST${at + 1}`)];
  expect(shellLinesThatSaveScript(lines.join('\n'), 'f')[0]).toBe("cat >f <<'HOLDFAST15001'");
});
