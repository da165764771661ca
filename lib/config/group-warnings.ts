import { isJsonObject } from '../core/base/json.js';
import { disruptionBudgetOf } from '../core/spec/amount.js';
import { declaredSize, type GroupSpec, type MaintenanceWindow } from '../core/spec/group-spec.js';
import { instancePluginOf } from '../core/spec/instance-plugin.js';
import { userDataOf } from '../core/spec/user-data.js';
import { pathText } from '../core/text/issue-path.js';
import { quotedValue } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { userDataWarnings } from './boot-warnings.js';
import { bootObstacles, pluginSectionsOf } from './ec2/boot-obstacles.js';
import { requirementWarnings } from './ec2/instance-requirements.js';
import { scalingWarnings } from './keys/scaling.js';
import { spotWarnings } from './keys/spot.js';
import { timeZoneWarning } from './keys/time-zone.js';
import { volumeWarnings } from './keys/volumes.js';
import { flavorScripts, scriptWarnings } from './script-findings.js';

/** Warnings about probable mistakes in a valid group, each as `path: what to change`. */
export const groupWarnings = (
  spec: Omit<GroupSpec, 'configHash'>,
  flavors: FlavorRegistry,
): readonly string[] => [
  ...flavorScripts(spec, flavors).flatMap((script) =>
    scriptWarnings(script).map((message) => `${pathText(script.path)}: ${message}`),
  ),
  ...bootScriptWarnings(spec, flavors),
  ...tagWarnings(spec),
  ...budgetWarnings(spec),
  ...windowWarnings(spec),
  ...scalingWarnings(spec),
  ...spotWarnings(spec),
  ...(instancePluginOf(spec) === undefined
    ? [
        ...requirementWarnings(spec.instance.properties),
        ...protectionWarnings(spec),
        ...volumeWarnings(spec.instance.properties),
      ]
    : []),
  ...bootObstacles(pluginSectionsOf(spec), flavors).map(({ message }) => message),
];

/**
 * Warns of stop protection, which also blocks termination (EC2 User Guide, "Enable stop protection for your EC2 instances"). The
 * key is not refused, because the user sets it on purpose.
 */
const protectionWarnings = ({ instance: { properties } }: Pick<GroupSpec, 'instance'>): readonly string[] =>
  isJsonObject(properties) &&
  isJsonObject(properties.RunInstancesInput) &&
  properties.RunInstancesInput.DisableApiStop
    ? [
        'Instance.Properties.RunInstancesInput.DisableApiStop: EC2 then also refuses to terminate the instances, so repairs and rollouts get stuck; remove it',
      ]
    : [];

const USER_DATA = 'Instance.Properties.RunInstancesInput.UserData';

/** Warns of problems in the boot script, and of a `UserData` that the flavor's boot script replaces. */
const bootScriptWarnings = (
  { id, allocation, flavor, instance }: Omit<GroupSpec, 'configHash'>,
  flavors: FlavorRegistry,
): readonly string[] => {
  const slot = allocation.kind === 'logicalIds' ? allocation.logicalIds[0] : undefined;
  const found = flavors.find(flavor.plugin);
  const init = found?.prepare(flavor.properties, { stack: 'stack', group: id, allocation }, slot).init ?? '';
  const userData = userDataOf(instance.properties);
  const isOnEc2 = instancePluginOf({ instance }) === undefined;
  if (init === '') {
    const all = [
      ...scriptWarnings({ kind: 'user data', text: userData }),
      ...userDataWarnings(userData, isOnEc2),
    ];
    return all.map((message) => `${USER_DATA}: ${message}`);
  }
  const own = isJsonObject(flavor.properties) && flavor.properties.Init !== undefined;
  const path = `Flavor.Properties${own ? '.Init' : ''}`;
  const isEncoded = isJsonObject(instance.properties) && Boolean(instance.properties.UserDataBase64);
  const replaced = isEncoded ? ['Instance.Properties.UserDataBase64'] : userData === '' ? [] : [USER_DATA];
  return [
    ...userDataWarnings(init, isOnEc2).map((message) => `${path}: ${message}`),
    ...replaced.map((key) => `${key}: the flavor's boot script replaces it; remove one of the two`),
  ];
};

const windowWarnings = ({ updating, scaling }: Omit<GroupSpec, 'configHash'>): readonly string[] => [
  ...zoneWarnings(updating.maintenanceWindows, 'Updating.MaintenanceWindows'),
  ...zoneWarnings(scaling?.schedules ?? [], 'Scaling.Schedules'),
];

const zoneWarnings = (windows: readonly MaintenanceWindow[], path: string): readonly string[] =>
  windows.flatMap(({ timeZone }, index) => {
    const message = timeZoneWarning(timeZone);
    return message === undefined ? [] : [`${path}[${index}].TimeZone: ${message}`];
  });

const budgetWarnings = (spec: Omit<GroupSpec, 'configHash'>): readonly string[] => {
  const size = declaredSize(spec.allocation);
  const { maxUnavailable } = disruptionBudgetOf(spec);
  if (size < 2 || maxUnavailable < size) return [];
  return [
    `Updating.MaxUnavailable: lets all ${size} instances be terminated at once, leaving none in service: write less than the size`,
  ];
};

/** Warns of a control character in a tag, which is almost always left over from an export or a terminal. */
const tagWarnings = ({ instance }: Omit<GroupSpec, 'configHash'>): readonly string[] => {
  const tags = isJsonObject(instance.properties) ? instance.properties.Tags : undefined;
  return Object.entries(isJsonObject(tags) ? tags : {}).flatMap(([key, value]) => {
    const control = /[^\P{Cc}\t\n\r]/u.exec(`${key}${String(value)}`)?.[0];
    if (control === undefined) return [];
    const code = control.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    return [
      `Instance.Properties.Tags: ${quotedValue(key)} holds a control character (U+${code}): take it out`,
    ];
  });
};
