/** The name prefixes of Holdfast and InfraKit, which no plugin may use. */
const RESERVED = [
  'aws',
  'combo',
  'containerd',
  'etcd',
  'flavor-[^/]*',
  'holdfast',
  'infrakit',
  'kubernetes',
  'mysql',
  'swarm',
  'vanilla',
  'zookeeper',
];

/** A flavor plugin's name has the form `owner/flavor`, such as `acme/redis`. */
export const FLAVOR_PLUGIN_NAME_PATTERN = new RegExp(
  `^(?!(?:${RESERVED.join('|')})/)[a-z0-9][a-z0-9-]{0,39}/[a-z0-9][a-z0-9-]{0,39}$`,
);

export const isFlavorPluginName = (name: string): boolean => FLAVOR_PLUGIN_NAME_PATTERN.test(name);
