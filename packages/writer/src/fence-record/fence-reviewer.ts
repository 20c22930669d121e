/**
 * Keeps a writer that waits beside another history from taking the repository when the other writer, its *rival*,
 * pauses. The evidence is that of a standby's fence: `DivergenceCheck` sets it, and it lapses when this etcd is
 * replaced or agrees with the backups. `RepositoryClaim` and `otherWriters` enforce it.
 */
import { randomBytes } from 'node:crypto';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  isLiveWriter,
  lastWriter,
  liftFence,
  listWriters,
  readFence,
  readWriters,
  renewalDueMs,
  saveFence,
  type Clock,
  type FenceRecord,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';
import { DivergenceCheck, type EtcdSample } from '../evidence/divergence-check.ts';
import { isEtcdReplaced, type StoredEnd } from '../evidence/stored-end.ts';

export interface FenceReviewerOptions {
  spec: Pick<ClusterSpec, 'name' | 'endpoints' | 'takeOver'>;
  clock: Pick<Clock, 'now'>;
  /** It is false for a daemon with --standby, whose election sets a fence in its state directory. */
  setsFence: boolean;
}

export interface FenceReview {
  store: ObjectStore;
  writer: string;
  /** It is undefined while this writer's etcd does not answer. */
  etcd: { head: EtcdSample; compare: () => Promise<StoredEnd | undefined> } | undefined;
  signal: AbortSignal;
}

export class FenceReviewer {
  readonly #options: FenceReviewerOptions;
  readonly #divergence = new DivergenceCheck();

  constructor(options: FenceReviewerOptions) {
    this.#options = options;
  }

  /** Drops the evidence, because it counts only without a break. */
  forget(): void {
    this.#divergence.note(undefined);
  }

  /**
   * Looks at the rival once, and sets or lifts the fence.
   * @throws EtcdOpsError STORE_..., ETCD_..., CANCELLED.
   */
  async review(review: FenceReview): Promise<void> {
    const { store, writer, etcd, signal } = review;
    const cluster = this.#options.spec.name;
    const own = { cluster, writer, signal };
    this.#divergence.note(etcd?.head);
    const entries = await readWriters(store, cluster, await listWriters(store, cluster, own), own);
    const rival = lastWriter(entries.filter((entry) => entry.writer !== writer));
    if (rival === undefined) return;
    const fence = await readFence(store, own);
    const next = await (fence ? this.#reviewFenced(fence, rival, review) : this.#reviewFree(entries, rival, review));
    if (next === fence) return;
    if (next !== undefined) return await saveFence(store, own, next);
    this.forget();
    await liftFence(store, own);
  }

  async #reviewFree(entries: WriterEntry[], rival: WriterEntry, review: FenceReview): Promise<FenceRecord | undefined> {
    const { spec, clock, setsFence } = this.#options;
    const { etcd, writer } = review;
    if (!setsFence || etcd === undefined || hasLeft(rival)) return undefined;
    if ((await this.#judge(rival, etcd)) !== 'other') return undefined;
    const clusterId = etcd.head.clusterId.toString(16);
    const isOfThisEtcd = ({ record }: WriterEntry): boolean =>
      record.clusterId === clusterId && record.endpoints.some((endpoint) => spec.endpoints.includes(endpoint));
    // A fleet has a new id after the loss of its NATS. The addresses say nothing if the rival has the same ones.
    const wasDisplaced = entries.some(
      (entry) =>
        entry.record.state !== 'claims' && (entry.writer === writer || (isOfThisEtcd(entry) && !isOfThisEtcd(rival))),
    );
    // With a letter first, YAML reads the id as text.
    const id = `f${randomBytes(4).toString('hex')}`;
    return { version: 1, kind: 'fence', id, at: new Date(clock.now()).toISOString(), clusterId, wasDisplaced };
  }

  async #reviewFenced(fence: FenceRecord, rival: WriterEntry, { etcd }: FenceReview): Promise<FenceRecord | undefined> {
    const { spec, clock } = this.#options;
    if (spec.takeOver === fence.id || hasLeft(rival)) return undefined;
    if (etcd === undefined) return fence;
    const clusterId = etcd.head.clusterId.toString(16);
    const isAtWork = isLiveWriter(rival, clock.now()) && clock.now() <= renewalDueMs(rival);
    // A rehearsal that is restored again beside its rival would be unfenced until the next proof.
    if (isEtcdReplaced(fence, { clusterId })) return isAtWork ? { ...fence, clusterId } : undefined;
    const history = isAtWork ? await this.#judge(rival, etcd) : (await etcd.compare())?.rows;
    return history === 'same' ? undefined : fence;
  }

  async #judge({ record, modifiedAtMs }: WriterEntry, etcd: NonNullable<FenceReview['etcd']>) {
    // A writer without deltas hears from etcd only at its fulls, so its renewals are its signs of life.
    const heard = record.deltaPeriodMs === 0 ? { ...record, seenAt: new Date(modifiedAtMs).toISOString() } : record;
    return this.#divergence.isDue(heard) ? this.#divergence.judge(heard, await etcd.compare()) : 'unknown';
  }
}

/** Whoever removes the old backup has given the order for a move. */
function hasLeft({ record }: WriterEntry): boolean {
  return record.isRemoved === true && record.isSuspended !== true;
}
