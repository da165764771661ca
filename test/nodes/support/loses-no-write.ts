import { it } from 'vitest';
import { type Example, exampleCluster } from './example-cluster.js';

/** Declares the tests that an example with a majority quorum has to pass, and returns its cluster for further ones. */
export const losesNoWrite = (example: Example, volumes: boolean) => {
  const cluster = exampleCluster(example, { volumes });
  it('loses no write in a power cut just after joining', cluster.cutPowerAfterJoining);
  it('loses no write in a power cut of all members', cluster.cutPowerOfAll);
  it('loses no write in a roll', cluster.roll);
  it('loses no write when its leader is terminated', cluster.loseLeader);
  it('loses no write when its leader is partitioned', cluster.partition);
  it('loses no write when it grows to five', cluster.grow);
  it('loses no write when it shrinks to three', cluster.shrink);
  return cluster;
};
