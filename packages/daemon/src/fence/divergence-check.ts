import { readInventoryHead, readInventory, type ObjectStore, type WriterRecord } from '@etcd-ops/core';
import { compareHistory, type EtcdMember, type HistoryOutcome } from '@etcd-ops/etcd-client';

/** The position of this host's etcd, from a linearizable read that had ended at `atMs`. */
export interface EtcdSample {
  atMs: number;
  clusterId: bigint;
  revision: number;
  raftTerm: bigint;
  /** It is absent where the credentials may not ask for it. */
  raftIndex?: bigint | number | undefined;
}

/** The end of the backups, compared with this host's etcd. */
export interface StoredEnd {
  timeline: number;
  revision: number;
  /** When a writer last captured a change; 0 if none has. */
  observedMs: number;
  /** Whether the local etcd has the `same` changes at that revision as the backups, `other` ones, or cannot tell (`unknown`). */
  rows: HistoryOutcome;
}

type Writer = Pick<WriterRecord, 'timeline' | 'seenAt' | 'headRevision'>;

/** Ten minutes of polls. */
const SAMPLES_MAX = 60;
/** A comparison lists the repository, so a standby that is known to share the writer's etcd seldom repeats it. */
const RECHECK_MS = 1_800_000;
/** The allowance for the clocks of two hosts. In a busy cluster, a small error would already make this etcd look ahead. */
const SKEW_MS = { idle: 2_000, busy: 300_000 };
const TIMEOUT_MS = 5_000;

/**
 * Detects whether a standby's etcd has diverged from the one that the active daemon (the writer) backs up, as on a cloned host.
 *
 * Different rows alone prove nothing, because the cluster may have been restored, and then the standby must take over. So the check keeps a
 * series of samples during which the local etcd ran without a break. A difference proves a second etcd only if the writer reached its own
 * etcd during that series.
 */
export class DivergenceCheck {
  #samples: EtcdSample[] = [];
  #first: EtcdSample | undefined;
  /** From the first comparison of the series: when the writer had last reached its etcd, and the timeline of the backups. */
  #baseline: { aliveMs: number; timeline: number } | undefined;
  /** The latest comparison. `equalAt` is the stored revision if no difference was found; `isProven` means that the verdict was `same`. */
  #last: { atMs: number; seenAt: string; equalAt: number | undefined; isProven: boolean } | undefined;

  /** Adds a sample. A failed poll (undefined), a leader election or a lower revision starts a new series. */
  note(sample: EtcdSample | undefined): void {
    const before = this.#samples.at(-1);
    if (sample === undefined || before === undefined || !continues(before, sample)) {
      this.#samples = [];
      this.#first = sample;
      this.#baseline = undefined;
      this.#last = undefined;
    }
    if (sample !== undefined) this.#samples = [...this.#samples.slice(1 - SAMPLES_MAX), sample];
  }

  /** No writer is alive when this host takes over. If it later yields to one, a single comparison therefore decides. */
  noteTakeover(): void {
    this.#baseline ??= { aliveMs: 0, timeline: Infinity };
    this.#last = undefined;
  }

  /** Returns whether a comparison could show something new. */
  isDue({ seenAt, headRevision }: Writer): boolean {
    const [last, now] = [this.#last, this.#samples.at(-1)];
    if (now === undefined || last === undefined) return now !== undefined;
    if (last.seenAt === seenAt) return false;
    const isIdle = last.equalAt === now.revision && (headRevision ?? now.revision) === now.revision;
    return !isIdle && (!last.isProven || now.atMs - last.atMs >= RECHECK_MS);
  }

  /**
   * Decides whether the writer backs up this etcd. Only rows written during the series prove `same`, because a clone has all earlier ones.
   */
  judge(writer: Writer, end: StoredEnd | undefined): HistoryOutcome {
    const [first, now] = [this.#first, this.#samples.at(-1)];
    if (first === undefined || now === undefined) return 'unknown';
    const aliveMs = Math.max(Date.parse(writer.seenAt), end?.observedMs ?? 0);
    const baseline = (this.#baseline ??= { aliveMs, timeline: end?.timeline ?? Infinity });
    this.#last = { atMs: now.atMs, seenAt: writer.seenAt, equalAt: undefined, isProven: false };
    // A writer that has begun a new timeline no longer stands for the stored end.
    if (end === undefined || writer.timeline > end.timeline) return 'unknown';
    if (end.rows === 'other' || this.#isAhead(writer, end)) {
      return aliveMs > Math.max(first.atMs, baseline.aliveMs) ? 'other' : 'unknown';
    }
    const isProven = end.rows === 'same' && (end.revision > first.revision || end.timeline > baseline.timeline);
    this.#last = { ...this.#last, equalAt: end.revision, isProven };
    return isProven ? 'same' : 'unknown';
  }

  /**
   * Detects that this host saw a higher revision before the writer saw a lower one. That proves two etcds, because revisions never
   * decrease.
   */
  #isAhead({ seenAt, headRevision = Infinity }: Writer, end: StoredEnd): boolean {
    const seenMs = Math.min(Date.parse(seenAt), this.#samples.at(-1)!.atMs);
    const skewMs = SKEW_MS[headRevision === end.revision ? 'idle' : 'busy'];
    return this.#samples.some(({ atMs, revision }) => revision > headRevision && atMs + skewMs < seenMs);
  }
}

function continues(before: EtcdSample, now: EtcdSample): boolean {
  return (
    now.clusterId === before.clusterId &&
    now.raftTerm === before.raftTerm &&
    now.revision >= before.revision &&
    (now.raftIndex ?? 0) >= (before.raftIndex ?? 0)
  );
}

/**
 * Compares the end of the backups with a member. It needs no key, and returns undefined where nothing is stored.
 * @throws EtcdOpsError STORE_..., ETCD_..., CANCELLED.
 */
export async function compareStoredEnd(
  store: ObjectStore,
  cluster: string,
  { member, signal }: { member: EtcdMember; signal: AbortSignal },
): Promise<StoredEnd | undefined> {
  const inventory = await readInventory(store, cluster, { signal });
  const end = await readInventoryHead(store, inventory, { signal });
  if (end === undefined || end.timeline < end.newestTimeline) return undefined;
  const { timeline, revision } = end;
  const stored = { timeline, revision, observedMs: inventory.timelines.at(-1)?.deltas.at(-1)?.lastObservedMs ?? 0 };
  // After this read, a member of the same cluster has applied all that is stored.
  const head = await member.linearizableRead();
  if (head.clusterId !== end.clusterId || head.revision < revision) return { ...stored, rows: 'other' };
  const rows = await compareHistory(member, end, { signal, timeoutMs: TIMEOUT_MS });
  // A compaction at the revision itself may have removed its tombstones.
  const isIncomplete = rows === 'other' && (await member.readAt(revision - 1)) !== 'ok';
  return { ...stored, rows: isIncomplete ? 'unknown' : rows };
}
