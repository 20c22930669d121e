/**
 * Keeps the changes that wait in the private NATS from filling a disk that may be etcd's own. As the disk fills:
 *
 * 1. Caches are removed.
 * 2. At the reserve, the capture pauses. A short stream goes on, because it does not grow while the store works.
 * 3. Just above the space of one WAL file, a short stream pauses, too.
 * 4. When etcd is about to lack its next WAL file, the waiting changes are dropped, but only if that gives it one.
 *
 * The watcher then catches up from etcd or from a full. What etcd has compacted meanwhile is reported as a gap.
 */
import { lastEvent, streamFacts, trimEvents, type ClusterSpec } from '@etcd-ops/bus';
import {
  configuredReserve,
  EtcdOpsError,
  holdsEtcd,
  freeUpSpace,
  monotonicMs,
  repeatEvery,
  WAL_FILE_BYTES,
  type FreeSpace,
} from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { noteDrop } from './state-problems.ts';

/** The streams of all clusters may together take this much of the reserve. */
const SHORT_BYTES = 8 * 1024 * 1024;
/** A paused capture needs this much room to resume, because each new watch costs etcd a catch-up. */
const RESUME_BYTES = 16 * 1024 * 1024;
/** On a disk that is known to hold no etcd, this replaces the default reserve. */
const WITHOUT_ETCD_BYTES = 64 * 1024 * 1024;
/** A short stream leaves this much. It is more than a WAL file, so that changes are not captured only to be dropped. */
const FLOOR_BYTES = WAL_FILE_BYTES + SHORT_BYTES;
/** A write that fails stops the stream until NATS is restarted, so a disk without etcd has a floor, too. */
const FLOOR_WITHOUT_ETCD_BYTES = 1024 * 1024;
/** Others may write this much between two polls. */
const MARGIN_BYTES = 32 * 1024 * 1024;
/** Changes get two delta periods, and at most this time, to be stored before they may be dropped. */
const STORING_MS_MAX = 20_000;
const POLL_MS = 500;
const WARN_EVERY_MS = 60_000;

interface Backlog {
  cluster: string;
  bytes: number;
  sequence: number;
}

/** Returns whether etcd is about to lack a WAL file, and gets one by the drop. A small backlog buys little time, so it goes later. */
export function dropSavesEtcd(freeBytes: number, waitingBytes: number): boolean {
  return (
    freeBytes < WAL_FILE_BYTES + Math.min(waitingBytes, MARGIN_BYTES) && freeBytes + waitingBytes >= WAL_FILE_BYTES
  );
}

export class StreamGuard {
  readonly #context: ServiceContext;
  readonly #readRoom: (directory: string, bytes: number) => Promise<FreeSpace>;
  readonly #holdsEtcd: typeof holdsEtcd;
  /** The size of the frame that was refused, for each paused cluster. */
  readonly #refusedBytes = new Map<string, number>();
  #warnedMs = -Infinity;

  constructor(context: ServiceContext, readRoom = freeUpSpace, isOfEtcd = holdsEtcd) {
    this.#context = context;
    this.#readRoom = readRoom;
    this.#holdsEtcd = isOfEtcd;
  }

  /** @throws EtcdOpsError DISK_FAILED */
  async requireRoom(cluster: string, bytes: number): Promise<void> {
    const { bus, stateDir } = this.#context;
    const refusedBytes = this.#refusedBytes.get(cluster);
    const frameBytes = refusedBytes ?? bytes;
    const neededBytes = frameBytes + (refusedBytes === undefined ? 0 : RESUME_BYTES);
    // The guard of the private server reports a state directory that is gone.
    const room = await this.#readRoom(stateDir, neededBytes).catch(() => undefined);
    const hasNoEtcd = (): boolean => this.#holdsEtcd(stateDir) === 'no';
    const fits =
      room === undefined ||
      room.freeBytes - neededBytes >= room.reserveBytes ||
      (room.freeBytes - neededBytes >= WITHOUT_ETCD_BYTES && configuredReserve() === undefined && hasNoEtcd()) ||
      (room.freeBytes - frameBytes >= (hasNoEtcd() ? FLOOR_WITHOUT_ETCD_BYTES : FLOOR_BYTES) &&
        this.#isShort(await streamFacts(bus, cluster)));
    if (fits) return void this.#refusedBytes.delete(cluster);
    this.#refusedBytes.set(cluster, frameBytes);
    throw new EtcdOpsError('DISK_FAILED', {
      message: {
        en: `The disk of ${stateDir} is full up to the reserve that is kept for etcd`,
        zh: `${stateDir} 所在的磁盘只剩下为 etcd 预留的空间`,
      },
      remedy: {
        en: 'Free space there, or repair the store if changes wait for it. The capture then resumes by itself.',
        zh: '请腾出空间；若变更正在等待存储，请修复存储。之后捕获会自动继续。',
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
    logger.warn({ error }, 'Could not check or drop the changes that wait on this disk');
  }

  /** Drops the waiting changes of one cluster after the other, for as long as etcd needs their room. */
  async relieveDisk(signal: AbortSignal): Promise<void> {
    const { bus, clusters, stateDir, clock, logger } = this.#context;
    const readFreeBytes = async (): Promise<number> => (await this.#readRoom(stateDir, 0)).freeBytes;
    if ((await readFreeBytes()) >= WAL_FILE_BYTES + MARGIN_BYTES || this.#holdsEtcd(stateDir) === 'no') return;
    const skip = (error: unknown): Backlog[] => {
      this.#warn(error, signal);
      return [];
    };
    const found = await Promise.all(clusters.all().map((spec) => this.#findBacklog(spec, signal).catch(skip)));
    let waitingBytes = found.flat().reduce((sum, { bytes }) => sum + bytes, 0);
    for (const { cluster, bytes, sequence } of found.flat()) {
      if (signal.aborted || !dropSavesEtcd(await readFreeBytes(), waitingBytes)) return;
      await trimEvents(bus, cluster, sequence);
      waitingBytes -= bytes;
      logger.error({ cluster, bytes }, 'The disk is almost full; dropped the changes that waited for the store');
      await noteDrop(stateDir, { bytes, atMs: clock.now() });
    }
  }

  /** Returns the waiting changes of a cluster, if it can do without them. */
  async #findBacklog(spec: ClusterSpec, signal: AbortSignal): Promise<Backlog[]> {
    const { bus, etcd, clock } = this.#context;
    const facts = await streamFacts(bus, spec.name);
    const storingMs = Math.min(2 * spec.snapshots.deltaPeriodMs, STORING_MS_MAX);
    if (facts.messages <= 1 || Date.parse(facts.firstStoredAt) > clock.now() - storingMs) return [];
    await using loan = await etcd.borrow(spec, { signal });
    const last = await lastEvent(bus, spec.name);
    const { head } = await loan.cluster.chooseForWatch({ signal });
    // If etcd is lost or was replaced, the stream may hold the only copy of these changes.
    if (last?.clusterId !== head.clusterId || head.revision < last.last) return [];
    return [{ cluster: spec.name, bytes: facts.bytes, sequence: last.sequence }];
  }

  /** A drained stream keeps its last message, whatever its size. */
  #isShort({ bytes, messages }: { bytes: number; messages: number }): boolean {
    return messages <= 1 || bytes < SHORT_BYTES / this.#context.clusters.size;
  }
}
