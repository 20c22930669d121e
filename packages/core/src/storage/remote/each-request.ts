import type { RequestName } from '../common/store-meter.ts';
import type { RemoteBucket, RequestOptions } from './remote-bucket.ts';

/** Wraps a single request. `bytes` is the size of the uploaded content. `isStream` is set if that content can be sent only once. */
export type AroundRequest = <Result>(
  request: { name: RequestName; bytes: number; isStream?: boolean; signal: AbortSignal | undefined },
  send: () => Promise<Result>,
) => Promise<Result>;

/** Returns a view of a bucket in which every request is passed through the function `around`. */
export function aroundEachRequest(inner: RemoteBucket, around: AroundRequest): RemoteBucket {
  const run = <Result>(
    name: RequestName,
    { signal }: RequestOptions,
    send: () => Promise<Result>,
    bytes = 0,
  ): Promise<Result> => around({ name, bytes, signal }, send);

  return {
    get description() {
      return inner.description;
    },
    limits: inner.limits,
    conditionalPut: inner.conditionalPut,
    put: (key, body, options) => run('put', options, () => inner.put(key, body, options), body.length),
    read: (key, range, options) => run('read', options, () => inner.read(key, range, options)),
    stat: (key, options) => run('stat', options, () => inner.stat(key, options)),
    listPage: (prefix, options) => run('list', options, () => inner.listPage(prefix, options)),
    deleteBatch: (keys, options) => run('delete', options, () => inner.deleteBatch(keys, options)),
    startUpload: (key, options) => run('startUpload', options, () => inner.startUpload(key, options)),
    abortUpload: (upload, options) => run('abortUpload', options, () => inner.abortUpload(upload, options)),
    // A bucket has either multipart uploads or resumable ones.
    ...(inner.appendUpload === undefined
      ? {
          uploadPart: (part, options) =>
            run('uploadPart', options, () => inner.uploadPart!(part, options), part.body.length),
          completeUpload: (upload, options) =>
            run('completeUpload', options, () => inner.completeUpload!(upload, options)),
        }
      : {
          appendUpload: (piece, options) =>
            around(
              {
                name: 'uploadPart',
                bytes: piece.bytes,
                isStream: !(piece.body instanceof Uint8Array),
                signal: options.signal,
              },
              () => inner.appendUpload!(piece, options),
            ),
        }),
    ...(inner.listFoldersPage === undefined
      ? {}
      : { listFoldersPage: (prefix, options) => run('list', options, () => inner.listFoldersPage!(prefix, options)) }),
    ...(inner.listUploads === undefined
      ? {}
      : {
          listUploads: (prefix, options) => run('listUploads', options, () => inner.listUploads!(prefix, options)),
          listPartTimes: (upload, options) => run('listParts', options, () => inner.listPartTimes!(upload, options)),
        }),
    ...(inner.objectLock === undefined
      ? {}
      : {
          objectLock: (key: string, options: RequestOptions) =>
            run('stat', options, async () => await inner.objectLock?.(key, options)),
        }),
    ...(inner.extendLock === undefined
      ? {}
      : {
          extendLock: (key, lock, options) => run('extendLock', options, () => inner.extendLock!(key, lock, options)),
        }),
    ...(inner.listVersionsPage === undefined
      ? {}
      : {
          listVersionsPage: (prefix, options) =>
            run('listVersions', options, () => inner.listVersionsPage!(prefix, options)),
        }),
    ...(inner.hasDeleteMarker === undefined
      ? {}
      : { hasDeleteMarker: (key, options) => run('stat', options, () => inner.hasDeleteMarker!(key, options)) }),
    ...(inner.bucketFacts === undefined
      ? {}
      : {
          bucketFacts: (options: RequestOptions) =>
            run('bucketFacts', options, async () => (await inner.bucketFacts?.(options)) ?? { unreadable: [] }),
        }),
    clockAheadMs: () => inner.clockAheadMs?.(),
    close: () => inner.close(),
  };
}
