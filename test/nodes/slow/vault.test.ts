import { it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { exampleCluster } from '../support/example-cluster.js';
import { VAULT } from '../support/example-software.js';

describeOnNodes('Vault', () => {
  const cluster = exampleCluster(VAULT, { volumes: false });
  it('loses no write in a roll', cluster.roll);
  it('loses no write when its leader is terminated', cluster.loseLeader);
}, ['micromamba']);
