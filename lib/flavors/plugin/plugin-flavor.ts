import type { Json } from '../../core/base/json.js';
import type { HealthReport } from '../../core/member/instance.js';
import { GROUP_TAG, LOGICAL_ID_TAG, STACK_TAG } from '../../core/member/tags.js';
import { preparedOutputFor } from '../../core/spec/prepared.js';
import type { Flavor, FlavorContext, FlavorMember, ProbeAnswer } from '../../ports/flavor.js';
import type { PluginInstance } from '../../ports/flavor-plugins.js';
import { judgeStatusChecks } from '../vanilla/judge.js';

/**
 * A third-party flavor. Its boot script and tags were fetched at the commit; its function decides whether an instance is healthy and when its
 * clean-up is over. EC2's status checks are read as well, so that a broken machine is replaced while the function is down.
 * Its members are independent of each other.
 */
export const pluginFlavor = (name: string): Flavor => ({
  name,
  documents: [],

  // The plugin itself validates the properties, when the control plane commits them.
  validate: () => [],

  plugins: (properties) => [{ plugin: name, properties, path: '' }],

  prepare: (properties, { prepared }, slot) =>
    preparedOutputFor(prepared, { flavor: { plugin: name, properties }, slot }) ?? { init: '', tags: {} },

  probe: (properties, context, members) => ({
    kind: 'several',
    probes: [
      { kind: 'status-checks' },
      {
        kind: 'plugin',
        flavor: { plugin: name, properties },
        instances: members.map((member) => described(name, properties, context, member)),
      },
    ],
  }),

  judge(_properties, _context, members, answer) {
    const [checks, said] = answer.kind === 'several' ? answer.answers : [];
    return new Map(members.map(({ id }) => [id, impaired(checks, id) ?? wordOf(name, said, id)]));
  },

  members: () => undefined,

  drain: () => undefined,

  drainSteps: (properties, context, member) => [
    {
      on: 'plugin',
      flavor: { plugin: name, properties },
      instance: described(name, properties, context, member),
    },
  ],

  quorum: () => undefined,

  keepsVolumes: () => true,

  canBeWarm: () => true,
});

/** Describes a member to a plugin, with the control plane's tags and the plugin's own. */
const described = (
  plugin: string,
  properties: Json,
  { stack, group, allocation, prepared }: FlavorContext,
  { id, logicalId, privateIp }: FlavorMember,
): PluginInstance => {
  const slot = allocation.kind === 'logicalIds' ? logicalId : undefined;
  return {
    ID: id,
    ...(logicalId === undefined ? {} : { LogicalID: logicalId }),
    Tags: {
      ...preparedOutputFor(prepared, { flavor: { plugin, properties }, slot })?.tags,
      [STACK_TAG]: stack,
      [GROUP_TAG]: group,
      ...(logicalId === undefined ? {} : { [LOGICAL_ID_TAG]: logicalId }),
    },
    Properties: privateIp === undefined ? {} : { PrivateIpAddress: privateIp },
  };
};

const impaired = (answer: ProbeAnswer | undefined, id: FlavorMember['id']): HealthReport | undefined => {
  const report = answer?.kind === 'status-checks' ? judgeStatusChecks(answer.checks.get(id)) : undefined;
  return report?.health === 'unhealthy' ? report : undefined;
};

const wordOf = (name: string, answer: ProbeAnswer | undefined, id: FlavorMember['id']): HealthReport => {
  const [report, silence] =
    answer?.kind === 'plugin' ? [answer.reports.get(id), answer.silence] : [undefined, undefined];
  return (
    report ?? { health: 'unknown', reason: silence ?? `${name} did not report its health`, unanswered: true }
  );
};
