import { isJsonObject, type Json } from '../../core/base/json.js';
import { toCamelCaseJson } from '../camel.js';
import type { CommandContext, CommandResult } from '../command.js';
import { renderTable } from '../render/table.js';
import type { CloudResource } from '../target/cloud-api.js';

/** Maps the singular that `cloud add` takes to the kind of resource. */
export const RESOURCE_KIND_BY_SINGULAR: Readonly<Record<string, string>> = {
  image: 'images',
  subnet: 'subnets',
  zone: 'zones',
  'key-pair': 'key-pairs',
  'security-group': 'security-groups',
  'network-interface': 'network-interfaces',
  'launch-template': 'launch-templates',
  'target-group': 'target-groups',
  alarm: 'alarms',
  'auto-scaling-group': 'auto-scaling-groups',
  snapshot: 'snapshots',
  parameter: 'parameters',
};

export const CLOUD_RESOURCE_KINDS: readonly string[] = [
  ...Object.values(RESOURCE_KIND_BY_SINGULAR),
  'instance-types',
];

/** Lists the account's resources of one kind, with a column for each field. */
export async function listLocalCloudResources(context: CommandContext, kind: string): Promise<CommandResult> {
  const { Things } = await (await context.target()).cloud('Cloud.Things', { Kind: kind });
  const json = { things: Things.map(toCamelCaseJson) };
  if (Things.length === 0) return { text: `no ${kind}`, json };
  const fields = [...new Set(Things.flatMap(({ About }) => Object.keys(About)))];
  const columns = ['id', ...fields].map((name) => ({ header: HEADERS[name] ?? name.toUpperCase() }));
  const rows = Things.map(({ ID, About }) => ({
    cells: [ID, ...fields.map((field) => cellOf(About[field]))],
  }));
  return { text: renderTable(columns, rows, context), json };
}

const HEADERS: Readonly<Record<string, string>> = { vcpus: 'VCPUS', memoryMib: 'MEMORY (MIB)' };

const cellOf = (value: Json | undefined): string => (value === undefined ? '' : String(value));

/** Formats a resource, such as `subnet-9 (zone eu-west-1a, cidr 10.0.9.0/24)`. */
export const cloudResourceText = ({ ID, About }: CloudResource): string => {
  const known = Object.entries(About).filter(
    ([, value]) => value !== '' && value !== ID && !isJsonObject(value),
  );
  const said = known.map(([name, value]) => `${name} ${String(value)}`).join(', ');
  return said === '' ? ID : `${ID} (${said})`;
};
