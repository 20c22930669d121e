import { EtcdOpsError } from '../../base/errors.ts';
import { assertKey, assertPrefix, isKey } from '../common/key-rules.ts';
import { throwIfAborted } from '../common/local-errors.ts';
import type { StoreVersions } from '../common/object-store.ts';
import type { KeyHistory, ObjectVersion } from '../common/object-versions.ts';
import type { RemoteBucket, RemoteVersion } from './remote-bucket.ts';
import { readRange } from './remote-read.ts';

/** Implements `StoreVersions` on a bucket's paginated listing of versions. `storePrefix` is the store's key prefix in the bucket. */
export function remoteVersions(bucket: RemoteBucket, storePrefix: string, connectionsMax?: number): StoreVersions {
  return {
    async *list(prefix, { signal } = {}) {
      assertPrefix(prefix);
      for await (const { key, versions } of listHistories(bucket, storePrefix + prefix, signal)) {
        // Like the listing of objects, this skips names that are not valid keys.
        if (isKey(key.slice(storePrefix.length))) yield { key: key.slice(storePrefix.length), versions };
      }
    },
    async page(prefix, { after, signal }) {
      const { versions, next } = await bucket.listVersionsPage!(storePrefix + prefix, {
        after: storePrefix + after,
        signal,
      });
      const groups = [...Map.groupBy(versions.toSorted(byKey), ({ key }) => key.slice(storePrefix.length))];
      // The versions of the last key may go on in the next page.
      const histories = (next === undefined ? groups : groups.slice(0, -1))
        .filter(([key]) => key > after && isKey(key))
        .map(([key, keyVersions]) => oldestFirst({ key, versions: keyVersions }));
      return { histories, isLast: next === undefined };
    },
    async ofKey(key, { signal } = {}) {
      assertKey(key);
      // Only the first result matters, because a key sorts before all longer keys that begin with it.
      for await (const first of listHistories(bucket, storePrefix + key, signal)) {
        return first.key === storePrefix + key ? first.versions : [];
      }
      return [];
    },
    async isHidden(key) {
      assertKey(key);
      return await bucket.hasDeleteMarker?.(storePrefix + key, {});
    },
    async *stream(key, versionId, options = {}) {
      assertKey(key);
      throwIfAborted(options.signal, 'Reading', key, bucket);
      yield* readRange(bucket, storePrefix + key, { ...options, versionId, connectionsMax });
    },
  };
}

/**
 * Lists the versions below a prefix, grouped by key. The last key of a page is held back until the next page is read, because the versions
 * of one key may span several pages.
 */
async function* listHistories(
  bucket: RemoteBucket,
  prefix: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<KeyHistory> {
  let pending: KeyHistory | undefined;
  let next: string | undefined;
  do {
    throwIfAborted(signal, 'Listing', prefix, bucket);
    const page = await bucket.listVersionsPage!(prefix, { next, signal });
    if (page.next !== undefined && page.next === next) throw badListingError(bucket, prefix, 'repeats a page');
    for (const { key, ...version } of page.versions.toSorted(byKey)) {
      if (pending !== undefined && pending.key !== key) {
        if (byKey(pending, { key }) > 0) throw badListingError(bucket, prefix, 'is not in the order of the keys');
        yield oldestFirst(pending);
        pending = undefined;
      }
      (pending ??= { key, versions: [] }).versions.push(version);
    }
    ({ next } = page);
  } while (next !== undefined);
  if (pending !== undefined) yield oldestFirst(pending);
}

/** Compares keys by their UTF-8 bytes, which is the order in which buckets list them. */
function byKey(left: Pick<RemoteVersion, 'key'>, right: Pick<RemoteVersion, 'key'>): number {
  return left.key === right.key ? 0 : Buffer.compare(Buffer.from(left.key), Buffer.from(right.key));
}

/**
 * Sorts a key's versions, oldest first. S3 and OSS report whole seconds, so two versions can have the same time. Those services list the
 * newer version first, so ties are broken by reversing the listing order.
 */
function oldestFirst({ key, versions }: KeyHistory): KeyHistory {
  const order = (left: ObjectVersion, right: ObjectVersion): number =>
    left.createdAtMs - right.createdAtMs ||
    Number(left.isCurrent) - Number(right.isCurrent) ||
    (left.ordinal ?? 0) - (right.ordinal ?? 0);
  return { key, versions: versions.toReversed().toSorted(order) };
}

/** Builds the error for an inconsistent listing of versions. Using such a listing would give a wrong view of the bucket's past state. */
function badListingError(bucket: RemoteBucket, prefix: string, what: string): EtcdOpsError {
  return new EtcdOpsError('STORE_REFUSED', {
    message: `Listing the versions below ${prefix} failed at ${bucket.description}: the list ${what}`,
    remedy: {
      en: 'The store, and any proxy in front of it, must list versions page by page, in the order of their keys.',
      zh: '存储及其前置代理必须按 key 的顺序分页列出版本。',
    },
  });
}
