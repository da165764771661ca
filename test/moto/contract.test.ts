import { CreateTableCommand, DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { afterAll } from 'vitest';
import { tableDefinition } from '../support/dynalite-table.js';
import { accountOn } from './support/account.js';
import { REGION, startMoto } from './support/moto-server.js';
import { makeNetwork } from './support/network.js';
import { missingForMoto } from './support/programs.js';

/** What stores and EC2 promise, asked of moto as of AWS: the suites read from the environment what they may use. */
const missing = missingForMoto();
if (missing.length > 0) {
  process.stderr.write(`SKIPPED on this machine: the contracts on moto (${missing.join('; ')})\n`);
} else {
  const server = await startMoto();
  afterAll(() => server.stop(false));
  const { subnets, image } = await makeNetwork(accountOn(server, server.folder));
  Object.assign(process.env, server.env, {
    HOLDFAST_CONTRACT: 'aws',
    HOLDFAST_CONTRACT_TABLE: 'contract',
    HOLDFAST_CONTRACT_IMAGE: image,
    HOLDFAST_CONTRACT_INSTANCE_TYPE: 't3.micro',
    HOLDFAST_CONTRACT_SUBNET: subnets[0],
    HOLDFAST_CONTRACT_ADDRESS: '10.0.1.77',
  });
  await new DynamoDBClient({ region: REGION }).send(new CreateTableCommand(tableDefinition('contract')));
}
await import('../contract/dynamo-group-store.slow.test.js');
await import('../contract/ec2-instance-provider.test.js');
