import type { GroupSpec } from '../../core/spec/group-spec.js';
import { instancePluginOf } from '../../core/spec/instance-plugin.js';
import type { LaunchValueResolver } from '../../ports/instance-provider.js';
import type { Runtime } from '../runtime.js';
import { pluginInstanceProvider } from './plugin-instances.js';
import { createInstancePluginSession, type PluginSessionOptions } from './plugin-session.js';
import { pluginShell } from './plugin-shell.js';

/**
 * Returns a runtime whose instance calls and node commands go to the group's instance plugin. For a group on EC2, it returns
 * `runtime` unchanged.
 */
export const runtimeForGroup = (runtime: Runtime, spec: Pick<GroupSpec, 'id' | 'instance'>): Runtime => {
  const plugin = instancePluginOf(spec);
  return plugin === undefined ? runtime : runtimeForPlugin(runtime, plugin, { group: spec.id });
};

export const runtimeForPlugin = (
  runtime: Runtime,
  plugin: string,
  options: PluginSessionOptions,
): Runtime => {
  const session = createInstancePluginSession(runtime, plugin, options);
  return {
    ...runtime,
    instances: pluginInstanceProvider(runtime, session),
    shell: pluginShell(runtime, session),
    pins: NO_PINS,
  };
};

/**
 * A resolver that looks up no images, subnets or types, for a group with an instance plugin, whose properties Holdfast cannot
 * interpret.
 */
const NO_PINS: LaunchValueResolver = {
  resolve: async () => ({ images: {}, subnets: [] }),
  missing: async () => [],
  rootDevices: async () => ({}),
  mappedDevices: async () => ({}),
  unoffered: async () => ({ types: [], zones: [] }),
  windowsImage: async () => undefined,
  spotSource: async () => undefined,
  subnets: async () => [],
  interfaces: async () => [],
  interfacesWithAddresses: async () => [],
};
