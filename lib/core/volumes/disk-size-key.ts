import type { Revision } from '../spec/group-spec.js';
import { instancePluginOf } from '../spec/instance-plugin.js';

/** Returns the key that makes this volume larger, or without one the root disk. Each instance plugin has its own key. */
export const configKeyForDiskSize = (spec: Revision['spec'], volume: string | undefined): string => {
  if (volume !== undefined) return `Instance.Properties.Volumes.${volume}.Ebs.VolumeSize`;
  return instancePluginOf(spec) === undefined
    ? 'Instance.Properties.RunInstancesInput.BlockDeviceMappings[].Ebs.VolumeSize'
    : 'Instance.Properties';
};
