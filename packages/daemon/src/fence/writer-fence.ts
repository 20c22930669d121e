/**
 * Keeps a cloned or reverted host from writing into a repository.
 *
 * A clone has every id of its origin, but it cannot have what the origin writes later. So each renewal of the writer record gets a count,
 * which is first saved in the state directory, and a random number. Before a write, the daemon reads its record:
 *
 * 1. A record that this process wrote admits the write.
 * 2. Any other record that is alive is watched until its renewal is overdue. If it changes, this daemon is *fenced* until `FenceReview` ends that.
 *    A host under a new name also watches a record that has ended, because its origin may have been shut down for the copy.
 * 3. A count above the saved one shows an *outdated* state directory. Its events are dropped, and capture resumes from the repository.
 *
 * Writers with different ids are kept apart by `RepositoryClaim`, and standbys by `DivergenceCheck`.
 */
import { createHash, randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { isLoopback } from '@etcd-ops/actions/health';
import {
  decodeWriter,
  encodeWriter,
  EtcdOpsError,
  isEtcdOpsError,
  isLiveWriter,
  pollUntil,
  renewalDueMs,
  writerKey,
  type Clock,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import type { FenceFiles } from './fence-files.ts';
import type { FenceReview } from './fence-review.ts';
import { isPossibleOrigin, ORIGIN_BOOT_MS, SLOW_REBOOT_MS } from './possible-origin.ts';
import { positionOf, type StoredEnd } from './stored-end.ts';

export interface WriterFenceOptions {
  store: ObjectStore;
  cluster: string;
  writer: string;
  process: WriterRecord['process'];
  files: FenceFiles;
  review: FenceReview;
  compare: () => Promise<StoredEnd | undefined>;
  clock: Clock;
  /** Called once before the wait for another process. */
  onWaiting: (host: string) => void;
  onFenced: (refusal: EtcdOpsError) => void;
  /** Restarts the daemon. A single backup needs none, because it compares its events with the repository before it stores any. */
  onOutdated?: (() => void) | undefined;
  /** Ends the wait for another process. */
  signal: AbortSignal;
}

interface StoredRecord {
  record: WriterRecord;
  digest: string;
}

/** The writes of one task share one reading of the record. */
const ADMISSION_MS = 2_000;
const WATCH_PERIOD_MS = 5_000;
/** After a crash, the same host waits no longer than this, however seldom its record is renewed. */
const SAME_HOST_WAIT_MS_MAX = 65_000;
/** A put that seemed to fail may have arrived, so this many of the last records count as our own. */
const OWN_RECORDS_MAX = 64;
const RECORD_BYTES_MAX = 1024 * 1024;
/** With these, the record says nothing of another writer. */
const NO_RECORD = ['STORE_NOT_FOUND', 'MANIFEST_DAMAGED', 'LIMIT_EXCEEDED'] as const;

export class WriterFence {
  readonly key: string;
  readonly #options: WriterFenceOptions;
  /** Digests of the writer records that this process wrote most recently. */
  #written: string[] = [];
  /** Digest of the stored record that passed the last check. */
  #accepted: string | undefined;
  #count = 0;
  #admittedMs = -Infinity;
  #checking: Promise<void> | undefined;
  #outdated: EtcdOpsError | undefined;

  constructor(options: WriterFenceOptions) {
    this.#options = options;
    this.key = writerKey(options);
  }

  /**
   * Resolves when this process may write.
   * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
   */
  async admit(): Promise<void> {
    // This is wall time, so that a machine that was suspended checks again.
    if (Math.abs(this.#options.clock.now() - this.#admittedMs) < ADMISSION_MS) return;
    await (this.#checking ??= this.#check().finally(() => (this.#checking = undefined)));
  }

  /** Adds the next count and a nonce to a writer record that is about to be stored, and saves the count in the state directory. */
  async stamp(body: Uint8Array): Promise<Buffer> {
    const { files, writer, process } = this.#options;
    const [saved, record] = [await files.readState(), decodeWriter(body)];
    // A record that is missing now may return with its disk, and must not look newer then.
    this.#count ||= saved?.count ?? 0;
    const renewal = { count: ++this.#count, nonce: randomBytes(8).toString('hex') };
    const stamped = encodeWriter({ ...record, ...(process && { process }), renewal });
    this.#written = [...this.#written.slice(1 - OWN_RECORDS_MAX), digestOf(stamped)];
    const { state, host, timeline, headRevision: revision } = record;
    const isOfWriter = state === 'writes' || (state === 'ended' && saved?.wrote?.host === host);
    const wrote = isOfWriter && revision !== undefined ? { host, timeline, revision } : saved?.wrote;
    await files.saveState({ writer, count: renewal.count, wrote });
    return stamped;
  }

  async #check(): Promise<void> {
    const { store, files, review, compare, clock } = this.#options;
    if ((await files.readFencing()) !== undefined) {
      // Without the store or etcd, the fence stays.
      await this.#read()
        .then((found) => review.review(store, found?.digest, compare))
        .catch(() => undefined);
    }
    const refusal = this.#outdated ?? (await files.readRefusal());
    if (refusal !== undefined) throw refusal;
    const stored = await this.#read();
    if (stored !== undefined && stored.digest !== this.#accepted && !this.#written.includes(stored.digest)) {
      await this.#takeOverFrom(stored);
    }
    this.#accepted = stored?.digest;
    this.#admittedMs = clock.now();
  }

  /** Takes over from the process that wrote a record, unless it still runs. */
  async #takeOverFrom(stored: StoredRecord): Promise<void> {
    const { files, writer, clock, onFenced, onOutdated } = this.#options;
    const saved = await files.readState().then((state) => (state?.writer === writer ? state : undefined));
    const { host, renewal: { count = 0 } = {} } = stored.record;
    const isOutdated = saved !== undefined && count > saved.count;
    const isNewcomer = this.#written.length === 0 && saved?.wasFenced !== true;
    if (saved?.outlived !== stored.digest && (await this.#isInUse(stored, { isOutdated, isNewcomer }))) {
      const fencing = { reason: 'cloned', host, at: new Date(clock.now()).toISOString(), isProven: true } as const;
      const refusal = files.refusal(fencing);
      // A single backup leaves no fence, because the other process may be the daemon of this very directory.
      if (onOutdated === undefined) throw refusal;
      await files.saveState({ writer, count: saved?.count ?? 0, wasFenced: true, wrote: saved?.wrote });
      await files.fence(fencing);
      onFenced(refusal);
      throw refusal;
    }
    this.#count = Math.max(this.#count, count, saved?.count ?? 0);
    if (!isOutdated || onOutdated === undefined) return;
    await files.saveState({ writer, count, outlived: stored.digest, isOutdated, wrote: saved.wrote });
    this.#outdated = stopping('The state directory is older than the repository');
    onOutdated();
    throw this.#outdated;
  }

  /**
   * Returns whether another process still uses this writer id, if necessary by waiting to see whether the record is renewed. `isNewcomer`:
   * this process has written no record yet, and the host was not fenced before.
   */
  async #isInUse(
    { record, digest }: StoredRecord,
    { isOutdated, isNewcomer }: Record<'isOutdated' | 'isNewcomer', boolean>,
  ): Promise<boolean> {
    const { store, writer, process, clock, signal, compare, onWaiting, onOutdated } = this.#options;
    // This process has restarted its services.
    if (isNewcomer && !isOutdated && process !== undefined && isDeepStrictEqual(record.process, process)) return false;
    const info = await store.stat(this.key);
    if (info === undefined) return false;
    const nowMs = clock.now();
    const entry = { ...info, modifiedAtMs: Math.min(info.modifiedAtMs, nowMs), writer, record };
    const isSameHost = record.host === hostname();
    const isSuspect = isNewcomer && isOutdated && !isSameHost;
    const wasWriter = (await this.#options.files.readState())?.wrote?.host === hostname();
    const isOldCopy = isSuspect && !wasWriter && record.endpoints.some(isLoopback);
    const rebootMs = isOldCopy ? entry.modifiedAtMs + SLOW_REBOOT_MS - nowMs : 0;
    const renewalMs = isLiveWriter(entry, nowMs) ? renewalDueMs(entry) - nowMs : 0;
    // `snapshot --once` has no `onOutdated`. It is interactive, so it does not wait for a possible origin to boot.
    if (rebootMs > 0 && onOutdated === undefined) return true;
    const mayBeClone = isNewcomer && onOutdated !== undefined && isPossibleOrigin(record);
    const timeoutMs = isSameHost
      ? Math.min(renewalMs, SAME_HOST_WAIT_MS_MAX)
      : Math.max(renewalMs, rebootMs, mayBeClone ? ORIGIN_BOOT_MS : 0);
    if (timeoutMs <= 0) return false;
    onWaiting(record.host);
    const ends = new Set<string>();
    const isAlive = async (): Promise<boolean> => {
      const later = (await this.#read())?.digest ?? digest;
      if (later !== digest && !this.#written.includes(later)) return true;
      // New deltas of another history show a living writer sooner than its next renewal.
      const end = isSuspect && renewalMs > 0 ? await compare().catch(() => undefined) : undefined;
      return end !== undefined && ends.add(positionOf(end)).size > 1 && end.rows === 'other';
    };
    try {
      return (await pollUntil(isAlive, { everyMs: WATCH_PERIOD_MS, timeoutMs, clock, signal })) === true;
    } catch (error) {
      throw signal.aborted ? stopping('The daemon stopped while it waited for the previous writer') : error;
    }
  }

  async #read(): Promise<StoredRecord | undefined> {
    try {
      const bytes = await this.#options.store.get(this.key, { bytesMax: RECORD_BYTES_MAX });
      return { record: decodeWriter(bytes), digest: digestOf(bytes) };
    } catch (error) {
      if (NO_RECORD.some((code) => isEtcdOpsError(error, code))) return undefined;
      throw error;
    }
  }
}

/** A task that ends with this error is handed back to its queue, so it raises no problem after the next start. */
function stopping(message: string): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message, facts: { stopping: 'process' } });
}

function digestOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
