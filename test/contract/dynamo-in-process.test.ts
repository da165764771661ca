import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { documentClient } from '../../lib/aws/clients.js';
import { dynamoGroupStore } from '../../lib/aws/dynamo/dynamo-group-store.js';
import { dynamoInProcess } from '../../lib/local/dynamodb/dynamo-in-process.js';
import { interceptDynamo } from '../../lib/local/dynamodb/intercept-dynamo.js';
import { serialRequestQueue } from '../../lib/local/dynamodb/one-at-a-time.js';
import { groupStoreContract } from './group-store-contract.js';
import { itemStoreContract } from './item-store-contract.js';
import { rolloutStoreContract } from './rollout-store-contract.js';

const TABLE = 'holdfast-test';

const inProcess = async () => {
  const { answer, createTable } = dynamoInProcess();
  createTable(TABLE);
  const asked = documentClient(new DynamoDBClient({ region: 'eu-west-1' }));
  const client = interceptDynamo(asked, [], () => {}, serialRequestQueue(), answer);
  return {
    store: dynamoGroupStore({ client, table: TABLE }),
    newer: dynamoGroupStore({ client, table: TABLE, schemaVersion: 2 }),
  };
};

groupStoreContract('DynamoDB store on tables in the process', inProcess);
itemStoreContract('DynamoDB store on tables in the process', inProcess);
rolloutStoreContract('DynamoDB store on tables in the process', inProcess);
