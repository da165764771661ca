import { it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { exampleCluster } from '../support/example-cluster.js';
import { VAULT } from '../support/example-software.js';

describeOnNodes('Vault', () => {
  const cluster = exampleCluster(VAULT, { volumes: false });
  it('loses no write in a roll', cluster.roll);
  it('loses no write when its leader is terminated', cluster.loseLeader);
}, ['micromamba']);

describeOnNodes('Vault with volumes', () => {
  const cluster = exampleCluster(VAULT, { volumes: true });
  it('keeps its members and every write in a roll', cluster.roll);
  it('unseals by itself after all members have lost power', cluster.cutPowerOfAll);
}, ['micromamba']);
