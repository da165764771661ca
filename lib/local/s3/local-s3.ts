import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import type {
  DeleteObjectCommandInput,
  GetObjectCommandInput,
  HeadObjectCommandInput,
  ListObjectsV2CommandInput,
  ListObjectVersionsCommandInput,
  PutObjectCommandInput,
} from '@aws-sdk/client-s3';
import type { RandomSource } from '../../ports/random.js';
import type { PersistableState } from '../disk/persist.js';
import type { EmittedEvent } from '../events/event.js';
import { dispatchOperations } from '../operations.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { inMemoryContentStore, type ObjectContentStore } from './blobs.js';
import {
  deleteMarkerError,
  headObjectNotFoundError,
  noSuchBucketError,
  noSuchKeyError,
  noSuchVersionError,
  preconditionFailedError,
} from './errors.js';
import { listObjects, listObjectVersions } from './listing.js';
import { objectEvent } from './object-event.js';
import { type BucketVersions, bucketVersions, type S3ObjectVersion } from './versions.js';

export interface LocalS3 extends PersistableState {
  readonly answer: SdkOperationHandler;
  /** Creates a private, versioned bucket that sends events to EventBridge, unless it exists. */
  createBucket(name: string): void;
}

export interface S3Dependencies {
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly emit: (event: EmittedEvent) => void;
  readonly blobs?: ObjectContentStore;
  /** Called after every change of state, before the call that caused it returns. */
  readonly changed?: () => void;
  /** The most keys in one page. The default is tiny, to expose callers that do not paginate. */
  readonly pageSize?: number;
}

const DEFAULT_PAGE_SIZE = 3;

export function localS3(world: S3Dependencies): LocalS3 {
  const { clock, random, emit, blobs = inMemoryContentStore(), pageSize = DEFAULT_PAGE_SIZE } = world;
  const buckets = new Map<string, BucketVersions>();
  let serial = 0;

  const bucketOf = (name: string | undefined): BucketVersions => {
    const found = buckets.get(name ?? '');
    if (!found) throw noSuchBucketError(name ?? '');
    return found;
  };
  /** The sequencer increases with every change. It starts with the time, so it also increases across restarts. */
  const sequencer = (): string => {
    serial = (serial + 1) % 0x1000000;
    const text = clock.now().toString(16).padStart(12, '0') + serial.toString(16).padStart(6, '0');
    return text.toUpperCase();
  };
  const versionId = () => random.id().replaceAll('-', '');
  const changed = () => world.changed?.();

  const put = (input: PutObjectCommandInput) => {
    const bucket = bucketOf(input.Bucket);
    const key = input.Key ?? '';
    const latest = bucket.latest(key);
    const live = latest && !latest.deleteMarker ? latest : undefined;
    if (input.IfNoneMatch === '*' && live) throw preconditionFailedError('If-None-Match');
    if (input.IfMatch !== undefined) {
      if (!live) throw noSuchKeyError(key);
      if (unquoted(live.etag) !== unquoted(input.IfMatch)) throw preconditionFailedError('If-Match');
    }
    const content = contentOf(input.Body);
    const version: S3ObjectVersion = {
      key,
      id: versionId(),
      at: clock.now(),
      deleteMarker: false,
      size: content.byteLength,
      etag: `"${createHash('md5').update(content).digest('hex')}"`,
      ...(input.ContentType !== undefined && { contentType: input.ContentType }),
      ...(input.Metadata && { metadata: input.Metadata }),
    };
    blobs.write(version.id, content);
    bucket.add(version);
    changed();
    emit(objectEvent(input.Bucket ?? '', version, sequencer(), { kind: 'created' }));
    return { ETag: version.etag, VersionId: version.id };
  };

  const find = (
    input: GetObjectCommandInput | HeadObjectCommandInput,
    absent: () => Error,
  ): S3ObjectVersion => {
    const bucket = bucketOf(input.Bucket);
    const key = input.Key ?? '';
    const found = input.VersionId === undefined ? bucket.latest(key) : bucket.get(key, input.VersionId);
    if (!found) throw input.VersionId === undefined ? absent() : noSuchVersionError(input.VersionId);
    if (found.deleteMarker) throw input.VersionId === undefined ? absent() : deleteMarkerError();
    return found;
  };

  const remove = (input: DeleteObjectCommandInput) => {
    const bucket = bucketOf(input.Bucket);
    const key = input.Key ?? '';
    if (input.VersionId === undefined) {
      const marker: S3ObjectVersion = {
        key,
        id: versionId(),
        at: clock.now(),
        deleteMarker: true,
        size: 0,
        etag: '',
      };
      bucket.add(marker);
      changed();
      emit(objectEvent(input.Bucket ?? '', marker, sequencer(), { kind: 'marked' }));
      return { DeleteMarker: true, VersionId: marker.id };
    }
    const gone = bucket.get(key, input.VersionId);
    if (!gone) return { VersionId: input.VersionId };
    bucket.remove(key, gone.id);
    changed();
    emit(objectEvent(input.Bucket ?? '', gone, sequencer(), { kind: 'removed' }));
    return { VersionId: gone.id, ...(gone.deleteMarker && { DeleteMarker: true }) };
  };

  return {
    answer: dispatchOperations('S3', {
      PutObject: put,
      GetObject: (input: GetObjectCommandInput) => {
        const version = find(input, () => noSuchKeyError(input.Key ?? ''));
        return { ...described(version), Body: bodyOf(blobs.read(version.id)) };
      },
      HeadObject: (input: HeadObjectCommandInput) => described(find(input, headObjectNotFoundError)),
      DeleteObject: remove,
      ListObjectsV2: (input: ListObjectsV2CommandInput) =>
        listObjects(bucketOf(input.Bucket), input, pageSize),
      ListObjectVersions: (input: ListObjectVersionsCommandInput) =>
        listObjectVersions(bucketOf(input.Bucket), input, pageSize),
    }),
    createBucket: (name) => {
      if (!buckets.has(name)) buckets.set(name, bucketVersions());
      changed();
    },
    snapshot: () => Object.fromEntries([...buckets].map(([name, bucket]) => [name, bucket.all('')])),
    restore: (state) => {
      for (const [name, kept] of Object.entries(state as Record<string, readonly S3ObjectVersion[]>)) {
        buckets.set(name, bucketVersions(kept));
      }
    },
  };
}

const unquoted = (etag: string): string => etag.replaceAll('"', '');

function contentOf(body: unknown): Uint8Array {
  if (body === undefined) return new Uint8Array();
  if (typeof body === 'string') return Buffer.from(body);
  if (body instanceof Uint8Array) return body;
  throw new Error('the local S3 takes a string or bytes as Body: streams are not implemented');
}

/** A stream with the SDK's helper methods. */
function bodyOf(content: Uint8Array) {
  // Only the form that the caller reads is copied.
  const chunks = function* () {
    yield Buffer.from(content);
  };
  return Object.assign(Readable.from(chunks()), {
    transformToString: async (encoding: BufferEncoding = 'utf8') => Buffer.from(content).toString(encoding),
    transformToByteArray: async () => Uint8Array.from(content),
  });
}

const described = (version: S3ObjectVersion) => ({
  VersionId: version.id,
  ETag: version.etag,
  ContentLength: version.size,
  LastModified: new Date(version.at),
  ContentType: version.contentType ?? 'application/octet-stream',
  Metadata: version.metadata ?? {},
});
