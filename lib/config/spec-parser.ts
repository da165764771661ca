import type { InputIssue } from '../core/base/issue.js';
import { isJsonObject, type Json } from '../core/base/json.js';
import { instancePluginOf } from '../core/spec/instance-plugin.js';
import { installsSsmAgent } from '../core/spec/user-data.js';
import { pathText } from '../core/text/issue-path.js';
import { type DocumentMistake, schemaMistakes } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import type { SpecParser } from '../ports/spec-parser.js';
import { ec2CapacityPools, ec2PropertyMistakes } from './ec2/ec2-instance.js';
import { normalizeEc2Properties } from './ec2/ec2-meant.js';
import { groupKeySchemas } from './group-schema.js';
import { allocationMistakes, toAllocation } from './keys/allocation.js';
import { normalizeAllocation } from './normalize-group.js';
import { parseGroup } from './parse-group.js';
import { flavorPluginOutputIssues } from './prepared-rules.js';
import { firstJsonMistake } from './read/check-json.js';
import { addressOutsideSubnetIssues, missingSubnetIssues, revisionFromStoredSpec } from './revision-of.js';

const ALLOCATION_SCHEMA = { properties: { Size: {}, LogicalIDs: {} } };

export const specParser = (flavors: FlavorRegistry): SpecParser => ({
  group: (id, properties, stored) => {
    const parsed = parseGroup(id, properties, flavors, stored);
    if (parsed.ok) {
      const { spec, warnings } = parsed;
      return { ok: true, value: { spec, properties: parsed.properties, warnings } };
    }
    return { ok: false, issues: parsed.issues.map((issue) => ({ ...issue, path: below(id, issue.path) })) };
  },
  revision: (stored, specHash, number) => revisionFromStoredSpec(stored, { number, specHash }, flavors),
  addresses: (revision) => {
    const { allocation } = revision.spec;
    if (allocation.kind === 'size' || instancePluginOf(revision.spec) !== undefined) return [];
    const issues = [
      ...missingSubnetIssues(allocation.logicalIds, revision),
      ...addressOutsideSubnetIssues(allocation.logicalIds, revision.pins.subnets),
    ];
    return issues.map((issue) => ({ ...issue, path: `Properties.${issue.path}` }));
  },
  prepared: (revision, stored) => flavorPluginOutputIssues(revision, flavors, stored),
  allocation: (given) => {
    const improper = firstJsonMistake(given);
    const meant = improper ? null : normalizeAllocation(given as Json);
    const mistakes = improper ? [improper] : allocationMistakes({ Allocation: meant });
    const parsed = groupKeySchemas.Allocation.safeParse(meant);
    if (mistakes.length > 0 || !parsed.success || !parsed.data) {
      const shape =
        parsed.success || improper
          ? []
          : schemaMistakes(parsed.error.issues, meant, () => ALLOCATION_SCHEMA).map(asIssue);
      return { ok: false, issues: [...mistakes.map(asIssue), ...shape] };
    }
    return { ok: true, value: toAllocation(parsed.data) };
  },
  pools: ec2CapacityPools,
  instanceProperties: (properties) => {
    const improper = firstJsonMistake(properties);
    if (improper) return [asIssue(improper)];
    const meant = normalizeEc2Properties(properties as Json);
    const keys = isJsonObject(meant)
      ? Object.keys(meant).filter((key) => PET_RESOURCE_KEYS.includes(key))
      : [];
    const message = 'is for groups with LogicalIDs: a single instance has no place that it could belong to';
    const installer = {
      path: ['InstallSsmAgent'],
      message: 'is for groups: install the agent in the boot script of a single instance',
    };
    return [
      ...ec2PropertyMistakes(meant),
      ...keys.map((key) => ({ path: [key], message })),
      ...(installsSsmAgent(meant) ? [installer] : []),
    ].map(asIssue);
  },
});

/** The keys for resources that outlive a pet's instances. */
const PET_RESOURCE_KEYS: readonly string[] = ['NetworkInterfaceIds', 'Volumes'];

const asIssue = ({ path, message }: DocumentMistake): InputIssue => ({ path: pathText(path), message });

/** Returns the path of an issue in the main document format, so that an error reads the same everywhere. */
const below = (id: string, path: string): string =>
  path === 'ID'
    ? `groups.${id}`
    : `groups.${id}.Properties${path && !path.startsWith('[') ? '.' : ''}${path}`;
