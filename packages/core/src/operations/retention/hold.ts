import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { describeError } from '../../base/errors.ts';
import { endRecord } from '../../repository/end-record.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import { encodeHold, type HoldRecord } from '../../repository/retention-records.ts';
import { KEY_VERSIONS_MAX } from '../../repository/rewritten-record.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/** A hold expires this long after its last renewal. */
const TTL_MS = 300_000;
/** The number of times that a hold is renewed within its TTL, so that the hold survives if one renewal fails. */
const RENEWALS = 3;

export interface HoldOptions {
  cluster: string;
  /** Why the backups are being protected from garbage collection, such as `restore` or `copy`. It is shown to users. */
  purpose: string;
  /** The backups to protect: a full snapshot, and its deltas up to the revision `to`. By default, the whole repository is protected. */
  chain?: { timeline: number; full: string; to: number };
  ttlMs?: number;
  now?: () => number;
}

export interface Hold extends AsyncDisposable {
  /** The key under which the hold was first written. */
  readonly key: string;
  /**
   * The reason why the hold record could not be written. The objects being read are then protected only by the delay with which garbage
   * collection deletes them.
   */
  readonly problem: string | undefined;
}

/**
 * Protects objects from garbage collection while they are being read, by writing a record (a hold) to the store. The hold is renewed until
 * it is disposed, and expires if the process dies. If the store is read-only, no hold is written, and no error is thrown.
 *
 * Write the hold first, and then read the deletion marks, for example by reading a new inventory. Garbage collection reads the holds after
 * it has written its marks. So either the reader sees the mark, or garbage collection sees the hold.
 */
export async function holdObjects(store: ObjectStore, options: HoldOptions): Promise<Hold> {
  const { cluster, purpose, chain, ttlMs = TTL_MS, now = Date.now } = options;
  const createdAtMs = now();
  const newKey = (): string =>
    retentionRecordKey({ kind: 'hold', cluster, id: retentionRecordId(now(), randomBytes(4).toString('hex')) });
  let key = newKey();
  const record: HoldRecord = {
    version: 1,
    kind: 'hold',
    cluster,
    purpose,
    holder: `${hostname()}/${process.pid}`.slice(0, 200),
    createdAt: new Date(createdAtMs).toISOString(),
    ttlMs,
    ...(chain === undefined ? {} : { chain }),
  };
  const body = encodeHold(record);
  try {
    await store.put(key, body);
  } catch (error) {
    return { key, problem: describeError(error), [Symbol.asyncDispose]: async () => undefined };
  }
  let renewal: Promise<unknown> = Promise.resolve();
  let versions = 1;
  const timer = setInterval(() => {
    // A long hold moves to a new key. The old one is left to expire, because garbage collection may just have listed it.
    if (versions++ % KEY_VERSIONS_MAX === 0) key = newKey();
    // If a renewal fails, another one follows before the hold expires.
    renewal = store.put(key, body).catch(() => undefined);
  }, ttlMs / RENEWALS);
  timer.unref();
  return {
    key,
    problem: undefined,
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer);
      await renewal;
      // If the credentials do not permit deleting the hold record, it simply expires.
      await endRecord(store, key).catch(() => undefined);
    },
  };
}
