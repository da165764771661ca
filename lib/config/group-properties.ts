import type { EC2_INSTANCE_NAMES, Ec2Properties } from './ec2/ec2-instance.js';
import type { GroupKeyValues } from './group-schema.js';

/** A group's `Properties`, with the same keys as in a config document. */
export interface GroupProperties extends Unchanging<Omit<GroupKeyValues, 'Instance' | 'Flavor'>> {
  /** How instances are launched on EC2. */
  readonly Instance: {
    readonly Plugin: (typeof EC2_INSTANCE_NAMES)[number];
    readonly Properties: Unchanging<Ec2Properties>;
  };
  /** The software of the instances, and its health check. */
  readonly Flavor: {
    /** The flavor's name, such as `vanilla`, `swarm/manager`, `zookeeper` or `combo`. */
    readonly Plugin: string;
    /** The flavor's settings; see `docs/reference/flavors.md`. */
    readonly Properties?: unknown;
  };
}

/** The Properties of a group on one of the control plane's `instancePlugins`. */
export interface PluginGroupProperties extends Omit<GroupProperties, 'Instance'> {
  /** The instance plugin that launches the instances. */
  readonly Instance: {
    /** The plugin's name, such as `acme/proxmox`. */
    readonly Plugin: string;
    /** The plugin's settings, which the plugin validates at each commit. */
    readonly Properties?: Readonly<Record<string, unknown>> & { readonly RunInstancesInput?: never };
  };
}

/** Makes a type deeply readonly, so that it accepts `as const` values. */
type Unchanging<T> = T extends readonly (infer Item)[]
  ? readonly Unchanging<Item>[]
  : T extends object
    ? { readonly [Key in keyof T]: Unchanging<T[Key]> }
    : T;
