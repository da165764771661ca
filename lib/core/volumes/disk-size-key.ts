import type { Revision } from '../spec/group-spec.js';
import { instancePluginOf } from '../spec/instance-plugin.js';

/**
 * Returns the config key that sets the size of this volume or, if `volume` is undefined, of the root disk. For an instance plugin
 * it returns the whole section, because each plugin has its own key.
 */
export const configKeyForDiskSize = (spec: Revision['spec'], volume: string | undefined): string => {
  if (volume !== undefined) return `Instance.Properties.Volumes.${volume}.Ebs.VolumeSize`;
  return instancePluginOf(spec) === undefined
    ? 'Instance.Properties.RunInstancesInput.BlockDeviceMappings[].Ebs.VolumeSize'
    : 'Instance.Properties';
};
