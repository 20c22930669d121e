/**
 * Keeps the changes that wait in the private NATS from filling a disk that may be etcd's own. As the disk fills:
 *
 * 1. Caches are removed.
 * 2. At the reserve, the capture pauses. A short stream still flows, because it does not grow while the store works.
 * 3. When etcd or another program has used up too much of the reserve, the waiting changes are dropped.
 *
 * The watcher then catches up from etcd or from a full. What etcd has compacted meanwhile is reported as a gap.
 */
import { lastEvent, streamFacts, trimEvents, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, isCriticallyFull, makeRoom, repeatEvery, type DiskRoom } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';

/** The streams of all clusters may together take this much of the reserve. */
const SHORT_BYTES = 8 * 1024 * 1024;
/** A paused capture needs this much room to resume, because each new watch costs etcd a catch-up. */
const RESUME_BYTES = 16 * 1024 * 1024;
/** Changes get two delta periods, and at most this time, to be stored before they may be dropped. */
const STORING_MS_MAX = 20_000;
const POLL_MS = 500;

export class StreamGuard {
  readonly #context: ServiceContext;
  readonly #readRoom: (directory: string, bytes: number) => Promise<DiskRoom>;
  /** The size of the frame that was refused, for each paused cluster. */
  readonly #refusedBytes = new Map<string, number>();

  constructor(context: ServiceContext, readRoom = makeRoom) {
    this.#context = context;
    this.#readRoom = readRoom;
  }

  /** @throws EtcdOpsError DISK_FAILED */
  async requireRoom(cluster: string, bytes: number): Promise<void> {
    const { bus, stateDir } = this.#context;
    const refusedBytes = this.#refusedBytes.get(cluster);
    const neededBytes = refusedBytes === undefined ? bytes : refusedBytes + RESUME_BYTES;
    // The guard of the private server reports a state directory that is gone.
    const room = await this.#readRoom(stateDir, neededBytes).catch(() => undefined);
    const fits =
      room === undefined ||
      room.freeBytes - neededBytes >= room.reserveBytes ||
      (!isCriticallyFull({ ...room, freeBytes: room.freeBytes - neededBytes }) &&
        this.#isShort(await streamFacts(bus, cluster)));
    if (fits) return void this.#refusedBytes.delete(cluster);
    this.#refusedBytes.set(cluster, refusedBytes ?? bytes);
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
    await repeatEvery(() => this.relieveDisk(signal).catch(() => undefined), { everyMs: POLL_MS, clock, signal });
  }

  /** Drops the waiting changes of one cluster after the other, for as long as the disk is critically full. */
  async relieveDisk(signal: AbortSignal): Promise<void> {
    for (const spec of this.#context.clusters.all()) {
      if (signal.aborted || !isCriticallyFull(await this.#readRoom(this.#context.stateDir, 0))) return;
      // The services report the failures of etcd and NATS.
      await this.#drop(spec, signal).catch(() => undefined);
    }
  }

  async #drop(spec: ClusterSpec, signal: AbortSignal): Promise<void> {
    const { bus, etcd, clock, logger } = this.#context;
    const facts = await streamFacts(bus, spec.name);
    const storingMs = Math.min(2 * spec.snapshots.deltaPeriodMs, STORING_MS_MAX);
    if (this.#isShort(facts) || Date.parse(facts.firstStoredAt) > clock.now() - storingMs) return;
    await using loan = await etcd.borrow(spec, { signal });
    const last = await lastEvent(bus, spec.name);
    const { head } = await loan.cluster.chooseForWatch({ signal });
    // If etcd is lost or was replaced, the stream may hold the only copy of these changes.
    if (last?.clusterId !== head.clusterId || head.revision < last.last) return;
    await trimEvents(bus, spec.name, last.sequence);
    logger.error(
      { cluster: spec.name, bytes: facts.bytes },
      'The disk is almost full; dropped the changes that waited for the store',
    );
  }

  /** A drained stream keeps its last message, whatever its size. */
  #isShort({ bytes, messages }: { bytes: number; messages: number }): boolean {
    return messages <= 1 || bytes < SHORT_BYTES / this.#context.clusters.size;
  }
}
