import type { InstanceDescriptionView } from '../../app/api-types.js';
import { isJsonObject } from '../../core/base/json.js';
import { describeAllInstances } from '../all-instances.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandFamily } from '../command.js';
import {
  readFileArgument,
  readObjectFile,
  requireStringFields,
  sendAndLocateIssuesInFile,
} from '../documents.js';
import { parseKeyValuePairs } from '../options/pairs.js';
import { instanceListText } from '../render/instances.js';

const FILE = {
  name: 'FILE',
  help: "properties of the instance plugin, or InfraKit's instance spec",
} as const;
const TAG = { flags: '--tag <key=value>', help: 'may be repeated', several: true } as const;

const NONE = "no EC2 instances; `holdfast group describe ID` lists an instance plugin's";

const describe: Command = {
  name: 'describe',
  summary: 'list the EC2 instances of this control plane, with their tags',
  flags: [TAG, { flags: '--properties', help: 'include the full description from EC2' }],
  examples: ['holdfast instance describe', 'holdfast instance describe --tag infrakit.group=web'],
  run: async (context, given) => {
    const tags = parseKeyValuePairs(given.texts('tag'));
    const target = await context.target();
    const { Instances } = await describeAllInstances(
      (params) => target.call('Instance.DescribeInstances', params),
      {
        ...(given.texts('tag').length === 0 ? {} : { Tags: tags }),
        ...(given.flag('properties') ? { Properties: true } : {}),
      },
    );
    return {
      text: Instances.length === 0 ? NONE : instanceListText(Instances.map(withLogicalId), context),
      json: { instances: Instances.map(toCamelCaseJson) },
    };
  },
};

const withLogicalId = ({ ID, State, Tags, LogicalID }: InstanceDescriptionView) => ({
  ID,
  State,
  Tags,
  About: LogicalID ?? '',
});

const validate: Command = {
  name: 'validate',
  summary: 'check properties against the schema and with a dry run',
  words: [FILE],
  examples: ['holdfast instance validate instance.json'],
  run: async (context, given) => {
    const written = await readObjectFile(context, given.word(0));
    const target = await context.target();
    const { Warnings } = await sendAndLocateIssuesInFile(written, () =>
      target.call('Instance.Validate', { Properties: written.value.Properties ?? written.value }),
    );
    return {
      text: [`${given.word(0)} is valid`, ...Warnings.map((warning) => `  warning: ${warning}`)].join('\n'),
      json: { valid: true, warnings: Warnings },
    };
  },
};

const provision: Command = {
  name: 'provision',
  summary: 'launch one instance for a group that is not watched',
  words: [FILE],
  flags: [
    TAG,
    { flags: '--init <file>', help: 'a boot script' },
    { flags: '--logical-id <id>', help: "the pet's identity" },
  ],
  examples: ['holdfast instance provision instance.json --tag infrakit.group=spare'],
  run: async (context, given) => {
    const written = await readObjectFile(context, given.word(0));
    const document = written.value;
    const spec = document.Properties === undefined ? undefined : document;
    const init = given.text('init');
    const Init = init === undefined ? spec?.Init : (await readFileArgument(context, init)).text;
    const LogicalID = given.text('logicalId') ?? spec?.LogicalID;
    const target = await context.targetToChange();
    const Tags = {
      ...(isJsonObject(spec?.Tags) ? requireStringFields(spec.Tags, 'Tags') : {}),
      ...parseKeyValuePairs(given.texts('tag')),
    };
    const { ID } = await sendAndLocateIssuesInFile(written, () =>
      target.call('Instance.Provision', {
        Properties: spec?.Properties ?? document,
        Tags,
        ...(typeof Init === 'string' ? { Init } : {}),
        ...(typeof LogicalID === 'string' ? { LogicalID } : {}),
        RequestId: context.world.random.id(),
      }),
    );
    return { text: ID, json: { id: ID } };
  },
};

const destroy: Command = {
  name: 'destroy',
  summary: 'destroy instances of groups that are not watched',
  words: [{ name: 'INSTANCE', help: 'ids', several: true }],
  flags: [{ flags: '--reason <text>', help: 'the reason, which is recorded' }],
  examples: ['holdfast instance destroy i-0abc --reason "left over"'],
  run: async (context, given) => {
    const reason = given.text('reason');
    const target = await context.targetToChange();
    const { Destroyed } = await target.call('Instance.Destroy', {
      IDs: given.words,
      ...(reason === undefined ? {} : { Reason: reason }),
      RequestId: context.world.random.id(),
    });
    return { text: Destroyed.map((id) => `Destroyed ${id}`).join('\n'), json: { destroyed: Destroyed } };
  },
};

export const instanceCommands: CommandFamily = {
  name: 'instance',
  summary: 'list, launch and terminate individual instances',
  examples: ['holdfast instance describe'],
  commands: [describe, validate, provision, destroy],
};
