import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { isWarmPoolUserData } from '../../../lib/local/models/software.js';

const PREPARING_MS = 40_000;

/** In stories without software models, makes a warm instance turn itself off at its first boot. */
export const playWarmMachines = ({ ec2, clock }: LocalCloud): void => {
  const booted = new Set<string>();
  ec2.onBoot(({ id, userData }) => {
    if (booted.has(id) || !isWarmPoolUserData(userData)) return;
    booted.add(id);
    clock.at(clock.now() + PREPARING_MS, () => {
      if (ec2.instance(id)?.state === 'running') ec2.others.shutDown(id);
    });
  });
};
