import { isJsonObject, type Json } from '../../core/base/json.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandContext, CommandFamily } from '../command.js';
import { readFileArgument } from '../documents.js';
import { usageError } from '../failure.js';
import { parseKeyValuePairs } from '../options/pairs.js';
import { instanceListText } from '../render/instances.js';
import {
  CLOUD_RESOURCE_KINDS,
  cloudResourceText,
  listLocalCloudResources,
  RESOURCE_KIND_BY_SINGULAR,
} from './cloud-account.js';
import { cloudDeployCommand } from './cloud-deploy.js';
import { cloudImportCommand } from './cloud-import.js';
import { CLOUD_INSTANCE_COMMANDS, requireLocalCloud } from './cloud-instances.js';

const ls: Command = {
  name: 'ls',
  summary: 'list all instances of the local cloud, or its images, subnets and other resources',
  words: [
    {
      name: 'WHAT',
      help: `instances, ${CLOUD_RESOURCE_KINDS.join(', ')}`,
      optional: true,
      choices: ['instances', ...CLOUD_RESOURCE_KINDS],
    },
  ],
  examples: ['holdfast cloud ls', 'holdfast cloud ls subnets'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const what = given.words[0] ?? 'instances';
    if (what !== 'instances') return listLocalCloudResources(context, what);
    const { Instances } = await (await context.target()).cloud('Cloud.List', {});
    const listed = Instances.map(({ ID, State, Tags, PrivateIP, Zone }) => ({
      ID,
      State,
      Tags,
      About: [PrivateIP, Zone].filter(Boolean).join(' '),
    }));
    return { text: instanceListText(listed, context), json: { instances: Instances.map(toCamelCaseJson) } };
  },
};

const INSTANCE = { name: 'INSTANCE', help: 'id of an instance' } as const;

const tag: Command = {
  name: 'tag',
  summary: 'add tags to an instance, or change them, as at the EC2 console',
  words: [INSTANCE, { name: 'KEY=VALUE', help: 'tags', several: true }],
  examples: ['holdfast cloud tag i-0abc team=blue'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [ID = '', ...tags] = given.words;
    const params = { ID, Tags: parseKeyValuePairs(tags) };
    const { Tags } = await (await context.targetToChange()).cloud('Cloud.Tag', params);
    return { text: `Tagged ${ID}`, json: { id: ID, tags: Tags } };
  },
};

const untag: Command = {
  name: 'untag',
  summary: 'remove tags from an instance; without the Holdfast tags it is no longer managed',
  words: [INSTANCE, { name: 'KEY', help: 'keys of tags', several: true }],
  examples: ['holdfast cloud untag i-0abc holdfast.stack'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [ID = '', ...Keys] = given.words;
    const { Tags } = await (await context.targetToChange()).cloud('Cloud.Untag', { ID, Keys });
    return { text: `Untagged ${ID}`, json: { id: ID, tags: Tags } };
  },
};

const add: Command = {
  name: 'add',
  summary: 'add an image, a subnet or another resource to the account, or a new version of a launch template',
  words: [
    {
      name: 'WHAT',
      help: Object.keys(RESOURCE_KIND_BY_SINGULAR).join(', '),
      choices: Object.keys(RESOURCE_KIND_BY_SINGULAR),
    },
    { name: 'ID', help: 'its id, or the name where it has none' },
    {
      name: 'KEY=VALUE',
      help: 'its properties; the others get generated values',
      optional: true,
      several: true,
    },
  ],
  examples: [
    'holdfast cloud add image ami-0123456789abcdef0 architecture=arm64',
    'holdfast cloud add subnet subnet-9 zone=eu-west-1a cidr=10.0.9.0/24',
    'holdfast cloud add launch-template web ImageId=ami-0def',
    'holdfast cloud add launch-template web default=3',
    'holdfast cloud add snapshot nightly volume=vol-0abc',
    'holdfast cloud add auto-scaling-group web size=4 min=2 max=10 cpu=60',
  ],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [what = '', ID = '', ...fields] = given.words;
    const params = { Kind: RESOURCE_KIND_BY_SINGULAR[what] ?? what, ID, Fields: parseKeyValuePairs(fields) };
    const thing = await (await context.targetToChange()).cloud('Cloud.Add', params);
    return { text: `Added ${what} ${cloudResourceText(thing)}`, json: toCamelCaseJson(thing) };
  },
};

const KEY = { name: 'KEY', help: 'object of the config bucket, such as groups/web.json' } as const;

const put: Command = {
  name: 'put',
  summary: 'upload a file to the config bucket: groups/… commits it, proposed/… only plans',
  words: [KEY, { name: 'FILE', help: 'what to upload, or - for standard input' }],
  examples: ['holdfast cloud put groups/web.json examples/quickstart.json'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const Key = given.word(0);
    if (!/^(groups|proposed)\/./.test(Key)) {
      throw usageError(
        `"${Key}" would do nothing; give a key that starts with groups/ to commit, or proposed/ to plan`,
      );
    }
    const { text } = await readFileArgument(context, given.word(1));
    await (await context.targetToChange()).cloud('Cloud.Put', { Key, Text: text });
    return { text: `Uploaded ${Key}; the outcome will be in results/${Key}`, json: { key: Key } };
  },
};

const get: Command = {
  name: 'get',
  summary: 'print an object of the config bucket, such as results/groups/web.json',
  words: [KEY],
  examples: ['holdfast cloud get results/groups/web.json'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const { Key, Text } = await (await context.target()).cloud('Cloud.Get', { Key: given.word(0) });
    return { isDocument: true, text: Text.trimEnd(), json: { key: Key, text: Text } };
  },
};

const alarm: Command = {
  name: 'alarm',
  summary: 'set the state of a CloudWatch alarm, or define a composite alarm; a missing alarm is created',
  words: [
    { name: 'NAME', help: 'as Updating.Alarms or Scaling.Rules name it' },
    {
      name: 'STATE',
      help: 'OK, ALARM or INSUFFICIENT_DATA',
      choices: ['OK', 'ALARM', 'INSUFFICIENT_DATA'],
      optional: true,
    },
  ],
  flags: [{ flags: '--rule <expression>', help: 'create a composite alarm with this rule' }],
  examples: [
    'holdfast cloud alarm web-errors ALARM',
    'holdfast cloud alarm web-down --rule "ALARM(web-errors) AND NOT ALARM(roll)"',
  ],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [state, rule] = [given.words[1], given.text('rule')];
    if ((state === undefined) === (rule === undefined)) throw usageError('give a STATE, or a --rule');
    const asked = rule === undefined ? { State: given.word(1) } : { Rule: rule };
    const params = { Name: given.word(0), ...asked };
    const { Name, State } = await (await context.targetToChange()).cloud('Cloud.Alarm', params);
    return { text: `Alarm ${Name} is ${State}`, json: { name: Name, state: State } };
  },
};

const queue: Command = {
  name: 'queue',
  summary: 'show how many messages an SQS queue has, or set that number; a missing queue is created',
  words: [
    { name: 'NAME', help: 'the last part of its URL' },
    { name: 'N', help: 'how many messages it should have', optional: true },
  ],
  examples: ['holdfast cloud queue jobs 500', 'holdfast cloud queue jobs 0'],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [Name = '', wanted] = given.words;
    if (wanted !== undefined && !/^\d{1,6}$/.test(wanted))
      throw usageError(`"${wanted}" is not a number of messages; give a whole number, 0 or more`);
    const target = await (wanted === undefined ? context.target() : context.targetToChange());
    const found = await target.cloud('Cloud.Queue', {
      Name,
      ...(wanted === undefined ? {} : { Messages: Number(wanted) }),
    });
    return { text: `Queue ${found.URL} holds ${found.Messages} messages`, json: toCamelCaseJson(found) };
  },
};

const metric: Command = {
  name: 'metric',
  summary: 'show what a CloudWatch metric reports each minute, or set it',
  words: [
    { name: 'NAMESPACE', help: 'such as App' },
    { name: 'NAME', help: 'such as Sessions' },
    { name: 'VALUE', help: 'what it reports from now on, or none', optional: true },
    { name: 'KEY=VALUE', help: 'its dimensions', optional: true, several: true },
  ],
  examples: [
    'holdfast cloud metric App Sessions 1200 Site=eu',
    'holdfast cloud metric AWS/ApplicationELB RequestCount 9000 TargetGroup=web',
    'holdfast cloud metric App Sessions none Site=eu',
    'holdfast cloud metric AWS/EC2 CPUUtilization 240 Group=web',
  ],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [Namespace = '', Name = '', ...rest] = given.words;
    const [wanted, ...others] = rest;
    const isValue = wanted !== undefined && !wanted.includes('=');
    if (isValue && wanted !== 'none' && !/^-?\d+(\.\d+)?$/.test(wanted))
      throw usageError(`"${wanted}" is not a metric value; give a number, or none`);
    const target = await (isValue ? context.targetToChange() : context.target());
    const found = await target.cloud('Cloud.Metric', {
      Namespace,
      Name,
      Dimensions: parseKeyValuePairs(isValue ? others : rest),
      ...(isValue ? { Value: wanted === 'none' ? wanted : Number(wanted) } : {}),
    });
    const about = [`${Namespace}/${Name}`, ...Object.values(found.Dimensions)].join(' ');
    const says = found.Value === undefined ? 'is silent' : `reports ${found.Value} each minute`;
    return { text: `Metric ${about} ${says}`, json: toCamelCaseJson(found) };
  },
};

const fault: Command = {
  name: 'fault',
  summary: 'list the faults of the local cloud, add one, or clear all',
  words: [
    { name: 'KIND', help: 'such as throttle, read-lag, no-capacity, events', optional: true },
    {
      name: 'KEY=VALUE',
      help: 'what the kind needs, and limits: times, forMs',
      optional: true,
      several: true,
    },
  ],
  flags: [{ flags: '--clear', help: 'remove every fault' }],
  examples: [
    'holdfast cloud fault no-capacity zone=eu-west-1a times=3',
    'holdfast cloud fault deleted id=ami-0abc',
    'holdfast cloud fault deny operation=SendCommand function=sweep',
    'holdfast cloud fault hang service=EventBridge',
    'holdfast cloud fault rate service=SSM perSecond=5',
    'holdfast cloud fault events how=never',
    'holdfast cloud fault --clear',
  ],
  run: async (context, given) => {
    requireLocalCloud(context);
    const [kind, ...fields] = given.words;
    if (given.flag('clear')) {
      if (kind !== undefined) throw usageError(`--clear removes every fault; leave out "${kind}"`);
      await (await context.targetToChange()).cloud('Cloud.ClearFaults', {});
      return { text: 'Cleared every fault', json: { faults: [] } };
    }
    if (kind === undefined) return listFaults(context);
    const Rule = { kind, ...valuesOf(parseKeyValuePairs(fields)) };
    const { ID } = await (await context.targetToChange()).cloud('Cloud.Fault', { Rule });
    return { text: `Added fault ${ruleText(Rule)}`, json: { id: ID, rule: Rule } };
  },
};

async function listFaults(context: CommandContext) {
  const { Faults } = await (await context.target()).cloud('Cloud.Faults', {});
  const lines = Faults.map(({ id, rule, usesLeft }) => {
    const left = usesLeft === undefined ? '' : ` (${usesLeft} left)`;
    return `${id}: ${ruleText(rule)}${left}`;
  });
  return {
    text: lines.length === 0 ? 'no faults' : lines.join('\n'),
    json: { faults: Faults.map(toCamelCaseJson) },
  };
}

/** Formats a rule so that it can be typed again. */
const ruleText = (rule: Json): string => {
  const { kind, ...fields } = isJsonObject(rule) ? rule : { kind: 'unknown' };
  return [String(kind), ...Object.entries(fields).map(([key, value]) => `${key}=${String(value)}`)].join(' ');
};

/** Converts numeric values to numbers. Fault rules take only strings and numbers. */
const valuesOf = (fields: Readonly<Record<string, string>>): Readonly<Record<string, Json>> =>
  Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [
      key,
      /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value,
    ]),
  );

export const cloudCommands: CommandFamily = {
  name: 'cloud',
  summary: 'local cloud only: simulate outside changes to the account, and inject faults',
  examples: ['holdfast cloud ls', 'holdfast cloud terminate i-0abc'],
  commands: [
    ls,
    ...CLOUD_INSTANCE_COMMANDS,
    tag,
    untag,
    add,
    cloudImportCommand,
    cloudDeployCommand,
    put,
    get,
    alarm,
    queue,
    metric,
    fault,
  ],
};
