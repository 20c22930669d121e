import type { WriterRecord } from '@etcd-ops/core';
import type { HistoryOutcome, ResponseHeader } from '@etcd-ops/etcd-client';
import type { StoredEnd } from './stored-end.ts';

/** The position of this host's etcd, from a linearizable read. */
export type EtcdSample = Pick<ResponseHeader, 'clusterId' | 'revision' | 'raftTerm'>;
type Writer = Pick<WriterRecord, 'timeline' | 'seenAt' | 'headRevision'>;

/** A comparison lists the repository, so a standby that is known to share the writer's etcd repeats it only after this many polls. */
const RECHECK_POLLS = 180;
/** The first new value may have come from etcd before the suspicion arose, so the proof needs a second one. */
const VALUES_FOR_PROOF = 3;

/**
 * Detects whether the etcd of a standby, or of a waiting fleet, has diverged from the one that the active daemon (the writer) backs up.
 * It reads no clock.
 *
 * A difference is only a suspicion, because the cluster may have been restored, and then the standby must take over. It becomes proof if
 * it lasts while the local etcd runs without a break and the writer goes on hearing from its own.
 */
export class DivergenceCheck {
  #series: { first: EtcdSample; now: EtcdSample; timeline?: number } | undefined;
  #last: { polls: number; seenAt: string; end: StoredEnd | undefined; verdict: HistoryOutcome } | undefined;
  /** What the writer has reported since the rows differ: the times of its etcd's answers, and the stored revisions. */
  #suspicion = { answers: new Set<string>(), ends: new Set<number>() };

  /** Adds a sample. A failed poll (undefined), a leader election or a lower revision starts a new series. */
  note(sample: EtcdSample | undefined): void {
    if (sample !== undefined && this.#series !== undefined && continues(this.#series.now, sample)) {
      this.#series.now = sample;
      if (this.#last !== undefined) this.#last.polls++;
      return;
    }
    this.#series = sample && { first: sample, now: sample };
    this.#last = undefined;
  }

  /** Returns whether a comparison could show something new. */
  isDue({ seenAt, headRevision }: Pick<WriterRecord, 'seenAt' | 'headRevision'>): boolean {
    if (this.#last === undefined) return true;
    const { end, verdict, polls } = this.#last;
    if (end?.rows === 'other' && verdict === 'unknown') return true;
    const isIdle = end?.rows !== 'other' && end?.revision === (headRevision ?? this.#series?.now.revision);
    return this.#last.seenAt !== seenAt && !isIdle && (verdict !== 'same' || polls >= RECHECK_POLLS);
  }

  /** Decides whether the writer backs up this etcd. Its record MUST have been read after the last sample. */
  judge({ timeline, seenAt, headRevision = Infinity }: Writer, stored: StoredEnd | undefined): HistoryOutcome {
    if (this.#series === undefined) return 'unknown';
    // A writer that has begun a new timeline no longer stands for the stored end.
    let end = stored !== undefined && timeline <= stored.timeline ? stored : undefined;
    // A restore with a raised revision leaves no rows to compare, but the writer's etcd then stays behind this one.
    if (end?.rows === 'unknown' && headRevision < this.#series.first.revision) end = { ...end, rows: 'other' };
    const isOfNewTimeline = end !== undefined && end.timeline > (this.#series.timeline ??= end.timeline);
    // Only rows written during the series prove `same`, because a clone has all earlier ones.
    const isSame = end?.rows === 'same' && (isOfNewTimeline || end.revision > this.#series.first.revision);
    const hasLasted =
      end?.rows === 'other' && this.#last?.end?.rows === 'other' && this.#last.end.timeline === end.timeline;
    if (!hasLasted) this.#suspicion = { answers: new Set(), ends: new Set() };
    const { answers, ends } = this.#suspicion;
    // A daemon that has not reached etcd since its start reports the time 0.
    if (answers.size < VALUES_FOR_PROOF && Date.parse(seenAt) !== 0) answers.add(seenAt);
    if (ends.size < VALUES_FOR_PROOF && end !== undefined) ends.add(end.revision);
    // Deltas alone may be a backlog from before a restore.
    const isProven = answers.size > 1 && Math.max(answers.size, ends.size) >= VALUES_FOR_PROOF;
    this.#last = { polls: 0, seenAt, end, verdict: isSame ? 'same' : isProven ? 'other' : 'unknown' };
    return this.#last.verdict;
  }
}

function continues(before: EtcdSample, now: EtcdSample): boolean {
  return now.clusterId === before.clusterId && now.raftTerm === before.raftTerm && now.revision >= before.revision;
}
