import { instanceId } from '../../../core/base/ids.js';
import type { InputIssue } from '../../../core/base/issue.js';
import type { PluginCapabilities } from '../../../core/spec/capabilities.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import type { Flavor, HealthProbe } from '../../../ports/flavor.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { clusterLocationOfRevision } from '../../health/ended-cluster.js';
import type { Runtime } from '../../runtime.js';

/**
 * Returns an error if the flavor needs a capability that the group's instance plugin lacks, or a longer boot script than the plugin
 * accepts.
 */
export const pluginCapabilityIssues = (runtime: Runtime, revision: Revision): readonly InputIssue[] => {
  const { spec, pins } = revision;
  const flavor = runtime.flavors.find(spec.flavor.plugin);
  if (pins.capabilities === undefined || flavor === undefined) return [];
  const { plugin } = spec.instance;
  const need = unmetNeed(runtime, flavor, revision, pins.capabilities);
  const slots = spec.allocation.kind === 'size' ? [undefined] : spec.allocation.logicalIds;
  const context = buildFlavorContext(runtime, revision);
  const bytes = Math.max(
    ...slots.map((slot) => Buffer.byteLength(flavor.prepare(spec.flavor.properties, context, slot).init)),
  );
  const { initBytes } = pins.capabilities;
  const tooLong = `has a boot script of ${bytes} bytes, and ${plugin} takes at most ${initBytes}; fetch the rest at boot`;
  if (need !== undefined)
    return [
      { path: 'Properties.Flavor', message: `${need.purpose} needs ${need.lacking}, which ${plugin} lacks` },
    ];
  return bytes > initBytes ? [{ path: 'Properties.Flavor', message: tooLong }] : [];
};

const unmetNeed = (
  runtime: Runtime,
  flavor: Flavor,
  revision: Revision,
  { token, ends, run, address, node }: PluginCapabilities,
): { readonly purpose: string; readonly lacking: string } | undefined => {
  const need = (purpose: string, wanted: Readonly<Record<string, boolean>>) => {
    const names = Object.keys(wanted).filter((name) => !wanted[name]);
    const lacking = `the ${names.length === 1 ? 'capability' : 'capabilities'} ${names.join(', ')}`;
    return names.length === 0 ? undefined : { purpose, lacking };
  };
  const checks = { 'Run (all)': run === 'all' };
  if (revision.quorum !== undefined || clusterLocationOfRevision(runtime, revision) !== undefined)
    return need('a cluster', { Token: token, Ends: ends, ...checks, Address: address, Node: node });
  const { properties } = revision.spec.flavor;
  const context = buildFlavorContext(runtime, revision);
  if (runsOnNodes(flavor.probe(properties, context, []))) return need('its health check', checks);
  const member = { id: instanceId('i-0') };
  const steps = flavor.drainSteps?.(properties, context, member, { ending: false, returning: false }) ?? [
    flavor.drain(properties, context, member, false),
  ];
  const drains = steps.some((step) => step !== undefined && step.on !== 'plugin');
  return drains ? need('its stop command', { Run: run !== 'none' }) : undefined;
};

const runsOnNodes = (probe: HealthProbe): boolean =>
  probe.kind === 'several'
    ? probe.probes.some(runsOnNodes)
    : probe.kind === 'each' || probe.kind === 'speakers';
