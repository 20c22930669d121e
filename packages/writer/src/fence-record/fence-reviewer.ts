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
import { findFenceRule, type FenceEvidence, type FenceKind } from '../fence-rules.ts';

export interface FenceReviewerOptions {
  spec: Pick<ClusterSpec, 'name' | 'endpoints' | 'takeOver'>;
  clock: Pick<Clock, 'now'>;
  /**
   * How this installation fences itself when its etcd has a diverged history: with a local `file`, or with a `record` in the store. With
   * `file`, this class never creates such a record, but can still remove an existing one.
   */
  fence: FenceKind;
}

interface LocalEtcd {
  head: EtcdSample;
  compare: () => Promise<StoredEnd | undefined>;
}

export interface FenceReview {
  store: ObjectStore;
  writer: string;
  /** The etcd that this daemon or fleet backs up. It is undefined while that etcd does not respond. */
  etcd: LocalEtcd | undefined;
  signal: AbortSignal;
}

/**
 * Creates and lifts the fence record of a writer that is waiting for the repository's lease. This record fences a writer whose etcd has a
 * diverged history. Without it, that writer would take over the repository as soon as the active writer pauses.
 */
export class FenceReviewer {
  readonly #options: FenceReviewerOptions;
  readonly #divergence = new DivergenceCheck();

  constructor(options: FenceReviewerOptions) {
    this.#options = options;
  }

  /** Discards the samples of the local etcd, because only an uninterrupted series of samples counts as evidence of a divergence. */
  forget(): void {
    this.#divergence.note(undefined);
  }

  /** Collects the evidence once, and applies at most one rule of `fence-rules.ts`. @throws EtcdOpsError STORE_..., ETCD_..., CANCELLED. */
  async review({ store, writer, etcd, signal }: FenceReview): Promise<void> {
    const cluster = this.#options.spec.name;
    const request = { cluster, writer, signal };
    this.#divergence.note(etcd?.head);
    const entries = await readWriters(store, cluster, await listWriters(store, cluster, request), request);
    const other = lastWriter(entries.filter((entry) => entry.writer !== writer));
    // Without another writer, there is no conflict.
    if (other === undefined) return;
    const fence = await readFence(store, request);
    const state = fence === undefined ? 'free' : 'fenced';
    const clusterId = etcd?.head.clusterId.toString(16);
    const recordEvidence = this.#evidenceFromRecords(other, fence, clusterId);
    // First try the fencing rules with only the records in the store. Compare etcd with the backups only if no rule matches, because that
    // comparison has to list the repository.
    const rule =
      findFenceRule('record', state, recordEvidence) ??
      findFenceRule('record', state, {
        ...recordEvidence,
        ...(etcd && (await this.#evidenceFromEtcd(other, etcd, state, recordEvidence))),
      });
    // An existing fence is saved again, so that it records the current cluster id.
    if (rule?.to === 'fenced' && clusterId !== undefined) {
      await saveFence(store, request, {
        ...(fence ?? this.#createFence(entries, other, { writer, clusterId })),
        clusterId,
      });
    } else if (rule?.to === 'free' && fence !== undefined) {
      this.forget();
      await liftFence(store, request);
    }
  }

  #evidenceFromRecords(
    other: WriterEntry,
    fence: FenceRecord | undefined,
    clusterId: string | undefined,
  ): FenceEvidence {
    const { spec, clock } = this.#options;
    const nowMs = clock.now();
    return {
      isLiftedByUser: fence !== undefined && spec.takeOver === fence.id,
      isOtherRemoved: other.record.isRemoved === true && other.record.isSuspended !== true,
      isOtherActive: isLiveWriter(other, nowMs) && nowMs <= renewalDueMs(other),
      isEtcdReplaced: fence !== undefined && clusterId !== undefined && isEtcdReplaced(fence, { clusterId }),
    };
  }

  async #evidenceFromEtcd(
    { record, modifiedAtMs }: WriterEntry,
    etcd: LocalEtcd,
    state: 'free' | 'fenced',
    { isOtherActive }: FenceEvidence,
  ): Promise<FenceEvidence> {
    // This installation uses fence files, so it needs no evidence for creating a record.
    if (state === 'free' && this.#options.fence !== 'record') return {};
    // An inactive writer sends no reports that `DivergenceCheck` could use, so a single comparison decides.
    if (state === 'fenced' && isOtherActive !== true) return { rows: (await etcd.compare())?.rows };
    // A daemon or fleet that takes no deltas contacts etcd only for full snapshots, so the time of etcd's last response (`seenAt`) seldom
    // changes. Use the time at which it last renewed its lease instead.
    const report = record.deltaPeriodMs === 0 ? { ...record, seenAt: new Date(modifiedAtMs).toISOString() } : record;
    return this.#divergence.isDue(report) ? { history: this.#divergence.judge(report, await etcd.compare()) } : {};
  }

  #createFence(
    entries: readonly WriterEntry[],
    other: WriterEntry,
    { writer, clusterId }: { writer: string; clusterId: string },
  ): FenceRecord {
    const { spec, clock } = this.#options;
    const backsUpThisEtcd = ({ record }: WriterEntry): boolean =>
      record.clusterId === clusterId && record.endpoints.some((endpoint) => spec.endpoints.includes(endpoint));
    // A fleet gets a new ID when it loses its NATS data, so its earlier writer records may have a different ID. Such a record is recognised
    // by its etcd endpoints instead. That works only if the competing daemon or fleet uses different endpoints.
    const isOwnEarlier = (entry: WriterEntry): boolean =>
      entry.writer === writer || (backsUpThisEtcd(entry) && !backsUpThisEtcd(other));
    const wasDisplaced = entries.some((entry) => entry.record.state !== 'claims' && isOwnEarlier(entry));
    // The id begins with a letter, so that YAML reads it as a string.
    const id = `f${randomBytes(4).toString('hex')}`;
    return { version: 1, kind: 'fence', id, at: new Date(clock.now()).toISOString(), clusterId, wasDisplaced };
  }
}
