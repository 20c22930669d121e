import type { WriterRecord } from '@etcd-ops/core';
import type { HistoryOutcome, ResponseHeader } from '@etcd-ops/etcd-client';
import type { StoredEnd } from './stored-end.ts';

/** The position of this host's etcd, from a linearizable read. */
export type EtcdSample = Pick<ResponseHeader, 'clusterId' | 'revision' | 'raftTerm'>;
type Writer = Pick<WriterRecord, 'timeline' | 'seenAt' | 'headRevision'>;

/**
 * How many polls a standby lets pass between two comparisons of its etcd with the backups, once it is known to use the same etcd cluster as
 * the active daemon. Comparisons are rare because each one lists the repository.
 */
const RECHECK_POLLS = 180;
/**
 * How many distinct reports from the active daemon are needed to confirm that its etcd and the local etcd have diverged. Two are not
 * enough, because even the second report may have been written before this host noticed the difference.
 */
const REPORTS_TO_CONFIRM = 3;

/**
 * Detects whether the local etcd has diverged from the etcd that the active writer backs up. Both a standby and a fleet that waits for the
 * lease use this check. The check does not compare the clocks of different hosts.
 *
 * A single difference is only a suspicion: the cluster may have been restored, in which case a standby must take over. The divergence is
 * confirmed if the difference persists while both etcd clusters keep running. That is, the local etcd runs without interruption, and the
 * active writer keeps getting answers from the etcd that it backs up.
 */
export class DivergenceCheck {
  /** The first and the newest sample of an unbroken series. `timeline` is the backups' timeline when the series first compared them. */
  #series: { first: EtcdSample; now: EtcdSample; timeline?: number } | undefined;
  /** The last result of `judge`. `polls` counts the samples since then. */
  #lastComparison: { polls: number; seenAt: string; end: StoredEnd | undefined; verdict: HistoryOutcome } | undefined;
  /**
   * What the active daemon has reported since the local etcd was first seen to differ from the backups. `answers` has the times at which
   * that daemon's etcd responded, and `ends` has the last revisions that it uploaded.
   */
  #suspicion = { answers: new Set<string>(), ends: new Set<number>() };

  /**
   * Adds a sample of the local etcd's position. The series of samples starts again after a failed poll (undefined), a leader election or a
   * decrease of the revision.
   */
  note(sample: EtcdSample | undefined): void {
    if (sample !== undefined && this.#series !== undefined && continues(this.#series.now, sample)) {
      this.#series.now = sample;
      if (this.#lastComparison !== undefined) this.#lastComparison.polls++;
      return;
    }
    this.#series = sample && { first: sample, now: sample };
    this.#lastComparison = undefined;
  }

  /** Returns whether another comparison with the backups could change the verdict. */
  isDue({ seenAt, headRevision }: Pick<WriterRecord, 'seenAt' | 'headRevision'>): boolean {
    if (this.#lastComparison === undefined) return true;
    const { end, verdict, polls } = this.#lastComparison;
    // A suspected divergence is checked at every poll.
    if (end?.rows === 'other' && verdict === 'unknown') return true;
    // If nothing has been written since the last backed-up revision, a comparison would see the same as before.
    const isIdle = end?.rows !== 'other' && end?.revision === (headRevision ?? this.#series?.now.revision);
    const hasNewReport = this.#lastComparison.seenAt !== seenAt;
    return hasNewReport && !isIdle && (verdict !== 'same' || polls >= RECHECK_POLLS);
  }

  /**
   * Decides whether the active daemon or fleet backs up the local etcd. Its writer record MUST have been read after the last call of
   * `note`.
   */
  judge({ timeline, seenAt, headRevision = Infinity }: Writer, stored: StoredEnd | undefined): HistoryOutcome {
    if (this.#series === undefined) return 'unknown';
    // If the active daemon has started a new timeline, the last backed-up revision belongs to the previous timeline. That revision says
    // nothing about the etcd that the daemon backs up now.
    let end = stored !== undefined && timeline <= stored.timeline ? stored : undefined;
    // If the local etcd was restored with a revision bump, its history is compacted, so its changes cannot be compared with the backups.
    // Compare the revisions instead: if the active daemon's etcd stays behind the local etcd, the two have diverged.
    if (end?.rows === 'unknown' && headRevision < this.#series.first.revision) end = { ...end, rows: 'other' };
    // The first comparison of a series records the timeline. A later timeline therefore began while the series was running.
    const isOfNewTimeline = end !== undefined && end.timeline > (this.#series.timeline ??= end.timeline);
    // A matching old change does not show that the local etcd is the one being backed up, because a clone also has all changes from before
    // it was cloned. The verdict `same` needs a matching change that was made while this check was sampling the local etcd.
    const isSame = end?.rows === 'same' && (isOfNewTimeline || end.revision > this.#series.first.revision);
    const stillDiffers =
      end?.rows === 'other' &&
      this.#lastComparison?.end?.rows === 'other' &&
      this.#lastComparison.end.timeline === end.timeline;
    // The evidence for a divergence must be gathered without interruption.
    if (!stillDiffers) this.#suspicion = { answers: new Set(), ends: new Set() };
    const { answers, ends } = this.#suspicion;
    // Ignore the time 0, which a daemon reports if it has not reached etcd since it started.
    if (answers.size < REPORTS_TO_CONFIRM && Date.parse(seenAt) !== 0) answers.add(seenAt);
    if (ends.size < REPORTS_TO_CONFIRM && end !== undefined) ends.add(end.revision);
    // Require at least two responses from the active daemon's etcd. New deltas alone do not show that this etcd is still running, because
    // they may contain changes that were captured before a restore and uploaded late.
    const isProven = answers.size > 1 && Math.max(answers.size, ends.size) >= REPORTS_TO_CONFIRM;
    this.#lastComparison = { polls: 0, seenAt, end, verdict: isSame ? 'same' : isProven ? 'other' : 'unknown' };
    return this.#lastComparison.verdict;
  }
}

function continues(before: EtcdSample, now: EtcdSample): boolean {
  return now.clusterId === before.clusterId && now.raftTerm === before.raftTerm && now.revision >= before.revision;
}
