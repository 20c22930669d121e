import { monotonicMs, type Clock } from '../../base/clock.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { isRetriable, retry, type RetryOptions } from '../../base/retry.ts';
import { currentOutageWait, OUTAGE_PHASE, OUTAGE_RETRIES } from '../common/outage-wait.ts';
import { explainDeadline } from '../common/store-deadline.ts';
import type { RequestName } from '../common/store-meter.ts';
import { aroundEachRequest } from './each-request.ts';
import type { DeleteFailure, RemoteBucket } from './remote-bucket.ts';
import { readRange } from './remote-read.ts';
import { NoCredentialsError, StoreBusyError, storeFailure, WrongAnswerError } from '../common/store-failures.ts';

/**
 * The maximum number of attempts after errors that are usually permanent, such as a wrong port or missing credentials. A few retries cover
 * the temporary cases, such as a restarting gateway or a slow metadata service. The limit is low, so that permanent causes are reported
 * quickly.
 */
const LIKELY_PERMANENT_ATTEMPTS_MAX = 3;
/** The minimum time for which requests must fail before an outage is reported. */
const OUTAGE_MS_MIN = 2_000;
/**
 * The requests that keep retrying during an outage of the store. Writes are not among them. The only object that a restore writes is its
 * hold, and it can continue without the hold.
 */
const READS = new Set<RequestName>(['read', 'stat', 'list', 'listVersions']);

export interface RetryPolicy {
  /** How long to keep retrying, counted from the first failure. */
  deadlineMs: number;
  /** A shorter retry deadline for a store that has never responded. A mistyped address is then more likely than an outage. */
  firstAnswerMs?: number;
  /** Whether `outlastOutages` may extend the deadline. */
  mayOutlastOutages?: boolean;
  delayMs?: number;
  delayMsMax?: number;
  clock: Clock;
  random: () => number;
  onRetry?: ((request: RequestName, code: string) => void) | undefined;
}

/**
 * Retries each request until the deadline, as long as the store's error is retriable. The delays grow, include jitter, and respect any
 * delay that the store requests. This is the only layer that retries; the SDKs' own retries are disabled.
 */
export function retryingBucket(inner: RemoteBucket, policy: RetryPolicy): RemoteBucket {
  const { clock, firstAnswerMs = Infinity } = policy;
  let hasAnswered = false;
  // Only a successful request shows that the endpoint and the credentials are correct.
  let hasSucceeded = false;
  let firstFailureMs: number | undefined;
  // Notes a failure, and returns whether the store has never responded and the shorter deadline for that case has passed.
  const missedFirstAnswer = (error: unknown): boolean => {
    if (!isEtcdOpsError(error, 'STORE_UNREACHABLE')) hasAnswered = true;
    firstFailureMs ??= monotonicMs(clock);
    return !hasAnswered && monotonicMs(clock) - firstFailureMs > firstAnswerMs;
  };
  const withRetries = async <Result>(
    { name, signal }: { name: RequestName; signal: AbortSignal | undefined },
    attempt: (attemptNumber: number) => Promise<Result>,
  ): Promise<Result> => {
    let permanentFailures = 0;
    // Set if the caller, such as a restore, waits out outages of the store. Its reads then get a longer deadline.
    const outageWait =
      policy.mayOutlastOutages === true && hasSucceeded && READS.has(name) ? currentOutageWait() : undefined;
    const options: RetryOptions = {
      ...policy,
      ...(outageWait && OUTAGE_RETRIES),
      signal: signal ?? outageWait?.signal,
      shouldRetry: (error) =>
        !missedFirstAnswer(error) &&
        isRetriable(error) &&
        (outageWait !== undefined || !isLikelyPermanent(error) || ++permanentFailures < LIKELY_PERMANENT_ATTEMPTS_MAX),
      askedDelayMs: (error) => (error instanceof StoreBusyError ? error.retryAfterMs : undefined),
      onRetry: ({ error, elapsedMs }) => {
        policy.onRetry?.(name, isEtcdOpsError(error) ? error.code : 'unknown');
        if (elapsedMs >= OUTAGE_MS_MIN) outageWait?.onProgress?.(OUTAGE_PHASE, 0, 0);
      },
    };
    try {
      const result = await retry(async (_, attemptNumber) => await attempt(attemptNumber), options);
      hasAnswered = hasSucceeded = true;
      return result;
    } catch (error) {
      // Stop waiting for outages from now on. Later reads only diagnose this failure, and must not wait through the same outage again.
      if (outageWait !== undefined && isRetriable(error)) outageWait.isOver = true;
      throw explainDeadline(error, inner, options.signal);
    }
  };

  const bucket = aroundEachRequest(
    inner,
    async (request, send) => await withRetries(request, async () => await send()),
  );
  // Three requests need more than a plain retry, and replace the wrappers from above.
  bucket.put = async (key, body, options) =>
    await withRetries({ name: 'put', signal: options.signal }, async (attemptNumber) => {
      const outcome = await inner.put(key, body, options);
      // An earlier attempt may have succeeded although its response was lost. In that case, this call itself created the existing object.
      if (outcome !== 'exists' || attemptNumber === 1) return outcome;
      return (await hasContent(inner, key, { body, signal: options.signal })) ? 'created' : 'exists';
    });
  if (inner.appendUpload !== undefined) {
    bucket.appendUpload = async (piece, options) => {
      const send = async (): Promise<number | 'complete'> => await inner.appendUpload!(piece, options);
      // A streamed body can be sent only once.
      return piece.body instanceof Uint8Array
        ? await withRetries({ name: 'uploadPart', signal: options.signal }, send)
        : await send();
    };
  }
  bucket.deleteBatch = async (keys, options) => {
    // Retry only the keys that failed for a temporary reason. Denied keys are returned.
    let remaining = keys;
    const denied: DeleteFailure[] = [];
    await withRetries({ name: 'delete', signal: options.signal }, async () => {
      const failures = await inner.deleteBatch(remaining, options);
      denied.push(...failures.filter((failure) => failure.denied));
      const others = failures.filter((failure) => !failure.denied);
      remaining = others.map(({ key }) => key);
      if (others.length > 0) throw notYetDeleted(inner, others);
    });
    return denied;
  };
  return bucket;
}

function isLikelyPermanent(error: unknown): boolean {
  return error instanceof WrongAnswerError || error instanceof NoCredentialsError;
}

/** Returns a retriable error, by reporting the failed deletions with the status 503. */
function notYetDeleted(bucket: RemoteBucket, failures: readonly DeleteFailure[]): Error {
  const { key, reason } = failures[0]!;
  return storeFailure({
    action: `Deleting ${key}`,
    store: bucket.description,
    status: 503,
    reason,
    detail: `${failures.length} objects could not be deleted`,
  });
}

async function hasContent(
  bucket: RemoteBucket,
  key: string,
  { body, signal }: { body: Uint8Array; signal: AbortSignal | undefined },
): Promise<boolean> {
  const cancel = signal === undefined ? {} : { signal };
  // Reads one byte more, to detect a longer, different object.
  const chunks = await Array.fromAsync(readRange(bucket, key, { ...cancel, offset: 0, length: body.length + 1 }));
  return Buffer.concat(chunks).equals(body);
}
