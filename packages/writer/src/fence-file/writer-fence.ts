/**
 * Checks each write of a daemon to its repository, so that a cloned or reverted host cannot write there. `WriterFence` enforces the fence
 * file, and sets it when it detects a clone.
 *
 * A clone has every id of its original, but not what the original writes later. So each renewal of the lease gets a random nonce and a
 * count, which is first saved in the state directory. Before a write, the daemon reads its writer record:
 *
 * 1. If this process wrote the record, the write is allowed.
 * 2. If another process wrote it and the lease is live, the daemon waits until the next renewal is overdue. If the record changes
 *    meanwhile, the daemon is fenced. A host with a new name also waits on an ended record, because its original may have been shut down
 *    for cloning.
 * 3. If the count is higher than the saved one, the state directory is outdated. Its backlog is discarded, and capture resumes from the
 *    repository.
 *
 * This protects against a second process with the same writer id. `RepositoryClaim` keeps writers with different ids apart.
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
import { findFenceRule, type FenceEvidence } from '../fence-rules.ts';
import type { FenceFiles } from './fence-files.ts';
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
  /**
   * Restarts the daemon if its state directory is outdated. A one-off backup omits it, because it compares its changes with the repository
   * before it uploads any.
   */
  onOutdated?: (() => void) | undefined;
  /** Returns the reason why the standby election does not allow uploads yet. */
  hold?: (() => EtcdOpsError | undefined) | undefined;
  /** Ends the wait for another process. */
  signal: AbortSignal;
}

/** A check of the record is valid for this long, so that the writes of one task share it. */
const ADMISSION_MS = 2_000;
const WATCH_PERIOD_MS = 5_000;
/** After a crash, a daemon on the same host waits at most this long, even if the renewal interval is longer. */
const SAME_HOST_WAIT_MS_MAX = 65_000;
/** This many of the last records count as written by this process, because a put that reported a failure may still have succeeded. */
const OWN_RECORDS_MAX = 64;

export class WriterFence {
  readonly key: string;
  readonly #options: WriterFenceOptions;
  /** The `renewalId` of each writer record that this process wrote recently. */
  #written: string[] = [];
  /** The `renewalId` of the stored record that passed the last check. */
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
    // The count continues from the saved one, because a missing record may come back, as with a remounted disk, and must not look newer
    // then.
    this.#count ||= saved?.count ?? 0;
    const renewal = { count: ++this.#count, nonce: randomBytes(8).toString('hex') };
    this.#written = [...this.#written.slice(1 - OWN_RECORDS_MAX), renewal.nonce];
    const { state, host, timeline, headRevision: revision } = record;
    const isOfWriter = state === 'writes' || (state === 'ended' && saved?.wrote?.host === host);
    const wrote = isOfWriter && revision !== undefined ? { host, timeline, revision } : saved?.wrote;
    await files.saveState({ writer, count: renewal.count, wrote });
    const isRejected = state === 'writes' && (await this.#fenceIfRejected(timeline).catch(() => false));
    return encodeWriter({ ...record, ...(process && { process }), renewal, state: isRejected ? 'ended' : state });
  }

  /** Fences this host if the user has settled a dispute against the history of its etcd. */
  async #fenceIfRejected(timeline: number): Promise<boolean> {
    const { store, cluster, compare } = this.#options;
    const claimant = await readClaimant(store, cluster, timeline);
    if (claimant?.isChosen !== true) return false;
    const end = await compare();
    const rows = end?.timeline === timeline ? end.rows : undefined;
    return (await this.#applyRules({ isTimelineRejected: true, rows }, claimant.host)) !== undefined;
  }

  /** Fences this host if a rule of `fence-rules.ts` says so, and then returns the error for its writes. `host` is the other writer's. */
  async #applyRules(evidence: FenceEvidence, host: string): Promise<EtcdOpsError | undefined> {
    const reason = findFenceRule('file', 'free', evidence)?.reason;
    if (reason === undefined) return undefined;
    const { files, clock, onFenced, onOutdated } = this.#options;
    const fencing = { reason, host, at: new Date(clock.now()).toISOString(), isProven: true };
    const refusal = files.refusal(fencing);
    // A one-off backup saves no fence, because the other process may be the daemon of the same state directory.
    if (onOutdated !== undefined) await files.fence(fencing).then(() => onFenced(refusal));
    return refusal;
  }

  async #check(): Promise<void> {
    const refusal = this.#outdated ?? this.#options.hold?.() ?? (await this.#options.files.readRefusal());
    if (refusal !== undefined) throw refusal;
    const record = await this.#readForeign();
    if (record !== undefined && renewalId(record) !== this.#accepted) await this.#takeOverFrom(record);
    this.#accepted = record && renewalId(record);
    this.#admittedMs = this.#options.clock.now();
  }

  /** Takes over from the process that wrote a record, unless that process is still running. */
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
    const isKnownEnded = hasRestartedServices || saved?.outlived === renewalId(record);
    const isIdInUse = !isKnownEnded && (await this.#isInUse(record, mayBeClone));
    const refusal = await this.#applyRules({ isIdInUse }, record.host);
    if (refusal !== undefined) throw refusal;
    this.#count = Math.max(this.#count, count, saved?.count ?? 0);
    if (!isOutdated || onOutdated === undefined) return;
    await files.saveState({ writer, count, outlived: renewalId(record), isOutdated, wrote: saved.wrote });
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
      if (renewalId((await this.#readForeign()) ?? record) !== renewalId(record)) return true;
      // New deltas with a different history reveal a running writer sooner than its next renewal would.
      const end = mayBeClone && renewalMs > 0 ? await compare().catch(() => undefined) : undefined;
      return end !== undefined && ends.add(end.revision).size > 1 && end.rows === 'other';
    };
    try {
      return (await pollUntil(isAlive, { everyMs: WATCH_PERIOD_MS, timeoutMs, clock, signal })) === true;
    } catch (error) {
      throw signal.aborted
        ? stopping('The daemon was stopped while it waited for the previously active daemon')
        : error;
    }
  }

  /** Returns the stored record, unless this process wrote it. */
  async #readForeign(): Promise<WriterRecord | undefined> {
    const { store, cluster, writer } = this.#options;
    const [entry] = await readWriters(store, cluster, [{ key: this.key, writer, bytes: 0, modifiedAtMs: 0 }]);
    return entry === undefined || this.#written.includes(renewalId(entry.record)) ? undefined : entry.record;
  }
}

/** A task that ends with this error is handed back to its queue, so it raises no problem after the next start. */
function stopping(message: string): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message, facts: { stopping: 'process' } });
}

/** Returns a string that changes with each renewal. Versions before 0.6 wrote no nonce. */
function renewalId({ renewal, seenAt }: WriterRecord): string {
  return renewal?.nonce ?? seenAt;
}
