import type { GroupSpec } from '../../core/spec/group-spec.js';
import { instancePluginOf } from '../../core/spec/instance-plugin.js';
import type { LaunchValueResolver } from '../../ports/instance-provider.js';
import type { Runtime } from '../runtime.js';
import { pluginInstanceProvider } from './plugin-instances.js';
import { createInstancePluginSession, type PluginSessionOptions } from './plugin-session.js';
import { pluginShell } from './plugin-shell.js';

/** The runtime for one pass or request about a group: its instances and commands go to the group's plugin. For EC2, `runtime` itself. */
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

/** The resolver for a plugin's group, which resolves nothing: a plugin's properties are opaque. */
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
};
