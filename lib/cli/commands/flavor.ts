import type { Json } from '../../core/base/json.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandArguments, CommandContext, CommandFamily } from '../command.js';
import { type ParsedFile, readObjectFile, sendAndLocateIssuesInFile } from '../documents.js';
import { usageError } from '../failure.js';
import { clusterReportText } from '../render/cluster.js';
import { healthCheckParagraphs } from '../render/health.js';
import { flavorRecoverCommand } from './flavor-recover.js';
import { flavorRestoreCommand } from './flavor-restore.js';
import { flavorRetireCommand } from './flavor-retire.js';
import { rotateTokensCommand } from './flavor-rotate-tokens.js';

const FILE = {
  name: 'FILE',
  help: '{"Plugin": …, "Properties": …} in JSON or YAML; - is standard input',
} as const;
const ALLOCATION = [
  { flags: '--size <n>', help: 'for a group of this size (default: 1)' },
  { flags: '--logical-ids <ids>', help: 'for a group of pets: logical IDs, separated by commas' },
] as const;

interface FlavorRequest {
  readonly Plugin: string;
  readonly Properties: Json;
  readonly Allocation: Json;
}

/** Reads a flavor's config from a file, with the allocation (a size or logical IDs) that the command's options give. */
async function readFlavor(
  context: CommandContext,
  given: CommandArguments,
): Promise<{ readonly flavor: FlavorRequest; readonly written: ParsedFile }> {
  const written = await readObjectFile(context, given.word(0));
  const { Plugin, Properties } = written.value;
  if (typeof Plugin !== 'string' || Plugin === '') {
    throw usageError(`${given.word(0)} names no flavor; give it as "Plugin", beside "Properties"`);
  }
  return { flavor: { Plugin, Properties: Properties ?? {}, Allocation: allocationOf(given) }, written };
}

function allocationOf(given: CommandArguments): Json {
  const size = given.text('size');
  const ids = given.text('logicalIds');
  if (size !== undefined && ids !== undefined)
    throw usageError('--size and --logical-ids exclude each other; give one');
  if (ids !== undefined)
    return {
      LogicalIDs: ids
        .split(',')
        .map((id) => id.trim())
        .filter((id) => id !== ''),
    };
  if (size !== undefined && !/^\d{1,6}$/.test(size))
    throw usageError(`"${size}" is not a size; give a whole number`);
  return { Size: Number(size ?? 1) };
}

const validate: Command = {
  name: 'validate',
  summary: "check a flavor's properties",
  words: [FILE],
  flags: ALLOCATION,
  examples: ['holdfast flavor validate flavor.json --size 3'],
  run: async (context, given) => {
    const { flavor, written } = await readFlavor(context, given);
    const target = await context.target();
    const { Experimental } = await sendAndLocateIssuesInFile(written, () =>
      target.call('Flavor.Validate', flavor),
    );
    const valid = `${given.word(0)} is valid: ${flavor.Plugin}`;
    const warning = `experimental: ${Experimental}`;
    return {
      text: Experimental === undefined ? valid : `${valid}\n${context.paint('doubtful', warning)}`,
      json: {
        valid: true,
        plugin: flavor.Plugin,
        ...(Experimental === undefined ? {} : { experimental: Experimental }),
      },
    };
  },
};

const prepare: Command = {
  name: 'prepare',
  summary: 'print the boot script and tags that a flavor gives an instance',
  words: [FILE],
  flags: [
    ...ALLOCATION,
    { flags: '--logical-id <id>', help: 'the pet to prepare' },
    { flags: '--group <id>', help: 'as a member of this group' },
  ],
  examples: ['holdfast flavor prepare flavor.json --logical-ids 10.0.0.11,10.0.0.12'],
  run: async (context, given) => {
    const { flavor, written } = await readFlavor(context, given);
    const logicalId = given.text('logicalId');
    const group = given.text('group');
    const target = await context.target();
    const { Init, Tags } = await sendAndLocateIssuesInFile(written, () =>
      target.call('Flavor.Prepare', {
        ...flavor,
        ...(logicalId === undefined ? {} : { LogicalID: logicalId }),
        ...(group === undefined ? {} : { Group: group }),
      }),
    );
    const tags = Object.entries(Tags).map(([key, value]) => `# tag ${key}=${value}`);
    return {
      isDocument: true,
      text: [...tags, Init.trimEnd()].filter((line) => line !== '').join('\n'),
      json: { init: Init, tags: Tags },
    };
  },
};

const healthy: Command = {
  name: 'healthy',
  summary: 'run a health check on the instances of a group now',
  words: [
    { name: 'ID', help: 'the group' },
    { name: 'INSTANCE', help: 'check only these instances or logical IDs', optional: true, several: true },
  ],
  examples: ['holdfast flavor healthy web', 'holdfast flavor healthy web i-0abc'],
  run: async (context, given) => {
    const [id = '', ...wanted] = given.words;
    const target = await context.target();
    const { Instances, Cluster } = await target.call('Flavor.Healthy', {
      ID: id,
      ...(wanted.length === 0 ? {} : { Instances: wanted }),
    });
    return {
      text: [
        ...healthCheckParagraphs(Instances, context),
        ...(Cluster === undefined ? [] : [clusterReportText(Cluster, context)]),
      ].join('\n\n'),
      json: {
        id,
        instances: Instances.map(toCamelCaseJson),
        ...(Cluster === undefined ? {} : { cluster: toCamelCaseJson(Cluster) }),
      },
    };
  },
};

export const flavorCommands: CommandFamily = {
  name: 'flavor',
  summary: 'run health checks, recover or restore clusters, and validate flavors',
  examples: ['holdfast flavor healthy web'],
  commands: [
    validate,
    prepare,
    healthy,
    flavorRecoverCommand,
    flavorRestoreCommand,
    flavorRetireCommand,
    rotateTokensCommand,
  ],
};
