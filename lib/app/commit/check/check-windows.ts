import { isTransientError, RefusedError } from '../../../core/base/errors.js';
import type { InputIssue } from '../../../core/base/issue.js';
import { isJsonObject, type Json } from '../../../core/base/json.js';
import type { PluginSpec, Revision } from '../../../core/spec/group-spec.js';
import type { Runtime } from '../../runtime.js';
import type { CommitOrigin } from '../origin.js';

const WHY_LINUX_ONLY = {
  HealthCheck: 'it runs as a bash script on the node, so no instance would ever be healthy',
  StopCommand: 'it runs as a bash script on the node, so every drain would fail',
  Volumes: 'they are formatted and mounted by a bash boot script',
} as const;

type LinuxKey = keyof typeof WHY_LINUX_ONLY;

/**
 * Refuses settings that need Linux in a group whose image is Windows. Only the commit that introduces the problem is refused, and
 * never one that reuses an earlier revision's images, such as a rollback. An image that cannot be read now is accepted.
 */
export const windowsImageIssues = async (
  runtime: Pick<Runtime, 'pins' | 'flavors'>,
  before: Revision | undefined,
  revision: Revision,
  origin: CommitOrigin,
): Promise<readonly InputIssue[]> => {
  const keys = linuxKeys(runtime, revision);
  const sharedKeys =
    before === undefined ? [] : linuxKeys(runtime, before).filter((key) => keys.includes(key));
  const isUnchanged =
    sharedKeys.length === keys.length && before !== undefined && imageOf(before) === imageOf(revision);
  if (keys.length === 0 || isUnchanged || origin.pins !== undefined) return [];
  const windowsImage = ({ spec, pins }: Revision) =>
    runtime.pins.windowsImage(spec.instance.properties, pins).catch((error: unknown) => {
      if (isTransientError(error) || error instanceof RefusedError) return undefined;
      throw error;
    });
  const image = await windowsImage(revision);
  if (image === undefined) return [];
  const known = before !== undefined && (await windowsImage(before)) !== undefined ? sharedKeys : [];
  return keys
    .filter((key) => !known.includes(key))
    .map((key) => ({
      path: key === 'Volumes' ? 'Properties.Instance.Properties.Volumes' : 'Properties.Flavor',
      message: `${key} needs Linux, and ${image} is a Windows image: ${WHY_LINUX_ONLY[key]}. Leave ${key} out, or name a Linux image`,
    }));
};

const linuxKeys = (
  { flavors }: Pick<Runtime, 'flavors'>,
  { spec, volumes }: Revision,
): readonly LinuxKey[] => {
  const inFlavor = ({ plugin, properties }: PluginSpec): readonly LinuxKey[] => {
    const name = flavors.find(plugin)?.name;
    if (name === 'vanilla')
      return (['HealthCheck', 'StopCommand'] as const).filter((key) => field(properties, key) !== null);
    const parts = field(properties, 'Flavors') ?? properties;
    return name === 'combo' && Array.isArray(parts)
      ? parts.flatMap((it: Json) =>
          inFlavor({ plugin: String(field(it, 'Plugin')), properties: field(it, 'Properties') }),
        )
      : [];
  };
  return [...new Set(inFlavor(spec.flavor)), ...(volumes === undefined ? [] : (['Volumes'] as const))];
};

/** The image as the document names it. */
const imageOf = ({ spec }: Revision): string => {
  const input = field(spec.instance.properties, 'RunInstancesInput');
  return JSON.stringify([
    field(input, 'ImageId'),
    field(input, 'LaunchTemplate'),
    field(spec.instance.properties, 'ImageIds'),
  ]);
};

const field = (value: Json, key: string): Json => (isJsonObject(value) ? (value[key] ?? null) : null);
