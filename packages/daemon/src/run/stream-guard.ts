/**
 * Prevents the backlog in the private NATS from filling a disk that etcd may also use. As the disk fills, these steps are taken in turn:
 *
 * 1. Caches are deleted.
 * 2. When only the reserved disk space is left, capture pauses. Capture continues for a cluster whose event stream is short, because such a
 *    stream does not grow while uploads succeed.
 * 3. When the free space is only slightly more than one WAL file of etcd, capture pauses for short streams too.
 * 4. When etcd is about to run out of space for its next WAL file, the backlog is dropped, but only if that frees enough space for the
 *    file.
 *
 * Afterwards, the watcher catches up from etcd or from a full snapshot. Revisions that etcd has compacted in the meantime are reported as a
 * gap.
 */
import { lastEvent, streamFacts, trimEvents, type ClusterSpec } from '@etcd-ops/bus';
import {
  configuredReserve,
  EtcdOpsError,
  containsEtcd,
  freeUpSpace,
  monotonicMs,
  repeatEvery,
  WAL_FILE_BYTES,
  type FreeSpace,
} from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { noteDrop } from './state-problems.ts';

/** Even when only the reserved disk space is left, the event streams of all clusters together may use this many bytes. */
const SHORT_BYTES = 8 * 1024 * 1024;
/**
 * The additional free disk space that is required before a paused capture resumes. The margin prevents frequent restarts of the watch.
 * Restarts are costly, because etcd has to resend the missed changes each time.
 */
const RESUME_BYTES = 16 * 1024 * 1024;
/** How much disk space is kept free if etcd is known not to use this disk. This replaces the default reserved disk space. */
const WITHOUT_ETCD_BYTES = 64 * 1024 * 1024;
/**
 * Below this much free disk space, capture pauses even if the event stream is small. The value is more than one WAL file of etcd. With less
 * space, newly captured changes would have to be dropped to free space for that file.
 */
const FLOOR_BYTES = WAL_FILE_BYTES + SHORT_BYTES;
/**
 * Capture pauses below this much free space on a disk that etcd does not use. (`FLOOR_BYTES` applies to other disks.) Capture must pause
 * before even this disk is full, because a failed write stops the event stream until NATS is restarted.
 */
const FLOOR_WITHOUT_ETCD_BYTES = 1024 * 1024;
/** A margin for what other processes may write to the disk between two polls. */
const MARGIN_BYTES = 32 * 1024 * 1024;
/**
 * The longest wait for captured changes to be uploaded, before they may be dropped to free disk space. The usual wait is two delta periods.
 */
const UPLOAD_WAIT_MS_MAX = 20_000;
const POLL_MS = 500;
const WARN_EVERY_MS = 60_000;

interface Backlog {
  cluster: string;
  bytes: number;
  sequence: number;
}

/**
 * Returns whether etcd is about to run out of space for a WAL file, and dropping the backlog would free enough. The smaller the backlog,
 * the fuller the disk must be, because dropping a small backlog gains etcd little time.
 */
export function dropSavesEtcd(freeBytes: number, backlogBytes: number): boolean {
  return (
    freeBytes < WAL_FILE_BYTES + Math.min(backlogBytes, MARGIN_BYTES) && freeBytes + backlogBytes >= WAL_FILE_BYTES
  );
}

export class StreamGuard {
  readonly #context: ServiceContext;
  readonly #readFreeSpace: (directory: string, bytes: number) => Promise<FreeSpace>;
  readonly #containsEtcd: typeof containsEtcd;
  /** For each cluster whose capture is paused, the size of the frame that could not be written. */
  readonly #refusedBytes = new Map<string, number>();
  #warnedMs = -Infinity;

  constructor(context: ServiceContext, readFreeSpace = freeUpSpace, checkContainsEtcd = containsEtcd) {
    this.#context = context;
    this.#readFreeSpace = readFreeSpace;
    this.#containsEtcd = checkContainsEtcd;
  }

  /** Throws DISK_FAILED if a frame of `bytes` may not be written, which pauses the capture of that cluster. */
  async requireSpace(cluster: string, bytes: number): Promise<void> {
    const { bus, stateDir } = this.#context;
    const refusedBytes = this.#refusedBytes.get(cluster);
    // A paused cluster resumes only when its refused frame fits with a margin.
    const frameBytes = refusedBytes ?? bytes;
    const neededBytes = frameBytes + (refusedBytes === undefined ? 0 : RESUME_BYTES);
    // Ignore errors here, because `private-server-guard.ts` reports a missing state directory.
    const space = await this.#readFreeSpace(stateDir, neededBytes).catch(() => undefined);
    const hasNoEtcd = (): boolean => this.#containsEtcd(stateDir) === 'no';
    // The frame fits if the space is unknown, or if enough remains: the reserve, or else a smaller amount on a disk without etcd, unless
    // the user has set the reserve. A short stream may go on down to the floor.
    const fits =
      space === undefined ||
      space.freeBytes - neededBytes >= space.reserveBytes ||
      (space.freeBytes - neededBytes >= WITHOUT_ETCD_BYTES && configuredReserve() === undefined && hasNoEtcd()) ||
      (space.freeBytes - frameBytes >= (hasNoEtcd() ? FLOOR_WITHOUT_ETCD_BYTES : FLOOR_BYTES) &&
        this.#isShort(await streamFacts(bus, cluster)));
    if (fits) return void this.#refusedBytes.delete(cluster);
    this.#refusedBytes.set(cluster, frameBytes);
    throw new EtcdOpsError('DISK_FAILED', {
      message: {
        en: `The disk that contains ${stateDir} is full, except for the space that is reserved for etcd`,
        zh: `${stateDir} 所在的磁盘只剩下为 etcd 预留的空间`,
      },
      remedy: {
        en: 'Free up space on the disk of the state directory. If uploads are failing, fix the access to the store.',
        zh: '请释放该磁盘的空间；若上传失败，请修复对存储的访问。',
      },
      facts: { path: stateDir },
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    const poll = () => this.relieveDisk(signal).catch((error: unknown) => this.#warn(error, signal));
    await repeatEvery(poll, { everyMs: POLL_MS, clock, signal });
  }

  #warn(error: unknown, signal: AbortSignal): void {
    const { clock, logger } = this.#context;
    const nowMs = monotonicMs(clock);
    if (signal.aborted || nowMs - this.#warnedMs < WARN_EVERY_MS) return;
    this.#warnedMs = nowMs;
    logger.warn('disk-guard-failed', { error });
  }

  /** Drops the backlog, one cluster after another, for as long as etcd needs the disk space. */
  async relieveDisk(signal: AbortSignal): Promise<void> {
    const { bus, clusters, stateDir, clock, logger } = this.#context;
    const readFreeBytes = async (): Promise<number> => (await this.#readFreeSpace(stateDir, 0)).freeBytes;
    // Nothing is dropped while etcd has space for its next WAL file, or if it does not use this disk.
    if ((await readFreeBytes()) >= WAL_FILE_BYTES + MARGIN_BYTES || this.#containsEtcd(stateDir) === 'no') return;
    const skip = (error: unknown): Backlog[] => {
      this.#warn(error, signal);
      return [];
    };
    const found = await Promise.all(clusters.all().map((spec) => this.#findBacklog(spec, signal).catch(skip)));
    let backlogBytes = found.flat().reduce((sum, { bytes }) => sum + bytes, 0);
    for (const { cluster, bytes, sequence } of found.flat()) {
      if (signal.aborted || !dropSavesEtcd(await readFreeBytes(), backlogBytes)) return;
      await trimEvents(bus, cluster, sequence);
      backlogBytes -= bytes;
      logger.error('waiting-changes-dropped', { cluster, bytes });
      await noteDrop(stateDir, { bytes, atMs: clock.now() });
    }
  }

  /** Returns a cluster's backlog, provided that it is safe to drop. */
  async #findBacklog(spec: ClusterSpec, signal: AbortSignal): Promise<Backlog[]> {
    const { bus, etcd, clock } = this.#context;
    const facts = await streamFacts(bus, spec.name);
    const uploadWaitMs = Math.min(2 * spec.snapshots.deltaPeriodMs, UPLOAD_WAIT_MS_MAX);
    // Keep a stream that has only its last message, and changes so recent that they may be uploaded soon.
    if (facts.messages <= 1 || Date.parse(facts.firstStoredAt) > clock.now() - uploadWaitMs) return [];
    await using loan = await etcd.borrow(spec, { signal });
    const last = await lastEvent(bus, spec.name);
    const { head } = await loan.cluster.chooseForWatch({ signal });
    // Never drop the backlog if etcd is lost or was replaced, because the stream may then contain the only copy of these changes.
    // `last.last` is the last captured revision.
    if (last?.clusterId !== head.clusterId || head.revision < last.last) return [];
    return [{ cluster: spec.name, bytes: facts.bytes, sequence: last.sequence }];
  }

  /**
   * Returns whether an event stream is small enough for capture to continue on a nearly full disk. The check allows for the last message,
   * however large it is, because even a fully uploaded stream keeps that message.
   */
  #isShort({ bytes, messages }: { bytes: number; messages: number }): boolean {
    return messages <= 1 || bytes < SHORT_BYTES / this.#context.clusters.size;
  }
}
