import type { ControlPlaneClient } from '../cli/target/target.js';
import { faultSwitchOf, faultText } from './fault-text.js';
import type { FaultsView } from './protocol.js';

/** Reads the local cloud's active faults, and the zones and instances for new ones. */
export const readFaults = async (target: ControlPlaneClient): Promise<FaultsView> => {
  const [{ Faults }, { Zones }, { Instances }, { Fastest }] = await Promise.all([
    target.cloud('Cloud.Faults', {}),
    target.cloud('Cloud.Zones', {}),
    target.cloud('Cloud.List', {}),
    target.cloud('Cloud.Clock', {}),
  ]);
  return {
    zones: Zones,
    active: Faults.map(({ id, rule, usesLeft, until }) => ({
      id,
      text: faultText(rule),
      ...faultSwitchOf(rule),
      ...(usesLeft === undefined ? {} : { usesLeft }),
      ...(until === undefined ? {} : { until }),
    })),
    cutOff: Instances.filter(({ CutOff }) => CutOff).map(({ ID }) => ID),
    ...(Fastest === undefined ? { clockIsReal: true } : {}),
  };
};
