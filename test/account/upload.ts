import { setTimeout as sleep } from 'node:timers/promises';
import { GetObjectCommand, PutObjectCommand, type S3Client } from '@aws-sdk/client-s3';
import { GROUPS_PREFIX, RESULTS_PREFIX } from '../../lib/core/deployment.js';
import { errorName } from './clients.js';

const LOOK_EVERY_MS = 1_000;

/**
 * Uploads a config document under a name that was not used before, and waits for its result. @returns how many seconds that took.
 * @throws when it was refused.
 */
export async function upload(
  client: S3Client,
  { bucket, name, text }: { readonly bucket: string; readonly name: string; readonly text: string },
  signal: AbortSignal,
): Promise<number> {
  const key = `${GROUPS_PREFIX}${name}`;
  const began = Date.now();
  await client.send(new PutObjectCommand({ Bucket: bucket, Key: key, Body: text }));
  for (;;) {
    const result = await resultOf(client, bucket, `${RESULTS_PREFIX}${key}`);
    if (result !== undefined) {
      if (result.outcome === 'committed') return Math.round((Date.now() - began) / 100) / 10;
      throw new Error(`the uploaded document was ${result.outcome}: ${JSON.stringify(result.issues)}`);
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal });
  }
}

async function resultOf(
  client: S3Client,
  Bucket: string,
  Key: string,
): Promise<{ readonly outcome?: string; readonly issues?: readonly string[] } | undefined> {
  try {
    const { Body } = await client.send(new GetObjectCommand({ Bucket, Key }));
    return Object(JSON.parse((await Body?.transformToString()) ?? '{}'));
  } catch (error) {
    if (errorName(error) === 'NoSuchKey') return undefined;
    throw error;
  }
}
