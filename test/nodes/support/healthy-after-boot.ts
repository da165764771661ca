import type { RealWorld } from './real-world.js';

/** Waits until the instances have booted and their group passes a new check. `settle` alone would accept verdicts from before the boot. */
export const healthyAfterBoot = async (
  { until, api, booted, settle }: RealWorld,
  ID: string,
  instances: readonly string[],
  seconds: number,
): Promise<void> => {
  await Promise.all(instances.map(booted));
  const areHealthy = async () =>
    (await api('Flavor.Healthy', { ID })).Instances.every(({ Health }) => Health === 'healthy');
  await until('all members are healthy', areHealthy, seconds);
  await settle(ID, seconds);
};
