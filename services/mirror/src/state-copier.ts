import { EtcdOpsError, keyText, retry, systemClock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  type Checkpoint,
  checkpointKey,
  comparePages,
  type Difference,
  type KeyMapping,
  type MirrorTarget,
  type NewCheckpoint,
  type ReadableState,
  type Skip,
  type SourceState,
  tooLarge,
} from '@etcd-ops/etcd-client/mirror-records';
import { CopyPace } from './copy-pace.ts';
import { writeDifferences } from './copy-state.ts';
import type { MirrorLeases } from './mirror-leases.ts';
import { LIMITS_DEFAULT, type TransactionLimits } from './plan-transaction.ts';
import { selfMirrorError, refuseSource, unlessDenied } from './refuse-source.ts';
import { withoutSavedKeys } from './saved-keys.ts';
import { SkippedChanges } from './skipped-changes.ts';

/** Another process changed the mirror's checkpoint or its stored requests. Both must be read again. */
export class RequestsChanged extends EtcdOpsError {
  constructor() {
    super('MIRROR_RANGE_OCCUPIED', {
      message:
        "Another process is running the same mirror, or has changed the mirror's state with a command such as pause",
      remedy: {
        en: 'See `etcd-ops mirror status`. Let only one process run each mirror. When you start the mirror again, it continues where it stopped.',
        zh: '请查看 `etcd-ops mirror status`。每个镜像只应由一个进程运行；下次运行会从这里继续。',
      },
    });
  }
}

export interface StateCopierOptions {
  /** The name of the mirror. */
  name: string;
  cluster: string;
  mapping: KeyMapping;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  target: MirrorTarget;
  leases: MirrorLeases;
  leaseMode: 'keep' | 'none';
  leaseUnknownTtlSeconds: number;
  /** The user has confirmed that source and target are different clusters. */
  isOtherCluster: boolean;
  signal: AbortSignal;
  /** Called just before the copy starts writing, which can be minutes after the target was checked. It throws to refuse the copy. */
  beforeBegin: (state: ReadableState) => Promise<void>;
  /** Called before each transaction. */
  onPlanned?: ((differences: readonly Difference[]) => void) | undefined;
  /** Called once the copy has begun. From then on, a transaction that an earlier mirror process still has in flight cannot succeed. */
  onBegun: () => void;
}

/** Makes the mirrored range of the target equal to a state of the source, whatever the range contained before. */
export class StateCopier {
  readonly #options: StateCopierOptions;
  #limits: TransactionLimits = LIMITS_DEFAULT;

  constructor(options: StateCopierOptions) {
    this.#options = options;
  }

  /**
   * Compares source and target, and writes the differences in key order. Until it has finished, the checkpoint says `copying`, and the
   * target has a mix of old and new keys. Returns the number of keys written.
   * @param base The state of the source at the checkpoint. If it is given, the copy leaves out the changes that were skipped up to that
   * state.
   * @param skips The skips that `base` does not cover. Their keys are looked up in the source's history, and are left out too.
   */
  async copy(state: SourceState, base?: SourceState, skips: readonly Skip[] = []): Promise<number> {
    const { cluster, mapping, keys, target, leases, leaseMode, signal, beforeBegin, onBegun } = this.#options;
    const { clusterId, timeline, revision, observedMs } = state;
    this.#refuseOtherCluster(state);
    const isAtOtherState = this.#isAtOtherState(state);
    const newCheckpoint: NewCheckpoint = {
      source: { cluster, clusterId, timeline },
      prefix: keyText(mapping.prefix),
      toPrefix: keyText(mapping.toPrefix),
      leases: leaseMode,
      revision,
      ...(observedMs === undefined ? {} : { observedMs }),
    };
    const { repair: requestedRepair } = target.requests;
    const previous = target.checkpoint;
    const skipped = base && (await this.#skippedUpTo(base));
    await using readable = await state.open(signal);
    const canProbeSource = await this.#canProbeSource(state, readable);
    // The target must not be its own source. If the source cannot be probed for the new checkpoint below, it is checked now by other means.
    if (!canProbeSource && mapping.overlapsItself) await refuseSource(state, readable, this.#options);
    await beforeBegin(readable);
    const baseField = base && { skippedUpTo: { timeline: base.timeline, revision: base.revision } };
    // Mark the target as being copied. `advance` without writes stores only the checkpoint.
    if ((await target.advance([], { ...newCheckpoint, ...baseField, copying: true })) !== 'done') {
      throw new RequestsChanged();
    }
    onBegun();
    if (canProbeSource) await this.#refuseSelfMirror(readable, previous);
    else if (isAtOtherState) await this.#renewTtls(readable);
    await leases.forgetExpired();
    const isSameLease = (sourceLease: bigint, targetLease: bigint): boolean => leases.isSame(sourceLease, targetLease);
    const all = comparePages({ moment: readable, keys, mapping, isSameLease, signal });
    const differences =
      previous === undefined ? all : withoutSavedKeys(all, { state, readable, checkpoint: previous, skips, mapping });
    // The pace slows the copy down while other clients write to the target.
    const pace = new CopyPace(target.checkpointRevision - leases.grants, systemClock);
    const written = await writeDifferences(skipped?.without(differences) ?? differences, {
      limits: this.#limits,
      pace,
      write: async (batch) => await this.#write(batch, readable, pace),
    });
    const finished: NewCheckpoint = {
      ...newCheckpoint,
      ...(requestedRepair === undefined ? {} : { repaired: requestedRepair }),
    };
    // If leases expired during the copy, etcd has deleted their keys at the target, so another resync is needed.
    const finalCheckpoint: NewCheckpoint = leases.hasLost ? { ...finished, mustCompare: true } : finished;
    if ((await target.advance([], finalCheckpoint)) !== 'done') throw new RequestsChanged();
    return written;
  }

  async #skippedUpTo(base: SourceState): Promise<SkippedChanges> {
    const { keys, mapping, signal } = this.#options;
    await using moment = await base.open(signal);
    return await SkippedChanges.find({ moment, keys, mapping, signal });
  }

  /**
   * Refuses a source whose cluster id has changed within one timeline. A restore may change the cluster id, but it also begins a new
   * timeline. A change without a new timeline therefore means that the repository holds the backups of a different cluster.
   */
  #refuseOtherCluster({ timeline, clusterId }: SourceState): void {
    const source = this.#options.target.checkpoint?.source;
    if (source === undefined || source.timeline !== timeline || source.clusterId === clusterId) return;
    throw new EtcdOpsError('MIRROR_RANGE_OCCUPIED', {
      message: {
        en: `The target mirrors the cluster ${source.clusterId}, but the source that you specified is a different cluster, with the ID ${clusterId}`,
        zh: `目标镜像的是集群 ${source.clusterId}，而源是 ${clusterId}`,
      },
      facts: { key: keyText(this.#options.mapping.toPrefix) },
      remedy: {
        en: 'Check that --bucket and --cluster-name, or --endpoints, name the right source. To mirror a second source, give this mirror its own --mirror-name and --to-prefix. If you use --from-cluster and the source cluster was restored, add --replace.',
        zh: '请检查 --bucket 与 --cluster-name，或 --endpoints；也可为此镜像指定单独的名称与前缀。使用 --from-cluster 且源做过恢复时，请加上 --replace。',
      },
    });
  }

  /**
   * Returns whether the target's checkpoint differs from the given source state. If the two are equal, lease TTLs must not be reloaded from
   * the backup, because the backup may be missing a TTL that the mirror learned later.
   */
  #isAtOtherState({ timeline, revision }: SourceState): boolean {
    const checkpoint = this.#options.target.checkpoint;
    if (checkpoint === undefined || checkpoint.copying === true) return true;
    return checkpoint.source.timeline !== timeline || checkpoint.revision !== revision;
  }

  /** Reloads the lease TTLs from the copied state. In the changes that a copy skips, a lease id may have got a different TTL. */
  async #renewTtls(readable: ReadableState): Promise<void> {
    const { leases, target } = this.#options;
    for (const sourceLease of leases.sources) {
      const ttlSeconds = await readable.leaseTtlSeconds(sourceLease);
      if (ttlSeconds !== undefined) leases.learn(sourceLease, ttlSeconds);
    }
    if ((await leases.moveRegranted(target)) === 'changed') throw new RequestsChanged();
  }

  /**
   * Returns whether the checkpoint key can be read from the running source, which shows for certain whether source and target are the same
   * cluster.
   */
  async #canProbeSource({ isLive }: SourceState, readable: ReadableState): Promise<boolean> {
    if (isLive !== true) return false;
    const key = checkpointKey(this.#options.name);
    // The array distinguishes a missing key from a denied read, which gives undefined.
    return (await unlessDenied(async () => [await readable.get(key)])) !== undefined;
  }

  /**
   * Rejects a copy of a cluster into its own mirrored range. Source and target are the same cluster if the source has the checkpoint that
   * was just written to the target.
   */
  async #refuseSelfMirror(readable: ReadableState, previous: Checkpoint | undefined): Promise<void> {
    const { name, keys, target, mapping, signal } = this.#options;
    if (!mapping.overlapsItself) return;
    const key = checkpointKey(name);
    const atSource = await readable.get(key);
    if (atSource === undefined || !target.isOwnCheckpoint(key, atSource.value)) return;
    // Remove the new checkpoint. Otherwise a later run that reads backups would assume that the copy had passed this check, and would
    // continue it.
    if (previous === undefined) await retry(() => keys.write([], [{ key, value: undefined, lease: 0n }]), { signal });
    else await target.advance([], previous);
    throw selfMirrorError(mapping);
  }

  /** Writes one batch. If etcd refuses the batch because a lease is missing or the request is too large, it is retried in halves. */
  async #write(batch: readonly Difference[], state: ReadableState, pace: CopyPace): Promise<void> {
    const { leases, target, leaseUnknownTtlSeconds, signal } = this.#options;
    const ttlOf = async (lease: bigint): Promise<number> =>
      (await state.leaseTtlSeconds(lease)) ?? leaseUnknownTtlSeconds;
    this.#options.onPlanned?.(batch);
    const writes = await leases.writesOf(batch, ttlOf);
    const sentMs = performance.now();
    pace.sending();
    const { outcome, revision } = await target.write(writes);
    // Subtract the revisions that the mirror created by storing its lease records, so that they do not count as writes by other clients.
    const pauseMs = pace.answered(revision - leases.grants, performance.now() - sentMs);
    if (pauseMs > 0) await systemClock.sleep(pauseMs, signal);
    if (outcome === 'done') return;
    if (outcome === 'changed') throw new RequestsChanged();
    if (outcome === 'no-lease') await leases.checkLost();
    else if (batch.length === 1) throw tooLarge(writes[0]!);
    // The batch was too large. Lower the limits for the next copy. The other batches of this copy keep their size, and are split if they
    // fail.
    else this.#limits = { changes: Math.ceil(batch.length / 2), bytes: Math.ceil(this.#limits.bytes / 2) };
    const half = Math.ceil(batch.length / 2);
    await this.#write(batch.slice(0, half), state, pace);
    if (half < batch.length) await this.#write(batch.slice(half), state, pace);
  }
}
