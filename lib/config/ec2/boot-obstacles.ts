import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { installsSsmAgent } from '../../core/spec/user-data.js';
import type { FlavorRegistry } from '../../ports/flavor.js';
import { builtInInstancePlugin } from './ec2-instance.js';

/** A reason why instances that converge on the local cloud would not work on AWS. */
export interface BootObstacle {
  readonly kind: 'role' | 'image';
  /** The message, in the form `path: what to change`. */
  readonly message: string;
}

interface StockImage {
  readonly name: string;
  /** The strings by which the image is recognized: parts of its public SSM parameter names, or the start of its AMI names. */
  readonly marks: readonly string[];
  readonly hasAgent: boolean;
  readonly packages: 'rpm' | 'deb';
  readonly isDebian13?: true;
}

/**
 * The public images that Holdfast recognizes; the first match applies. docs/reference/flavors.md#image-requirements lists the
 * software of each.
 */
const STOCK_IMAGES: readonly StockImage[] = [
  { name: 'Amazon Linux Minimal', marks: ['/al2023-ami-minimal-'], hasAgent: false, packages: 'rpm' },
  {
    name: 'Amazon Linux',
    marks: ['/al2023-ami-', '/amzn2-ami-', '/ecs/optimized-ami/amazon-linux'],
    hasAgent: true,
    packages: 'rpm',
  },
  { name: 'Ubuntu', marks: ['/canonical/ubuntu/server', '/ubuntu/images/'], hasAgent: true, packages: 'deb' },
  {
    name: 'Debian',
    marks: ['/debian/release/13', '/debian/release/trixie', '/debian-13'],
    hasAgent: false,
    packages: 'deb',
    isDebian13: true,
  },
  { name: 'Debian', marks: ['/debian/release/', '/debian-1'], hasAgent: false, packages: 'deb' },
];

const PUBLIC_ALIAS = 'resolve:ssm:/aws/service/';
const USE_UBUNTU = `use Ubuntu 24.04 (${PUBLIC_ALIAS}canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id)`;
const OR_ARCHIVE = `${USE_UBUNTU}, or set Archive in the flavor's properties`;
const INSTALL = 'set Instance.Properties.InstallSsmAgent to true, or use Debian13Image in the CDK';
const BUILD = 'build an image that has it, as examples/debian-image.sh does';

/** The software that a stock image cannot install. A boot script that mentions `word` is assumed to install it. */
const UNPACKAGED: Readonly<
  Record<string, { readonly word: string; readonly rpm: string; readonly deb?: string }>
> = {
  etcd: { word: 'etcd', rpm: OR_ARCHIVE },
  zookeeper: { word: 'zookeeper', rpm: OR_ARCHIVE },
  mysql: { word: 'galera', rpm: USE_UBUNTU },
  'kubernetes/manager': { word: 'kube', rpm: BUILD, deb: BUILD },
  'kubernetes/worker': { word: 'kube', rpm: BUILD, deb: BUILD },
};

const INSTALLERS = { rpm: /\b(?:dnf|yum) /, deb: /\bapt(?:-get)? / };

interface Part {
  readonly name: string;
  readonly properties: JsonObject;
  readonly isCluster: boolean;
}

const objectOf = (value: Json | undefined): JsonObject => (isJsonObject(value) ? value : {});

const partsOf = (flavor: Json | undefined, flavors: FlavorRegistry): readonly Part[] => {
  const { Plugin, Properties } = objectOf(flavor);
  const found = flavors.find(String(Plugin));
  if (found === undefined) return [];
  if (found.name !== 'combo')
    return [{ name: found.name, properties: objectOf(Properties), isCluster: found.cluster !== undefined }];
  const list = objectOf(Properties).Flavors ?? Properties;
  return Array.isArray(list) ? list.flatMap((it: Json) => partsOf(it, flavors)) : [];
};

/**
 * Finds what keeps a group's instances from working on AWS. Validation, the plan, `doctor` and synth all warn of these. The properties
 * need not be valid.
 * @param imageName the name of the public AMI that the group launches, if the caller has looked it up.
 */
export function bootObstacles(
  { Instance, Flavor }: JsonObject,
  flavors: FlavorRegistry,
  imageName?: string,
): readonly BootObstacle[] {
  const { Plugin, Properties } = objectOf(Instance);
  const { RunInstancesInput: input = {}, ImageIds } = objectOf(Properties);
  if (builtInInstancePlugin(String(Plugin)) === undefined || !isJsonObject(input)) return [];
  const parts = partsOf(Flavor, flavors);
  const cluster = parts.find(({ isCluster }) => isCluster);
  const aliases = [input.ImageId, ...Object.values(objectOf(ImageIds))]
    .map(String)
    .filter((it) => it.startsWith(PUBLIC_ALIAS));
  const images = [...aliases, `/${imageName ?? ''}`].flatMap(
    (text) => STOCK_IMAGES.find(({ marks }) => marks.some((mark) => text.includes(mark))) ?? [],
  );
  const key = `Instance.Properties.${ImageIds ? 'ImageIds' : 'RunInstancesInput.ImageId'}`;
  return [
    ...(cluster && !input.IamInstanceProfile && !input.LaunchTemplate ? [roleObstacle(cluster)] : []),
    ...[...new Set(images)]
      .flatMap((image) => lacks(image, parts, input, installsSsmAgent(objectOf(Properties))))
      .map((what): BootObstacle => ({ kind: 'image', message: `${key}: ${what}` })),
  ];
}

const roleObstacle = ({ name }: Part): BootObstacle => ({
  kind: 'role',
  message: `Instance.Properties.RunInstancesInput.IamInstanceProfile: on AWS, nodes with the default role cannot read their cluster's parameters; name the profile of a NodeRole with the role "${name.split('/')[1] ?? 'member'}" (docs/reference/iam.md#cluster-nodes)`,
});

function lacks(
  image: StockImage,
  parts: readonly Part[],
  { UserData }: JsonObject,
  installsAgent: boolean,
): readonly string[] {
  const scriptOf = (some: readonly Part[]) =>
    [UserData, ...some.map((it) => it.properties.Init)].flat().join('\n');
  // The script that runs before the SSM agent is needed. It excludes the `Init` of the flavor `cluster`, which a replacement runs
  // only after a command through the agent has admitted it.
  const first = scriptOf(parts.filter(({ name }) => name !== 'cluster'));
  const all = scriptOf(parts);
  const usesAgent = parts.some(
    ({ name, isCluster, properties: { HealthCheck, StopCommand } }) =>
      isCluster || name === 'containerd' || (name === 'vanilla' && (HealthCheck || StopCommand)),
  );
  const [foreign] = INSTALLERS[image.packages === 'rpm' ? 'deb' : 'rpm'].exec(all) ?? [];
  const canInstall = image.packages === 'deb';
  const hasAgent = image.hasAgent || (installsAgent && canInstall) || first.includes('ssm-agent');
  return [
    ...(usesAgent && !hasAgent
      ? [
          `${image.name} has no SSM agent, which health checks and drains need; ${canInstall ? INSTALL : BUILD}`,
        ]
      : []),
    ...(!image.isDebian13 && parts.some(({ name }) => name === 'postgres')
      ? [
          `the flavor "postgres" does not run on this ${image.name} image; use Debian 13 (${PUBLIC_ALIAS}debian/release/13/latest/amd64)`,
        ]
      : []),
    ...parts.flatMap(({ name, properties }) => {
      const { word = '', [image.packages]: fix } = UNPACKAGED[name] ?? {};
      return fix && !properties.Archive && !first.includes(word)
        ? `${image.name} has no package for "${name}"; ${fix}`
        : [];
    }),
    ...(foreign !== undefined && !INSTALLERS[image.packages].test(all)
      ? [
          `${image.name} has no ${foreign.trim()}, which the boot script calls; change the image or the script`,
        ]
      : []),
  ];
}

/** Returns a parsed group's `Instance` and `Flavor` sections, in the form that `bootObstacles` takes. */
export const pluginSectionsOf = ({
  instance,
  flavor,
}: Pick<GroupSpec, 'instance' | 'flavor'>): JsonObject => ({
  Instance: { Plugin: instance.plugin, Properties: instance.properties },
  Flavor: { Plugin: flavor.plugin, Properties: flavor.properties },
});
