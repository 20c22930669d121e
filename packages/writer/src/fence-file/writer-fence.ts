/**
 * Keeps a cloned or reverted host from writing into a repository. A *fence* is a ban on this daemon's writes, which is
 * saved in its state directory. `WriterFence` sets and enforces it, and fence-review.ts has its states.
 *
 * A clone has every id of its original, but it cannot have what the original writes later. So each renewal of the writer record gets a count,
 * which is first saved in the state directory, and a random number. Before a write, the daemon reads its record:
 *
 * 1. A record that this process wrote admits the write.
 * 2. Any other record that is alive is watched until its renewal is overdue. If it changes, this daemon is *fenced* until `reviewFence` ends that.
 *    A host under a new name also watches a record that has ended, because its original may have been shut down for the copy.
 * 3. A count above the saved one shows an *outdated* state directory. Its events are discarded, and capture resumes from the repository.
 *
 * Writers with different ids are kept apart by `RepositoryClaim`, and `DivergenceCheck` fences one that waits beside another history.
 */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  decodeWriter,
  encodeWriter,
  EtcdOpsError,
  isLiveWriter,
  pollUntil,
  readClaimant,
  readWriters,
  renewalDueMs,
  writerKey,
  type Clock,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import type { StoredEnd } from '../evidence/stored-end.ts';
import type { FenceFiles, Fencing } from './fence-files.ts';
import { isPossibleOriginal, ORIGINAL_BOOT_MS } from '../evidence/possible-original.ts';

export interface WriterFenceOptions {
  store: ObjectStore;
  cluster: string;
  writer: string;
  process: WriterRecord['process'];
  files: FenceFiles;
  compare: () => Promise<StoredEnd | undefined>;
  clock: Clock;
  /** Called once before the wait for another process. */
  onWaiting: (host: string) => void;
  onFenced: (refusal: EtcdOpsError) => void;
  /** Restarts the daemon. A single backup needs none, because it compares its events with the repository before it stores any. */
  onOutdated?: (() => void) | undefined;
  /** Returns why the election has not admitted this daemon yet. */
  hold?: (() => EtcdOpsError | undefined) | undefined;
  /** Ends the wait for another process. */
  signal: AbortSignal;
}

/** The writes of one task share one reading of the record. */
const ADMISSION_MS = 2_000;
const WATCH_PERIOD_MS = 5_000;
/** After a crash, the same host waits no longer than this, however seldom its record is renewed. */
const SAME_HOST_WAIT_MS_MAX = 65_000;
/** A put that seemed to fail may have arrived, so this many of the last records count as our own. */
const OWN_RECORDS_MAX = 64;

export class WriterFence {
  readonly key: string;
  readonly #options: WriterFenceOptions;
  /** The signs (see `signOf`) of the writer records that this process wrote most recently. */
  #written: string[] = [];
  /** The sign of the stored record that passed the last check. */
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
    this.#written = [...this.#written.slice(1 - OWN_RECORDS_MAX), renewal.nonce];
    const { state, host, timeline, headRevision: revision } = record;
    const isOfWriter = state === 'writes' || (state === 'ended' && saved?.wrote?.host === host);
    const wrote = isOfWriter && revision !== undefined ? { host, timeline, revision } : saved?.wrote;
    await files.saveState({ writer, count: renewal.count, wrote });
    const isRejected = state === 'writes' && (await this.#yieldToChosen(timeline).catch(() => false));
    return encodeWriter({ ...record, ...(process && { process }), renewal, state: isRejected ? 'ended' : state });
  }

  /** Fences this host if a person has settled a dispute against the history of its etcd. */
  async #yieldToChosen(timeline: number): Promise<boolean> {
    const { store, cluster, compare } = this.#options;
    const claimant = await readClaimant(store, cluster, timeline);
    if (claimant?.isChosen !== true) return false;
    const end = await compare();
    if (end?.timeline !== timeline || end.rows === 'other') return false;
    await this.#fence('diverged', claimant.host);
    return true;
  }

  async #fence(reason: Fencing['reason'], host: string): Promise<EtcdOpsError> {
    const { files, clock, onFenced, onOutdated } = this.#options;
    const fencing = { reason, host, at: new Date(clock.now()).toISOString(), isProven: true };
    const refusal = files.refusal(fencing);
    // A single backup leaves no fence, because the other process may be the daemon of this very directory.
    if (onOutdated !== undefined) await files.fence(fencing).then(() => onFenced(refusal));
    return refusal;
  }

  async #check(): Promise<void> {
    const refusal = this.#outdated ?? this.#options.hold?.() ?? (await this.#options.files.readRefusal());
    if (refusal !== undefined) throw refusal;
    const record = await this.#readForeign();
    if (record !== undefined && signOf(record) !== this.#accepted) await this.#takeOverFrom(record);
    this.#accepted = record && signOf(record);
    this.#admittedMs = this.#options.clock.now();
  }

  /** Takes over from the process that wrote a record, unless it still runs. */
  async #takeOverFrom(record: WriterRecord): Promise<void> {
    const { files, writer, process, onOutdated } = this.#options;
    const saved = await files.readState().then((state) => (state?.writer === writer ? state : undefined));
    const count = record.renewal?.count ?? 0;
    const isOutdated = saved !== undefined && count > saved.count;
    const isNewcomer = this.#written.length === 0;
    const hasRestartedServices =
      isNewcomer && !isOutdated && process !== undefined && isDeepStrictEqual(record.process, process);
    // `snapshot --once` has no `onOutdated`. It is interactive, so it does not wait for a possible original to boot.
    const mayBeClone =
      isNewcomer && onOutdated !== undefined && saved?.wrote?.host !== hostname() && isPossibleOriginal(record);
    if (!hasRestartedServices && saved?.outlived !== signOf(record) && (await this.#isInUse(record, mayBeClone))) {
      throw await this.#fence('cloned', record.host);
    }
    this.#count = Math.max(this.#count, count, saved?.count ?? 0);
    if (!isOutdated || onOutdated === undefined) return;
    await files.saveState({ writer, count, outlived: signOf(record), isOutdated, wrote: saved.wrote });
    this.#outdated = stopping('The state directory is older than the repository');
    onOutdated();
    throw this.#outdated;
  }

  /** Returns whether another process still uses this writer id, if necessary by waiting to see whether the record is renewed. */
  async #isInUse(record: WriterRecord, mayBeClone: boolean): Promise<boolean> {
    const { store, writer, clock, signal, compare, onWaiting } = this.#options;
    const info = await store.stat(this.key);
    if (info === undefined) return false;
    const nowMs = clock.now();
    const entry = { ...info, modifiedAtMs: Math.min(info.modifiedAtMs, nowMs), writer, record };
    const renewalMs = isLiveWriter(entry, nowMs) ? renewalDueMs(entry) - nowMs : 0;
    const limitMs = record.host === hostname() ? SAME_HOST_WAIT_MS_MAX : Infinity;
    const timeoutMs = Math.max(Math.min(renewalMs, limitMs), mayBeClone ? ORIGINAL_BOOT_MS : 0);
    if (timeoutMs <= 0) return false;
    onWaiting(record.host);
    const ends = new Set<number>();
    const isAlive = async (): Promise<boolean> => {
      if (signOf((await this.#readForeign()) ?? record) !== signOf(record)) return true;
      // New deltas of another history show a living writer sooner than its next renewal.
      const end = mayBeClone && renewalMs > 0 ? await compare().catch(() => undefined) : undefined;
      return end !== undefined && ends.add(end.revision).size > 1 && end.rows === 'other';
    };
    try {
      return (await pollUntil(isAlive, { everyMs: WATCH_PERIOD_MS, timeoutMs, clock, signal })) === true;
    } catch (error) {
      throw signal.aborted ? stopping('The daemon stopped while it waited for the previous writer') : error;
    }
  }

  /** Returns the stored record, unless this process wrote it. */
  async #readForeign(): Promise<WriterRecord | undefined> {
    const { store, cluster, writer } = this.#options;
    const [entry] = await readWriters(store, cluster, [{ key: this.key, writer, bytes: 0, modifiedAtMs: 0 }]);
    return entry === undefined || this.#written.includes(signOf(entry.record)) ? undefined : entry.record;
  }
}

/** A task that ends with this error is handed back to its queue, so it raises no problem after the next start. */
function stopping(message: string): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message, facts: { stopping: 'process' } });
}

/** Returns a text that changes with each renewal. Versions before 0.6 wrote no nonce. */
function signOf({ renewal, seenAt }: WriterRecord): string {
  return renewal?.nonce ?? seenAt;
}
