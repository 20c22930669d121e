import { setMaxListeners } from 'node:events';
import { systemClock, type Clock } from '../../base/clock.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { READS_AHEAD } from '../../base/prefetch.ts';
import type { ObjectStore } from '../common/object-store.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { unlessAborted } from '../common/part-reader.ts';
import type { OpenStoreOptions } from '../common/store-meter.ts';
import { Bandwidth } from './bandwidth.ts';
import { aroundEachRequest } from './each-request.ts';
import { namingCredentials } from './naming-credentials.ts';
import { namingStore } from './naming-store.ts';
import { detectingTls } from './plain-to-tls.ts';
import type { RemoteBucket } from './remote-bucket.ts';
import { RemoteStore } from './remote-store.ts';
import { renewingCredentials } from './renewing-credentials.ts';
import { retryingBucket } from './retrying-bucket.ts';
import { PART_BYTES_MIN, PARTS_IN_FLIGHT_MAX_DEFAULT, type RemoteStoreSpec } from '../common/store-spec.ts';

// This folder has the code that all object storage providers share. A call passes through these layers, from the caller to the service:
//
// 1. remote-store.ts implements ObjectStore. It applies the key prefix, and splits a call into requests: pages of a listing
//    (remote-list.ts), resumed reads (remote-read.ts), parallel reads (read-pieces.ts), and the parts of an upload (multipart-upload.ts, or
//    resumable-upload.ts for a store that accepts bytes only in order).
// 2. retrying-bucket.ts retries a request until its deadline, which is longer for the reads of a restore (outage-wait.ts). If the request
//    still fails, naming-store.ts adds the store's location to the error.
// 3. This file limits the number of concurrent requests, and the upload rate.
// 4. renewing-credentials.ts reloads credentials that the store has rejected, and repeats the request with the new ones. If it is still
//    rejected, naming-credentials.ts adds the source of the credentials to the error.
// 5. An adapter in s3/, oss/, azure/ or gcs/ sends the request, with the checksum that its service verifies. remote-bucket.ts defines the
//    interface of an adapter.
//
// These layers guarantee the following:
// - Requests are retried in one layer only. The retries of the SDKs are disabled.
// - An object becomes visible only after all its bytes have arrived.
// - A server that ignores conditional puts is detected (conditional-puts.ts), and so is a server that does not list in byte order
//   (sorted-listings.ts).

interface BucketLoadLimits extends Pick<OpenStoreOptions, 'onRequest'> {
  requestsInFlightMax: number;
  /** The maximum upload rate. */
  bytesPerSecondMax?: number | undefined;
  clock: Clock;
}

/** How long a request is retried by default. Then a command reports the store as unreachable, and a daemon retries the whole task. */
const RETRY_DEADLINE_MS_DEFAULT = 30_000;

/** Wraps a bucket as an ObjectStore, with limits and retries. The concurrency limit does not count a request that waits for a retry. */
export function remoteStoreOf(
  bucket: RemoteBucket,
  spec: RemoteStoreSpec,
  options: OpenStoreOptions = {},
): ObjectStore {
  const { clock = systemClock, random = Math.random, meter, firstAnswerMs = Infinity } = options;
  const { requestsInFlightMax = READS_AHEAD } = spec;
  // The layers are wrapped from the inside out, in the reverse of the order above.
  const authenticated = namingCredentials(renewingCredentials(bucket, clock), spec);
  const limited = limitedBucket(detectingTls(authenticated, spec.endpoint), {
    clock,
    onRequest: options.onRequest,
    requestsInFlightMax,
    bytesPerSecondMax: spec.bytesPerSecondMax,
  });
  const retrying = retryingBucket(untilAborted(limited, options.signal), {
    clock,
    random,
    deadlineMs: spec.retryDeadlineMs ?? RETRY_DEADLINE_MS_DEFAULT,
    firstAnswerMs: spec.retryDeadlineMs ?? firstAnswerMs,
    // A configured deadline applies as it is, and is neither shortened nor extended.
    mayOutlastOutages: spec.retryDeadlineMs === undefined,
    onRetry: (request) => meter?.retried(request),
  });
  const { prefix = '' } = spec;
  const named = aroundEachRequest(retrying, (_, send) => namingStore(spec, send));
  return new RemoteStore(untilAborted(named, options.signal), {
    prefix: prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`,
    partBytes: spec.partBytes ?? PART_BYTES_MIN,
    partsInFlightMax: spec.partsInFlightMax ?? PARTS_IN_FLIGHT_MAX_DEFAULT,
    connectionsMax: requestsInFlightMax,
    isPaced: spec.bytesPerSecondMax !== undefined,
  });
}

/**
 * Cancels requests when the signal is aborted. This wrapper is applied on both sides of the retry layer. The inner wrapper stops the
 * retries, and the outer wrapper returns to the caller without waiting for the current back-off delay. The connections end when the store
 * is closed.
 */
function untilAborted(inner: RemoteBucket, signal: AbortSignal | undefined): RemoteBucket {
  if (signal === undefined) return inner;
  // Every pending request listens to this signal, so Node's warning about many listeners is turned off.
  setMaxListeners(0, signal);
  // `facts.stopping` tells a worker to return its task to the queue instead of marking it as failed.
  const stopping = () =>
    new EtcdOpsError('CANCELLED', { message: 'The process is stopping', facts: { stopping: 'process' } });
  return aroundEachRequest(inner, async (_, send) => {
    if (signal.aborted) throw stopping();
    return await unlessAborted(send(), signal, stopping);
  });
}

/**
 * Limits the concurrent requests and the upload rate of one process. A download counts against the request limit only until its first byte
 * arrives. Otherwise open downloads could use up the limit while their reader waits for one more download, which would be a deadlock.
 */
function limitedBucket(inner: RemoteBucket, limits: BucketLoadLimits): RemoteBucket {
  const slots = new Semaphore(limits.requestsInFlightMax);
  const { bytesPerSecondMax, clock } = limits;
  const bandwidth = bytesPerSecondMax === undefined ? undefined : new Bandwidth(bytesPerSecondMax, clock);
  return aroundEachRequest(inner, async ({ bytes, signal }, send) => {
    // Wait for bandwidth before taking a concurrency slot. Otherwise a waiting upload would block a small request.
    await bandwidth?.take(bytes, signal);
    using _slot = await slots.take(signal);
    const onEnd = limits.onRequest?.();
    try {
      const result = await send();
      onEnd?.();
      return result;
    } catch (error) {
      onEnd?.(error);
      throw error;
    }
  });
}
