import { NoSuchBucket, NoSuchKey, NotFound, S3ServiceException } from '@aws-sdk/client-s3';

const failure = (name: string, httpStatusCode: number, message: string) =>
  new S3ServiceException({ name, message, $fault: 'client', $metadata: { httpStatusCode } });
const missing = (message: string) => ({ message, $metadata: { httpStatusCode: 404 } });

export const noSuchBucketError = (bucket: string): Error =>
  new NoSuchBucket(missing(`the specified bucket does not exist: ${bucket}`));
export const noSuchKeyError = (key: string): Error =>
  new NoSuchKey(missing(`the specified key does not exist: ${key}`));
export const noSuchVersionError = (id: string): Error =>
  failure('NoSuchVersion', 404, `the specified version does not exist: ${id}`);
/** The error of HeadObject for a missing object. Its response has no body to carry a more specific code. */
export const headObjectNotFoundError = (): Error => new NotFound(missing('NotFound'));
export const deleteMarkerError = (): Error =>
  failure('MethodNotAllowed', 405, 'the specified method is not allowed against a delete marker');
export const preconditionFailedError = (condition: string): Error =>
  failure('PreconditionFailed', 412, `at least one of the pre-conditions did not hold: ${condition}`);
