import type { WriterRecord } from '@etcd-ops/core';
import type { HistoryOutcome, ResponseHeader } from '@etcd-ops/etcd-client';
import type { StoredEnd } from './stored-end.ts';

/** The position of this host's etcd, from a linearizable read. */
export type EtcdSample = Pick<ResponseHeader, 'clusterId' | 'revision' | 'raftTerm'>;
type Writer = Pick<WriterRecord, 'timeline' | 'seenAt' | 'headRevision'>;

/** A comparison lists the repository, so a standby that is known to share the writer's etcd repeats it only after this many polls. */
const RECHECK_POLLS = 180;
/** The number of distinct reports that confirm a divergence. The second report may still predate the suspicion, so a third is needed. */
const REPORTS_TO_CONFIRM = 3;

/**
 * Detects whether the local etcd has diverged from the etcd that the active writer backs up. A standby and a waiting fleet both use it. It
 * compares no clocks.
 *
 * A single difference is only a suspicion, because the cluster may have been restored, and then a standby must take over. The divergence is
 * confirmed if the difference lasts while the local etcd runs without interruption and the active writer keeps getting answers from its own
 * etcd.
 */
export class DivergenceCheck {
  #series: { first: EtcdSample; now: EtcdSample; timeline?: number } | undefined;
  #last: { polls: number; seenAt: string; end: StoredEnd | undefined; verdict: HistoryOutcome } | undefined;
  /** What the active writer has reported since the first difference: the times of its etcd's answers, and the uploaded revisions. */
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

  /** Returns whether another comparison with the backups could change the verdict. */
  isDue({ seenAt, headRevision }: Pick<WriterRecord, 'seenAt' | 'headRevision'>): boolean {
    if (this.#last === undefined) return true;
    const { end, verdict, polls } = this.#last;
    if (end?.rows === 'other' && verdict === 'unknown') return true;
    const isIdle = end?.rows !== 'other' && end?.revision === (headRevision ?? this.#series?.now.revision);
    return this.#last.seenAt !== seenAt && !isIdle && (verdict !== 'same' || polls >= RECHECK_POLLS);
  }

  /** Decides whether the active writer backs up the local etcd. The writer's record MUST have been read after the last sample. */
  judge({ timeline, seenAt, headRevision = Infinity }: Writer, stored: StoredEnd | undefined): HistoryOutcome {
    if (this.#series === undefined) return 'unknown';
    // If the writer has begun a new timeline, the end of the backups no longer shows the history of its etcd.
    let end = stored !== undefined && timeline <= stored.timeline ? stored : undefined;
    // A restore with a revision bump leaves no changes to compare. The writer's etcd then stays behind the local one, which shows the
    // divergence.
    if (end?.rows === 'unknown' && headRevision < this.#series.first.revision) end = { ...end, rows: 'other' };
    const isOfNewTimeline = end !== undefined && end.timeline > (this.#series.timeline ??= end.timeline);
    // Only changes made during this series of samples confirm `same`, because a clone has all earlier changes too.
    const isSame = end?.rows === 'same' && (isOfNewTimeline || end.revision > this.#series.first.revision);
    const hasLasted =
      end?.rows === 'other' && this.#last?.end?.rows === 'other' && this.#last.end.timeline === end.timeline;
    if (!hasLasted) this.#suspicion = { answers: new Set(), ends: new Set() };
    const { answers, ends } = this.#suspicion;
    // A daemon that has not reached etcd since its start reports the time 0.
    if (answers.size < REPORTS_TO_CONFIRM && Date.parse(seenAt) !== 0) answers.add(seenAt);
    if (ends.size < REPORTS_TO_CONFIRM && end !== undefined) ends.add(end.revision);
    // New deltas alone confirm nothing, because they may be a backlog from before a restore.
    const isProven = answers.size > 1 && Math.max(answers.size, ends.size) >= REPORTS_TO_CONFIRM;
    this.#last = { polls: 0, seenAt, end, verdict: isSame ? 'same' : isProven ? 'other' : 'unknown' };
    return this.#last.verdict;
  }
}

function continues(before: EtcdSample, now: EtcdSample): boolean {
  return now.clusterId === before.clusterId && now.raftTerm === before.raftTerm && now.revision >= before.revision;
}
