/**
 * Checks each write of a daemon to its repository, so that a cloned host, or a host that was reverted to an older disk image, cannot write
 * there. `WriterFence` blocks writes while the fence file exists, and creates that file when it detects a clone.
 *
 * A clone has every id of its original host, but does not have what the original writes after the cloning. So each renewal of the lease
 * adds a random nonce and a count to the writer record. The count is first saved in the state directory. Before a write, the daemon reads
 * its writer record from the store:
 *
 * 1. If this process wrote the record, the write is allowed.
 * 2. If another process wrote the record and its lease is live, the daemon waits until the next renewal is overdue. If the record changes
 *    meanwhile, the other process is running, and this daemon is fenced. A host with a new name waits even if the record is marked as
 *    ended, because its original may have been shut down for cloning.
 * 3. If the count in the record is higher than the saved count, the state directory is outdated. The backlog is discarded, and capture
 *    resumes from the repository.
 *
 * The state directory is also outdated if another daemon has uploaded the revisions of the backlog. That is checked first, because a
 * renewed record would hide that the other daemon wrote last.
 *
 * This class protects against a second process with the same writer id. `RepositoryLease` keeps writers with different ids apart.
 */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  decodeWriter,
  encodeWriter,
  EtcdOpsError,
  isEndedRecord,
  isKeyOfWriter,
  isLiveWriter,
  pollUntil,
  readDisplacedHost,
  readWriter,
  readWriters,
  renewalDueMs,
  writerKey,
  type Clock,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import type { StoredEnd } from '../evidence/stored-end.ts';
import { findFenceRule, type FenceEvidence } from '../fence-rules.ts';
import { applyFenceRule } from './apply-fence-rule.ts';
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
  /** Called once, before the daemon waits to see whether another process is still renewing this daemon's writer record in the store. */
  onWaiting: (host: string) => void;
  onFenced: (refusal: EtcdOpsError) => void;
  /**
   * Restarts the daemon if its state directory is outdated. A one-off backup omits this callback, because that backup compares its changes
   * with the repository before it uploads any.
   */
  onOutdated?: (() => void) | undefined;
  /** If this daemon may not upload yet because it has not become the active daemon, returns the reason. */
  uploadPause?: (() => EtcdOpsError | undefined) | undefined;
  /** Returns whether another daemon has uploaded the revisions of this daemon's backlog. If so, the state directory is outdated. */
  isBacklogReplaced?: ((cluster: string) => Promise<boolean>) | undefined;
  /** Cancels the wait to see whether another process is still renewing this daemon's writer record. */
  signal: AbortSignal;
}

/** How long a successful check of the writer record stays valid, so that the writes of one task need only one check. */
const CHECK_VALID_MS = 2_000;
const WATCH_PERIOD_MS = 5_000;
/** The maximum time that a daemon waits for a crashed predecessor on the same host, even if the renewal interval is longer. */
const SAME_HOST_WAIT_MS_MAX = 65_000;
/**
 * How many of its recent writer records this process recognises as its own. Remembering only the last successfully written record is not
 * enough, because an upload that reported a failure may still have reached the store.
 */
const OWN_RECORDS_MAX = 64;

export class WriterFence {
  readonly #options: WriterFenceOptions;
  #fenced = new AbortController();
  /** The key to which this process last wrote its writer record, and when that record expires by the wall clock. */
  #place: { key: string; untilMs: number } | undefined;
  /** The `renewalId` of each writer record that this process wrote recently. */
  #ownRenewalIds: string[] = [];
  /** The `renewalId` of the stored record that passed the last check. */
  #acceptedRenewalId: string | undefined;
  #renewalCount = 0;
  #lastCheckMs = -Infinity;
  #checking: Promise<void> | undefined;
  #outdatedError: EtcdOpsError | undefined;

  constructor(options: WriterFenceOptions) {
    this.#options = options;
  }

  /** Is aborted when this host is fenced, so that uploads that have already begun end too. */
  get fenced(): AbortSignal {
    return this.#fenced.signal;
  }

  /** Returns whether an object is this daemon's writer record, which has to pass `stamp`. */
  isOwnRecord(key: string, body: Uint8Array): boolean {
    return isKeyOfWriter(key, this.#options.writer) && !isEndedRecord({ bytes: body.length });
  }

  /** Resolves when this process may write. @throws EtcdOpsError REPOSITORY_IN_USE, FENCE_UNREADABLE; STORE_..., CANCELLED. */
  async admit(): Promise<void> {
    // Use the wall clock, which keeps running while the machine is suspended, so that the check is repeated after a suspension.
    if (Math.abs(this.#options.clock.now() - this.#lastCheckMs) < CHECK_VALID_MS) return;
    // Concurrent writes share one check.
    await (this.#checking ??= this.#check().finally(() => (this.#checking = undefined)));
  }

  /**
   * Adds the next renewal count and a nonce to the writer record that is about to be uploaded, and saves the count in the state directory.
   */
  async stamp(body: Uint8Array): Promise<Buffer> {
    const { files, writer, process, clock } = this.#options;
    const [saved, record] = [await files.readState(), decodeWriter(body)];
    this.#place = { key: writerKey(record), untilMs: clock.now() + record.ttlMs };
    // Continue from the count in the state directory, even if the store has no writer record of this daemon. A missing record may reappear,
    // for example when a disk is remounted. If the count had restarted, that record would have a higher count, and the state directory
    // would look outdated.
    this.#renewalCount ||= saved?.count ?? 0;
    const renewal = { count: ++this.#renewalCount, nonce: randomBytes(8).toString('hex') };
    this.#ownRenewalIds = [...this.#ownRenewalIds.slice(1 - OWN_RECORDS_MAX), renewal.nonce];
    const { state, host, timeline, headRevision: revision } = record;
    // `wrote` is updated while the daemon is active, and when a daemon that was active on this host stops.
    const countsAsWrite = state === 'writes' || (state === 'ended' && saved?.wrote?.host === host);
    const wrote = countsAsWrite && revision !== undefined ? { host, timeline, revision } : saved?.wrote;
    await files.saveState({ writer, count: renewal.count, wrote });
    // A host whose history the user has rejected marks its record as ended, so that the chosen host can take over.
    const isRejected = state === 'writes' && (await this.#fenceIfRejected(timeline).catch(() => false));
    return encodeWriter({ ...record, ...(process && { process }), renewal, state: isRejected ? 'ended' : state });
  }

  /** Fences this host if two hosts had diverged histories, and the user has chosen the other host's history. */
  async #fenceIfRejected(timeline: number): Promise<boolean> {
    const { store, cluster, compare } = this.#options;
    const displaced = await readDisplacedHost(store, cluster, timeline);
    if (displaced?.isChosen !== true) return false;
    const end = await compare();
    const rows = end?.timeline === timeline ? end.rows : undefined;
    return (await this.#applyRules({ isTimelineRejected: true, rows }, displaced.host)) !== undefined;
  }

  /**
   * Fences this host if a rule in `fence-rules.ts` matches the evidence, and then returns the error with which writes are refused. `host`
   * is the host of the competing daemon.
   */
  async #applyRules(evidence: FenceEvidence, host: string): Promise<EtcdOpsError | undefined> {
    const rule = findFenceRule('file', 'free', evidence);
    if (rule?.reason === undefined) return undefined;
    const { store, cluster, files, clock, onFenced, onOutdated } = this.#options;
    const content = { reason: rule.reason, host, at: new Date(clock.now()).toISOString(), isProven: true };
    const refusal = files.refusal(content);
    // A one-off backup does not save a fence file. The conflicting process may be a daemon that uses the same state directory, and the file
    // would fence that daemon.
    if (onOutdated === undefined) return refusal;
    await applyFenceRule(rule, { store, cluster, files, state: 'free', content });
    this.#fenced.abort(refusal);
    // The fence may be lifted while this process runs.
    this.#fenced = new AbortController();
    onFenced(refusal);
    return refusal;
  }

  async #check(): Promise<void> {
    const refusal = this.#outdatedError ?? this.#options.uploadPause?.() ?? (await this.#options.files.readRefusal());
    if (refusal !== undefined) throw refusal;
    if ((await this.#options.isBacklogReplaced?.(this.#options.cluster)) === true) this.#stopAsOutdated();
    const record = await this.#readForeignRecord();
    // A record of another process is examined only once.
    if (record !== undefined && renewalId(record) !== this.#acceptedRenewalId) await this.#takeOverFrom(record);
    this.#acceptedRenewalId = record && renewalId(record);
    this.#lastCheckMs = this.#options.clock.now();
  }

  /** Takes over from the earlier process that wrote the writer record in the store, unless that process is still running. */
  async #takeOverFrom(record: WriterRecord): Promise<void> {
    const { files, writer, process, onOutdated } = this.#options;
    const saved = await files.readState().then((state) => (state?.writer === writer ? state : undefined));
    const count = record.renewal?.count ?? 0;
    const isOutdated = saved !== undefined && count > saved.count;
    const hasNotWrittenYet = this.#ownRenewalIds.length === 0;
    // This same process wrote the record, before its services were restarted.
    const hasRestartedServices =
      hasNotWrittenYet && !isOutdated && process !== undefined && isDeepStrictEqual(record.process, process);
    // A host that may be a clone normally waits, so that its original has time to boot. `snapshot --once` skips that wait, because the
    // command is interactive. It is recognised here by having no `onOutdated` callback.
    const mayBeClone =
      hasNotWrittenYet && onOutdated !== undefined && saved?.wrote?.host !== hostname() && isPossibleOriginal(record);
    const isKnownEnded = hasRestartedServices || saved?.outlived === renewalId(record);
    const isIdInUse = !isKnownEnded && (await this.#isInUse(record, mayBeClone));
    const refusal = await this.#applyRules({ isIdInUse }, record.host);
    if (refusal !== undefined) throw refusal;
    this.#renewalCount = Math.max(this.#renewalCount, count, saved?.count ?? 0);
    // A one-off backup goes on even with an outdated state directory.
    if (!isOutdated || onOutdated === undefined) return;
    await files.saveState({ writer, count, outlived: renewalId(record), isOutdated, wrote: saved.wrote });
    this.#stopAsOutdated();
  }

  #stopAsOutdated(): never {
    this.#outdatedError = stoppingError('The state directory is older than the repository');
    this.#options.onOutdated?.();
    throw this.#outdatedError;
  }

  /**
   * Returns whether another process still uses this daemon's id. If necessary, it waits to see whether the writer record is renewed.
   * After a power failure, this wait delays the first delta, but not the capture. Other machines may report `no-daemon` meanwhile. Each
   * restart begins the wait again, so several restarts in a row can cause `not-stored`.
   */
  async #isInUse(record: WriterRecord, mayBeClone: boolean): Promise<boolean> {
    const { store, writer, clock, signal, compare, onWaiting } = this.#options;
    const info = await store.stat(writerKey(record));
    if (info === undefined) return false;
    const nowMs = clock.now();
    // Waits until the record's next renewal is overdue, or for the boot of a possible original. A time in the future is capped at now.
    const entry = { ...info, modifiedAtMs: Math.min(info.modifiedAtMs, nowMs), writer, record };
    const renewalMs = isLiveWriter(entry, nowMs) ? renewalDueMs(entry) - nowMs : 0;
    const limitMs = record.host === hostname() ? SAME_HOST_WAIT_MS_MAX : Infinity;
    const timeoutMs = Math.max(Math.min(renewalMs, limitMs), mayBeClone ? ORIGINAL_BOOT_MS : 0);
    if (timeoutMs <= 0) return false;
    onWaiting(record.host);
    const seenEndRevisions = new Set<number>();
    const isAlive = async (): Promise<boolean> => {
      if (renewalId((await this.#readForeignRecord()) ?? record) !== renewalId(record)) return true;
      // The other process is also running if it uploads new deltas whose history differs from the local etcd. Such deltas may appear sooner
      // than its next renewal.
      const end = mayBeClone && renewalMs > 0 ? await compare().catch(() => undefined) : undefined;
      return end !== undefined && seenEndRevisions.add(end.revision).size > 1 && end.rows === 'other';
    };
    try {
      return (await pollUntil(isAlive, { everyMs: WATCH_PERIOD_MS, timeoutMs, clock, signal })) === true;
    } catch (error) {
      throw signal.aborted
        ? stoppingError('The daemon was stopped while it waited for the previously active daemon')
        : error;
    }
  }

  /** Returns the writer record that is stored under this daemon's id, unless this process wrote it. */
  async #readForeignRecord(): Promise<WriterRecord | undefined> {
    const { store, cluster, writer, clock } = this.#options;
    const place = this.#place;
    // A listing costs as much as twelve reads, so the known key is read directly. After a long pause, that key may be one that another
    // process has left behind, because it could not delete it.
    const [entry] =
      place !== undefined && clock.now() < place.untilMs
        ? await readWriters(store, cluster, [{ key: place.key, bytes: 0, modifiedAtMs: 0 }])
        : [await readWriter(store, { cluster, writer })];
    if (entry === undefined || this.#ownRenewalIds.includes(renewalId(entry.record))) return undefined;
    // Another process may move the record at any time.
    this.#place = undefined;
    return entry.record;
  }
}

/**
 * Builds the error for a daemon that is stopping. A task that ends with this error returns to its queue. The task is therefore not reported
 * as failed when the daemon starts again.
 */
function stoppingError(message: string): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message, facts: { stopping: 'process' } });
}

/** Returns a string that identifies one renewal of a writer record. That is its nonce, or `seenAt` if it has none. */
function renewalId({ renewal, seenAt }: WriterRecord): string {
  return renewal?.nonce ?? seenAt;
}
