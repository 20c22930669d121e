import { systemClock } from '../../base/clock.ts';
import { limitedBucket } from './limited-bucket.ts';
import type { ObjectStore } from '../common/object-store.ts';
import type { OpenStoreOptions } from '../common/store-meter.ts';
import type { RemoteBucket } from './remote-bucket.ts';
import { RemoteStore } from './remote-store.ts';
import { retryingBucket } from './retrying-bucket.ts';
import { PART_BYTES_MIN, PARTS_IN_FLIGHT_MAX_DEFAULT, type RemoteStoreSpec } from '../common/store-spec.ts';

const REQUESTS_IN_FLIGHT_MAX_DEFAULT = 32;
/** Retry deadline: a command reports an unreachable store after this time; daemons retry their tasks. */
const RETRY_DEADLINE_MS_DEFAULT = 30_000;

/** Wraps a bucket as an ObjectStore. Each request is limited and retried; it holds no slot while it waits for the next attempt. */
export function remoteStoreOf(
  bucket: RemoteBucket,
  spec: RemoteStoreSpec,
  options: OpenStoreOptions = {},
): ObjectStore {
  const { clock = systemClock, random = Math.random, meter, firstAnswerMs = Infinity } = options;
  const limited = limitedBucket(bucket, {
    clock,
    requestsInFlightMax: spec.requestsInFlightMax ?? REQUESTS_IN_FLIGHT_MAX_DEFAULT,
    bytesPerSecondMax: spec.bytesPerSecondMax,
  });
  const retrying = retryingBucket(limited, {
    clock,
    random,
    deadlineMs: spec.retryDeadlineMs ?? RETRY_DEADLINE_MS_DEFAULT,
    firstAnswerMs: spec.retryDeadlineMs ?? firstAnswerMs,
    onRetry: (request) => meter?.retried(request),
  });
  const { prefix = '' } = spec;
  return new RemoteStore(retrying, {
    prefix: prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`,
    partBytes: spec.partBytes ?? PART_BYTES_MIN,
    partsInFlightMax: spec.partsInFlightMax ?? PARTS_IN_FLIGHT_MAX_DEFAULT,
    isPaced: spec.bytesPerSecondMax !== undefined,
  });
}
