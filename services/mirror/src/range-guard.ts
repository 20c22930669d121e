import { keyText, type Clock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { isRepairRequested, type KeyMapping, type MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import { checkpointGone, rangeChanged } from './claim-range.ts';
import { ForeignWrites } from './foreign-writes.ts';
import type { MirrorMetrics } from './metrics.ts';
import { RequestsChanged } from './state-copier.ts';

/** How long to wait for etcd to report earlier writes of other clients. */
const FOREIGN_WAIT_MS = 3_000;
/**
 * How long to wait for etcd to report other clients' writes when the mirror starts, and before a copy. This wait is longer, because the
 * watch may have to be reopened, or the names of all keys may have to be read.
 */
const PATIENT_WAIT_MS = 60_000;

export interface RangeGuardOptions {
  /** The client of the target cluster. */
  keys: EtcdKeys;
  mapping: KeyMapping;
  foreignWrites: 'refuse' | 'overwrite' | 'report';
  /** Returns whether leases of the mirror have expired. etcd then deletes their keys, which looks like a write by another client. */
  hasLostLeases: () => Promise<boolean>;
  clock: Clock;
  logger: Logger;
  metrics: MirrorMetrics;
}

/**
 * Handles writes by other clients to the mirrored range of the target. Depending on `foreignWrites`, the mirror stops (`refuse`), resyncs
 * the range (`overwrite`), or only logs them (`report`). The checks return `changed` if the range must be compared with the source and
 * resynced, and `equal` otherwise.
 */
export class RangeGuard implements Disposable {
  readonly #options: RangeGuardOptions;
  readonly #target: MirrorTarget;
  #foreign: ForeignWrites | undefined;
  #isTakenOver = false;
  /** Whether `--replace` is in effect. It allows overwriting what other clients wrote before the copy begins. */
  #isReplacing = false;

  constructor(target: MirrorTarget, options: RangeGuardOptions) {
    this.#target = target;
    this.#options = options;
  }

  [Symbol.dispose](): void {
    this.#foreign?.[Symbol.dispose]();
  }

  /** Marks a revision as written by this mirror. `repeated` lists the keys that an earlier attempt may have written, too. */
  claim(revision: number, repeated?: readonly Uint8Array[]): void {
    this.#foreign?.claim(revision, repeated);
  }

  /** Starts to watch for writes since the checkpoint was written. `head` is the target's revision when the checkpoint was read. */
  watch(head = this.#target.checkpointRevision): void {
    const { keys, mapping, clock } = this.#options;
    this.#foreign?.[Symbol.dispose]();
    this.#foreign = new ForeignWrites(keys, { mapping, since: this.#target.checkpointRevision, head, clock });
    this.#foreign.start();
    this.#isReplacing = false;
  }

  /**
   * Starts to watch the mirrored range, and checks whether other clients wrote to it while the mirror was not running. Without this check,
   * a resync would overwrite their writes unnoticed. `replace` skips the check, because the user wants those writes to be overwritten.
   * @throws The same errors as the method `judge`.
   */
  async begin(head: number, { replace }: { replace: boolean }): Promise<'equal' | 'changed'> {
    const { checkpoint } = this.#target;
    if (checkpoint === undefined || checkpoint.copying === true) return 'equal';
    this.watch(head);
    this.#isReplacing = replace;
    return await this.judgeUpTo(head, { isPatient: true, isDue: checkpoint.mustCompare === true });
  }

  /**
   * Reloads the checkpoint and the user's commands from the target. If another process of this mirror has advanced the checkpoint, its
   * writes are not treated as writes by other clients, and the watch restarts at the new checkpoint. Returns `changed` if the range must be
   * resynced.
   * @throws EtcdOpsError MIRROR_RANGE_CHANGED if the other process found a write by another client, or the checkpoint is missing.
   */
  async reload(): Promise<'equal' | 'changed'> {
    const previousRevision = this.#target.checkpointRevision;
    const head = await this.#target.load();
    const { checkpoint, checkpointRevision, isOwn } = this.#target;
    if (checkpoint === undefined && previousRevision > 0) throw checkpointGone();
    // The checkpoint is known if it is unchanged, or if this process has advanced it. An older checkpoint of this process is not known: it
    // means that the target was restored from a backup.
    const isKnown = checkpointRevision === previousRevision || (isOwn && checkpointRevision > previousRevision);
    if (checkpoint === undefined || isKnown) return 'equal';
    this.#isTakenOver = true;
    this.watch(head);
    const { foreignWrites } = this.#options;
    if (checkpoint.changedKey === undefined || foreignWrites === 'report') {
      return checkpoint.mustCompare === true ? 'changed' : 'equal';
    }
    if (foreignWrites === 'overwrite') return 'changed';
    throw rangeChanged(checkpoint.changedKey);
  }

  /** Returns whether the last `reload` found a checkpoint from another process of this mirror, and resets that flag. */
  takeTakeover(): boolean {
    const isTakenOver = this.#isTakenOver;
    this.#isTakenOver = false;
    return isTakenOver;
  }

  /**
   * Checks for writes by other clients. It waits for the watch to reach the mirror's latest transaction, so that a lagging watch cannot
   * hide such writes.
   */
  async judge({ isDue = false } = {}): Promise<'equal' | 'changed'> {
    return await this.judgeUpTo(this.#target.othersRevision, { isDue });
  }

  /**
   * Waits until the watch has delivered all events up to a revision, and checks them for writes by other clients. Returns `changed` if the
   * range must be resynced. MUST be called while no transaction is in flight.
   * @param options `isDue` says that a resync is already due.
   * @throws EtcdOpsError MIRROR_RANGE_CHANGED, or RequestsChanged if another process of this mirror has written.
   */
  async judgeUpTo(revision: number, { isPatient = false, isDue = false } = {}): Promise<'equal' | 'changed'> {
    const { foreignWrites, logger, metrics } = this.#options;
    // Skip the check while the range is being overwritten by `--replace`, a repair or a copy. After an interrupted copy, the mirror cannot
    // tell its own writes from those of other clients, because it does not know which of its transactions succeeded. The next copy starts a
    // new watch.
    if (this.#isReplacing || isRepairRequested(this.#target) || this.#target.checkpoint?.copying === true) {
      return 'equal';
    }
    await this.#foreign?.reach(revision, isPatient ? PATIENT_WAIT_MS : FOREIGN_WAIT_MS);
    const otherWrites = this.#foreign?.take() ?? [];
    if (otherWrites.length === 0) return 'equal';
    // Ignore deletions if leases have expired, because etcd itself deletes the keys of an expired lease. Also ignore them if a resync is
    // already due, because expired leases may be the reason for that resync.
    const ignoresDeletions = isDue || (await this.#options.hasLostLeases());
    const [first, ...more] = ignoresDeletions ? otherWrites.filter(({ isDeletion }) => !isDeletion) : otherWrites;
    // Only deletions were found, and they were ignored. A resync writes their keys again.
    if (first === undefined) return 'changed';
    if (await this.#target.isTakenOver()) throw new RequestsChanged();
    const key = keyText(first.key);
    metrics.foreign(more.length + 1);
    logger.warn('mirror-foreign-write', { key, revision: first.revision, more: more.length });
    if (foreignWrites === 'report') return 'equal';
    if (foreignWrites === 'overwrite') return 'changed';
    // The key is recorded in the checkpoint, so that a restarted mirror refuses to continue too.
    const { version: _, writer: __, ...checkpoint } = this.#target.checkpoint!;
    await this.#target.advance([], { ...checkpoint, changedKey: key });
    throw rangeChanged(key);
  }
}
