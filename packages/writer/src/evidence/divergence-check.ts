import type { WriterRecord } from '@etcd-ops/core';
import type { HistoryOutcome, ResponseHeader } from '@etcd-ops/etcd-client';
import type { StoredEnd } from './stored-end.ts';

/** The position of this host's etcd, from a linearizable read. */
export type EtcdSample = Pick<ResponseHeader, 'clusterId' | 'revision' | 'raftTerm'>;
type Writer = Pick<WriterRecord, 'timeline' | 'seenAt' | 'headRevision'>;

/**
 * The number of polls between two comparisons with the backups, once a standby is known to use the same etcd cluster as the active writer.
 * Comparisons are rare because each one lists the repository.
 */
const RECHECK_POLLS = 180;
/**
 * How many distinct reports from the active daemon are needed to confirm that the histories have diverged. Two are not enough, because even
 * the second report may have been written before this host noticed the difference.
 */
const REPORTS_TO_CONFIRM = 3;

/**
 * Detects whether the local etcd has diverged from the etcd that the active writer (the daemon or fleet that holds the repository's lease)
 * backs up. Both a standby and a fleet that waits for the lease use this check. The check does not compare the clocks of different hosts.
 *
 * A single difference is only a suspicion: the cluster may have been restored, in which case a standby must take over. The divergence is
 * confirmed if the difference persists while both etcd clusters keep running. That is, the local etcd runs without interruption, and the
 * active writer keeps getting answers from the etcd that it backs up.
 */
export class DivergenceCheck {
  #series: { first: EtcdSample; now: EtcdSample; timeline?: number } | undefined;
  #last: { polls: number; seenAt: string; end: StoredEnd | undefined; verdict: HistoryOutcome } | undefined;
  /**
   * What the active writer has reported since the first difference was seen. `answers` has the times at which its etcd answered, and `ends`
   * has the last uploaded revisions.
   */
  #suspicion = { answers: new Set<string>(), ends: new Set<number>() };

  /**
   * Adds a sample of the local etcd's position. The series of samples starts again after a failed poll (undefined), a leader election or a
   * decrease of the revision.
   */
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
    // If the active daemon has started a new backup history (timeline), the last backed-up revision belongs to the previous history. That
    // revision says nothing about the etcd that the daemon backs up now.
    let end = stored !== undefined && timeline <= stored.timeline ? stored : undefined;
    // If the local etcd was restored with a revision bump, it has no changes to compare with the backups. The divergence can then be seen
    // from the revisions: the active writer's etcd stays behind the local etcd.
    if (end?.rows === 'unknown' && headRevision < this.#series.first.revision) end = { ...end, rows: 'other' };
    const isOfNewTimeline = end !== undefined && end.timeline > (this.#series.timeline ??= end.timeline);
    // A clone also has all changes from before it was cloned, so those changes prove nothing. The verdict `same` needs a matching change
    // that was made while this check was sampling the local etcd.
    const isSame = end?.rows === 'same' && (isOfNewTimeline || end.revision > this.#series.first.revision);
    const hasLasted =
      end?.rows === 'other' && this.#last?.end?.rows === 'other' && this.#last.end.timeline === end.timeline;
    if (!hasLasted) this.#suspicion = { answers: new Set(), ends: new Set() };
    const { answers, ends } = this.#suspicion;
    // Ignore the time 0, which a daemon reports if it has not reached etcd since it started.
    if (answers.size < REPORTS_TO_CONFIRM && Date.parse(seenAt) !== 0) answers.add(seenAt);
    if (ends.size < REPORTS_TO_CONFIRM && end !== undefined) ends.add(end.revision);
    // New deltas alone do not show that the writer's etcd is still running, because they may be a backlog from before a restore. So at
    // least two answers from that etcd are required.
    const isProven = answers.size > 1 && Math.max(answers.size, ends.size) >= REPORTS_TO_CONFIRM;
    this.#last = { polls: 0, seenAt, end, verdict: isSame ? 'same' : isProven ? 'other' : 'unknown' };
    return this.#last.verdict;
  }
}

function continues(before: EtcdSample, now: EtcdSample): boolean {
  return now.clusterId === before.clusterId && now.raftTerm === before.raftTerm && now.revision >= before.revision;
}
