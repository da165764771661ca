import {
  GetObjectCommand,
  ListObjectVersionsCommand,
  PutObjectCommand,
  type S3Client,
} from '@aws-sdk/client-s3';
import { RefusedError } from '../core/base/errors.js';
import { decodeUtf8, NOT_UTF8_MESSAGE } from '../core/text/utf8-text.js';
import type { ConfigBucket } from '../ports/outbox.js';

/** The maximum size of a config file, which is enough for a thousand groups. */
const MAX_CONFIG_OBJECT_BYTES = 1024 * 1024;

/** The errors for a missing object or version. Reading a delete marker by its version gives 405. */
const ABSENT: ReadonlySet<string> = new Set(['NoSuchKey', 'NoSuchVersion', 'NotFound', 'MethodNotAllowed']);

export function s3ConfigBucket(options: {
  readonly client: S3Client;
  readonly bucket: string;
}): ConfigBucket {
  const { client, bucket: Bucket } = options;
  return {
    read: async (key, versionId) => {
      const object = await found(client, {
        Bucket,
        Key: key,
        ...(versionId ? { VersionId: versionId } : {}),
      });
      if (object?.Body === undefined) return undefined;
      if ((object.ContentLength ?? 0) > MAX_CONFIG_OBJECT_BYTES) {
        if ('destroy' in object.Body) object.Body.destroy();
        throw tooLarge(key, object.ContentLength ?? 0);
      }
      const bytes = await object.Body.transformToByteArray();
      if (bytes.length > MAX_CONFIG_OBJECT_BYTES) throw tooLarge(key, bytes.length);
      const text = decodeUtf8(bytes);
      if (text === undefined) throw new RefusedError(`"${key}" is ${NOT_UTF8_MESSAGE}`);
      return { text };
    },
    // S3 lists the newest version of a key first (S3 User Guide, "Listing objects in a versioning-enabled bucket"). Unlike
    // HeadObject, the list also works for an object that the function may not read.
    currentVersion: async (key) => {
      try {
        const list = new ListObjectVersionsCommand({ Bucket, Prefix: key, MaxKeys: 1 });
        const { Versions = [] } = await client.send(list);
        return Versions.find(({ Key, IsLatest }) => Key === key && IsLatest)?.VersionId;
      } catch (error) {
        throw asRefusal(error, 'list the versions of the file');
      }
    },
    write: async (key, text) => {
      const ContentType = 'application/json; charset=utf-8';
      await client.send(new PutObjectCommand({ Bucket, Key: key, Body: text, ContentType }));
    },
  };
}

const found = async (client: S3Client, input: { Bucket: string; Key: string; VersionId?: string }) => {
  try {
    return await client.send(new GetObjectCommand(input));
  } catch (error) {
    if (error instanceof Error && ABSENT.has(error.name)) return undefined;
    throw asRefusal(error, 'read the file');
  }
};

/** The errors that no retry fixes: a denial, an archived object, or a KMS key that only the uploader may use. */
const UNREADABLE =
  /^(AccessDenied|InvalidObjectState|InvalidRequest|KMS\.(Disabled|NotFound|KMSInvalidState))/;

const asRefusal = (error: unknown, action: string): unknown =>
  error instanceof Error && UNREADABLE.test(error.name)
    ? new RefusedError(`Holdfast cannot ${action}: ${error.name}: ${error.message}`, { cause: error })
    : error;

const tooLarge = (key: string, bytes: number) =>
  new RefusedError(
    `"${key}" has ${bytes} bytes; a config file may have ${MAX_CONFIG_OBJECT_BYTES}: split it`,
  );
