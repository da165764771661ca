import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BatchWriteItemCommand } from '@aws-sdk/client-dynamodb';
import { DeleteCommand, GetCommand, PutCommand, paginateScan, UpdateCommand } from '@aws-sdk/lib-dynamodb';
import { marshall } from '@aws-sdk/util-dynamodb';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { documentClient } from '../../../lib/aws/clients.js';
import { LOCAL_TABLE_NAME } from '../../../lib/local/dynamodb/local-dynamodb.js';
import { type LocalCloud, startLocalCloud } from '../../../lib/local/local-cloud.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import { dynaliteTable } from '../../support/dynalite-table.js';
import { START } from '../a-cloud.js';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-tables-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const start = (at = START) => startLocalCloud({ clock: virtualClock(at), directory, seed: 1 });

const itemsOf = async (cloud: LocalCloud, TableName = LOCAL_TABLE_NAME) => {
  const items: Record<string, unknown>[] = [];
  for await (const page of paginateScan({ client: cloud.clients('user').dynamo }, { TableName })) {
    items.push(...(page.Items ?? []));
  }
  return items.sort((one, other) => (String(one.sk) < String(other.sk) ? -1 : 1));
};

const log = () => join(directory, 'dynamodb.jsonl');

/** A folder as release 0.1.0 left it when it was killed, with many writes and deletions. @returns what is in it. */
const writeByDynalite = async (): Promise<readonly object[]> => {
  const path = join(directory, 'open');
  const { client, create, close } = await dynaliteTable(LOCAL_TABLE_NAME, path);
  await create('holdfast-b');
  const documents = documentClient(client);
  const items = Array.from({ length: 2_000 }, (_, number) => ({
    pk: `G#${number % 7}`,
    sk: `E#${String(number).padStart(5, '0')}`,
    schemaVersion: 1,
    time: START + number / 8,
    deep: { list: [true, null, 'ü', { '': `${'long '.repeat(number % 1_000)}~item-holdfast~` }] },
    ...(number % 3 === 0 && { listShard: 'LIST#1', listId: `${number}` }),
  }));
  for (let from = 0; from < items.length; from += 25) {
    const writes = items.slice(from, from + 25).map((it) => ({ PutRequest: { Item: marshall(it) } }));
    await client.send(new BatchWriteItemCommand({ RequestItems: { [LOCAL_TABLE_NAME]: writes } }));
  }
  for (const { pk, sk } of items.slice(0, 300)) {
    await documents.send(new DeleteCommand({ TableName: LOCAL_TABLE_NAME, Key: { pk, sk } }));
  }
  await documents.send(new PutCommand({ TableName: 'holdfast-b', Item: { pk: 'b', sk: 'b' } }));
  cpSync(path, join(directory, 'dynamodb'), { recursive: true });
  await close();
  return items.slice(300);
};

describe('tables in a folder', () => {
  it("import an earlier release's data, and then remove it", async () => {
    const items = await writeByDynalite();
    const files = readdirSync(join(directory, 'dynamodb'));
    expect(files.some((name) => name.endsWith('.ldb'))).toBe(true);
    const cloud = await start();
    expect(await itemsOf(cloud)).toEqual(items);
    expect(await itemsOf(cloud, 'holdfast-b')).toEqual([{ pk: 'b', sk: 'b' }]);
    expect(existsSync(join(directory, 'dynamodb'))).toBe(false);
    await cloud.stop();
    const again = await start();
    expect(await itemsOf(again)).toEqual(items);
    await again.stop();
  }, 60_000);

  it('leave an earlier release’s data unchanged when it cannot be read', async () => {
    const { close } = await dynaliteTable(LOCAL_TABLE_NAME, join(directory, 'open'));
    cpSync(join(directory, 'open'), join(directory, 'dynamodb'), { recursive: true });
    await close();
    const manifest = readFileSync(join(directory, 'dynamodb', 'CURRENT'), 'utf8').trim();
    rmSync(join(directory, 'dynamodb', manifest));
    const before = readdirSync(join(directory, 'dynamodb'));
    await expect(start()).rejects.toThrow(`${manifest}" is damaged`);
    expect(readdirSync(join(directory, 'dynamodb'))).toEqual(before);
    expect(existsSync(log())).toBe(false);
  });

  it('drop expired items when they are rewritten', async () => {
    const cloud = await start();
    const { dynamo } = cloud.clients('user');
    const put = (sk: string, more: object) =>
      dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item: { pk: 'a', sk, ...more } }));
    await put('1', { expiresAt: START / 1000 + 60 });
    await put('2', { expiresAt: START / 1000 + 3_600 });
    await put('3', {});
    await cloud.stop();
    const later = await start(START + 120_000);
    expect(await itemsOf(later)).toMatchObject([{ sk: '2' }, { sk: '3' }]);
    await later.stop();
  });

  it('refuse requests after the stop, and write nothing for them', async () => {
    const cloud = await start();
    const { dynamo } = cloud.clients('user');
    const Key = { pk: 'a', sk: 'a' };
    await dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item: Key }));
    await cloud.stop();
    const kept = readFileSync(log(), 'utf8');
    const requests = [
      dynamo.send(new GetCommand({ TableName: LOCAL_TABLE_NAME, Key })),
      dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item: { pk: 'b', sk: 'b' } })),
    ];
    for (const request of requests) await expect(request).rejects.toThrow('cannot answer');
    expect(readFileSync(log(), 'utf8')).toBe(kept);
  });
});

describe('a change of a table', () => {
  it('appends only its own size to the log, which is compacted', async () => {
    const cloud = await start();
    const { dynamo } = cloud.clients('user');
    const text = 'x'.repeat(20_000);
    const sizes: number[] = [];
    for (let turn = 0; turn < 200; turn += 1) {
      const Item = { pk: 'a', sk: `${turn % 10}`, text, turn };
      await dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item }));
      sizes.push(readFileSync(log()).length);
    }
    const grown = sizes.map((size, turn) => size - (sizes[turn - 1] ?? 0));
    expect(grown.filter((bytes) => bytes > 21_000)).toEqual([]);
    expect(grown.filter((bytes) => bytes < 0).length).toBeGreaterThan(1);
    expect(Math.max(...sizes)).toBeLessThan(2_000_000);
    await cloud.stop();
    const again = await start();
    expect((await itemsOf(again)).map(({ turn }) => turn)).toEqual(
      Array.from({ length: 10 }, (_, number) => 190 + number),
    );
    await again.stop();
  });

  it('is lost when a kill truncates its line, but earlier changes are kept', async () => {
    const cloud = await start();
    await cloud
      .clients('user')
      .dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item: { pk: 'a', sk: 'a' } }));
    await cloud.stop();
    writeFileSync(log(), '{"table":"holdfast","put":{"pk":"b', { flag: 'a' });
    const again = await start();
    expect(await itemsOf(again)).toEqual([{ pk: 'a', sk: 'a' }]);
    await again.stop();
    writeFileSync(log(), '{"table":\n{"table":"holdfast"}\n');
    await expect(start()).rejects.toThrow(`"${log()}" is damaged`);
  });

  it('is not applied when it cannot be written', async () => {
    const told: string[] = [];
    const cloud = await startLocalCloud({
      clock: virtualClock(START),
      directory,
      seed: 1,
      onUnwritten: (error) => told.push(error.message),
    });
    const { dynamo } = cloud.clients('user');
    const Key = { pk: 'a', sk: 'a' };
    await dynamo.send(new PutCommand({ TableName: LOCAL_TABLE_NAME, Item: { ...Key, turn: 0 } }));
    // In the place of a full disk: the file cannot be written anew once it has grown.
    mkdirSync(`${log()}.new`);
    const raised = async () => {
      for (let turn = 1; ; turn += 1) {
        await dynamo.send(
          new UpdateCommand({
            TableName: LOCAL_TABLE_NAME,
            Key,
            UpdateExpression: 'SET #turn = #turn + :one, #text = :text',
            ExpressionAttributeNames: { '#turn': 'turn', '#text': 'text' },
            ExpressionAttributeValues: { ':one': 1, ':text': 'x'.repeat(100_000) },
          }),
        );
        expect(turn).toBeLessThan(100);
      }
    };
    await expect(raised()).rejects.toThrow('fix that error and start again');
    expect(told).toEqual([expect.stringContaining(log())]);
    const [{ turn: answered } = {}] = await itemsOf(cloud);
    await cloud.stop();
    rmSync(`${log()}.new`, { recursive: true });
    const again = await start();
    expect(await itemsOf(again)).toMatchObject([{ turn: answered }]);
    await again.stop();
  });
});
