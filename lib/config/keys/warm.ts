import * as z from 'zod';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { WARM_TAG } from '../../core/member/tags.js';
import type { GroupSpec, WarmPoolSpec } from '../../core/spec/group-spec.js';
import { type DocumentMistake, quotedValue } from '../../core/text/schema-issues.js';
import { KEY_DEFAULTS } from '../default-values.js';
import { MAX_USER_TAGS } from '../ec2/ec2-instance.js';
import { declaredBootScript } from '../own-script.js';
import { durationSeconds, nonZeroDurationSchema } from '../values.js';
import type { KeyRules, ValidatedFlavorConfig } from './key-rules.js';
import { prependSsmInstallerIfRequested } from './ssm-agent.js';

const MAX_WARM = 100;

const READY = 'must be "stopped", or a duration such as "10m"';

export const warmPoolSchema = z
  .strictObject({
    Size: z
      .int()
      .min(0)
      .max(MAX_WARM)
      .meta({
        description: "Number of warm instances, in addition to the group's size",
        default: KEY_DEFAULTS.Warm.Size,
        examples: [2],
      })
      .optional(),
    Ready: z
      .union([z.literal('stopped'), nonZeroDurationSchema], { error: READY })
      .meta({
        description:
          'When a warm instance is ready: stopped means that its boot script succeeded and it shut down; a duration stops it at that age',
        shape: 'duration or `stopped`',
        default: KEY_DEFAULTS.Warm.Ready,
        examples: ['stopped', '10m'],
      })
      .optional(),
  })
  .meta({
    description: 'A warm pool: booted and stopped instances that are started instead of launching new ones',
    absent: 'no warm pool',
    examples: [{ Size: 2 }],
  });

export type WarmPoolProperties = z.infer<typeof warmPoolSchema>;

export const toWarmPool = ({
  Size = KEY_DEFAULTS.Warm.Size,
  Ready = KEY_DEFAULTS.Warm.Ready,
}: WarmPoolProperties): WarmPoolSpec => ({
  size: Size,
  ...(Ready === 'stopped' ? {} : { readyAfterSeconds: durationSeconds(Ready) }),
});

const propertiesOf = (instance: Json | undefined): JsonObject =>
  isJsonObject(instance) && isJsonObject(instance.Properties) ? instance.Properties : {};

/** Rules between `Warm` and the rest of a group. `allocation` is `undefined` if it is invalid. */
const warmMistakes = (
  { Instance, Ephemeral, Spot }: JsonObject,
  allocation: GroupSpec['allocation'] | undefined,
): readonly DocumentMistake[] => {
  const mistakes: DocumentMistake[] = [];
  const wrong = (message: string, ...path: readonly string[]) => mistakes.push({ path, message });
  if (allocation?.kind === 'logicalIds')
    wrong('needs Size: an instance with an identity cannot wait for it', 'Warm');
  if (Ephemeral === true) wrong('cannot be set together with Ephemeral: what shuts itself down ends', 'Warm');
  if (Spot !== undefined) wrong('cannot be set together with Spot: EC2 does not stop such instances', 'Warm');
  const properties = propertiesOf(Instance);
  const input = isJsonObject(properties.RunInstancesInput) ? properties.RunInstancesInput : {};
  const inside = ['Instance', 'Properties', 'RunInstancesInput'];
  if (input.InstanceMarketOptions !== undefined)
    wrong(
      'cannot be set together with Warm: EC2 does not stop such instances',
      ...inside,
      'InstanceMarketOptions',
    );
  if (input.InstanceInitiatedShutdownBehavior === 'terminate')
    wrong('must be "stop" with Warm, or left out', ...inside, 'InstanceInitiatedShutdownBehavior');
  const tags = isJsonObject(properties.Tags) ? Object.keys(properties.Tags) : [];
  if (tags.length > MAX_USER_TAGS - 1)
    wrong(
      `must have at most ${MAX_USER_TAGS - 1} tags with Warm, not ${tags.length}`,
      'Instance',
      'Properties',
      'Tags',
    );
  return mistakes;
};

/**
 * Reports a user's tag that has the key of the warm pool's tag. The key is reserved, because an instance that has it is kept out of
 * service.
 */
const warmTagMistakes = ({ Instance, Flavor }: JsonObject): readonly DocumentMistake[] =>
  Object.entries({ Instance, Flavor }).flatMap(([key, plugin]) => {
    const { Tags } = propertiesOf(plugin);
    if (!isJsonObject(Tags) || Tags[WARM_TAG] === undefined) return [];
    const path = [key, 'Properties', 'Tags', WARM_TAG];
    return [{ path, message: `tag ${quotedValue(WARM_TAG)} is written by Holdfast; remove it` }];
  });

/**
 * Checks `Warm` against the flavor: the flavor must support a warm pool, and its boot script must allow a shutdown command to be
 * run after it.
 */
const warmFlavorMistakes = (
  { Warm, Instance }: JsonObject,
  { flavor, properties, allocation, flavors, sizeIssue }: ValidatedFlavorConfig,
): readonly DocumentMistake[] => {
  const { data } = warmPoolSchema.safeParse(Warm);
  if (data === undefined) return [];
  const { Ready = KEY_DEFAULTS.Warm.Ready } = data;
  if (!flavor.canBeWarm?.(properties)) {
    const message = `cannot be used with the flavor ${quotedValue(flavor.name)}: its instances join their cluster when they first boot`;
    return [{ path: ['Warm'], message }];
  }
  if (Ready !== 'stopped' || allocation.kind !== 'size') return [];
  const script = declaredBootScript(flavor, properties, allocation, undefined, propertiesOf(Instance));
  const path = ['Warm', 'Ready'];
  if (propertiesOf(Instance).UserDataBase64 !== undefined)
    return [
      {
        path,
        message:
          'must be a duration such as "10m" with UserDataBase64, which is passed on unchanged and so cannot turn the instance off',
      },
    ];
  if (script === undefined)
    return [
      {
        path,
        message:
          'must be a duration such as "10m" while the launch template brings the boot script, which so cannot turn the instance off',
      },
    ];
  if (script !== '' && !script.startsWith('#!'))
    return [
      {
        path,
        message:
          'must be a duration such as "10m" with this boot script: only after one that begins with "#!" the instance is turned off',
      },
    ];
  const tooLong = sizeIssue(
    flavors.untilReady(prependSsmInstallerIfRequested(flavors, propertiesOf(Instance), script)),
  );
  return tooLong === undefined ? [] : [{ path, message: `${tooLong}, with what turns the instance off` }];
};

export const warmPoolRules: KeyRules = {
  mistakes: (properties, { allocation }) =>
    properties.Warm === undefined ? [] : warmMistakes(properties, allocation),
  newMistakes: warmTagMistakes,
  flavorMistakes: warmFlavorMistakes,
};
