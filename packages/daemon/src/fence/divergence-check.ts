import type { WriterRecord } from '@etcd-ops/core';
import type { HistoryOutcome } from '@etcd-ops/etcd-client';
import { positionOf, type StoredEnd } from './stored-end.ts';

/** The position of this host's etcd, from a linearizable read. */
export interface EtcdSample {
  clusterId: bigint;
  revision: number;
  raftTerm: bigint;
  /** It is absent where the credentials may not ask for it. */
  raftIndex?: bigint | number | undefined;
}

type Writer = Pick<WriterRecord, 'writer' | 'timeline' | 'seenAt' | 'headRevision' | 'members'>;

/** A comparison lists the repository, so a standby that is known to share the writer's etcd repeats it only after this many polls. */
const RECHECK_POLLS = 180;
/** The first new value may have been read from etcd before the suspicion arose, so the proof needs a second one. */
const VALUES_FOR_PROOF = 3;

/**
 * Detects whether a standby's etcd has diverged from the one that the active daemon (the writer) backs up. It reads no clock.
 *
 * A difference is only a suspicion, because the cluster may have been restored, and then the standby must take over. It becomes proof if
 * it lasts while the local etcd runs without a break and the writer goes on hearing from its own.
 */
export class DivergenceCheck {
  #series: { first: EtcdSample; now: EtcdSample; timeline?: number } | undefined;
  /** `revision` is that of the local etcd when the suspicion arose. The sets have what the writer has reported since. */
  #suspicion: { about: string; revision: number; answers: Set<string>; ends: Set<string> } | undefined;
  #last: { polls: number; seenAt: string; end: StoredEnd | undefined; verdict: HistoryOutcome } | undefined;

  /** Adds a sample. A failed poll (undefined), a leader election or a lower revision starts a new series. */
  note(sample: EtcdSample | undefined): void {
    if (sample !== undefined && this.#series !== undefined && continues(this.#series.now, sample)) {
      this.#series.now = sample;
      if (this.#last !== undefined) this.#last.polls++;
      return;
    }
    this.#series = sample && { first: sample, now: sample };
    this.#suspicion = undefined;
    this.#last = undefined;
  }

  /** Returns whether a comparison could show something new. */
  isDue({ seenAt, headRevision }: Writer): boolean {
    if (this.#series === undefined || this.#last === undefined) return this.#series !== undefined;
    const [{ end, verdict, polls }, { revision }] = [this.#last, this.#series.now];
    if (end?.rows === 'other' && verdict === 'unknown') return true;
    const isIdle = end?.rows !== 'other' && end?.revision === revision && (headRevision ?? revision) === revision;
    return this.#last.seenAt !== seenAt && !isIdle && (verdict !== 'same' || polls >= RECHECK_POLLS);
  }

  /** Decides whether the writer backs up this etcd. Its record MUST have been read after the last sample. */
  judge(writer: Writer, end: StoredEnd | undefined): HistoryOutcome {
    // A writer that has begun a new timeline no longer stands for the stored end.
    const current = end !== undefined && writer.timeline <= end.timeline ? end : undefined;
    const verdict = current === undefined ? 'unknown' : this.#weigh(writer, current);
    this.#last = { polls: 0, seenAt: writer.seenAt, end: current, verdict };
    return verdict;
  }

  #weigh({ writer, seenAt, headRevision = Infinity, members }: Writer, end: StoredEnd): HistoryOutcome {
    if (this.#series === undefined) return 'unknown';
    const { first, now } = this.#series;
    const isOther = end.rows === 'other';
    const about = `${writer} ${end.timeline} ${isOther}`;
    if (this.#suspicion?.about !== about) this.#suspicion = undefined;
    const firstTimeline = (this.#series.timeline ??= end.timeline);
    // Only rows written during the series prove `same`, because a clone has all earlier ones.
    const isSame = end.rows === 'same' && (end.revision > first.revision || end.timeline > firstTimeline);
    // The writer's member may lag behind ours, unless it is the only one.
    const isAhead = members?.length === 1 && headRevision < (this.#suspicion?.revision ?? now.revision);
    if (isSame || !(isOther || isAhead)) {
      this.#suspicion = undefined;
      return isSame ? 'same' : 'unknown';
    }
    const { answers, ends } = (this.#suspicion ??= {
      about,
      revision: now.revision,
      answers: new Set(),
      ends: new Set(),
    });
    // A daemon that has not reached etcd since its start reports the time 0.
    if (answers.size < VALUES_FOR_PROOF && Date.parse(seenAt) !== 0) answers.add(seenAt);
    if (isOther && ends.size < VALUES_FOR_PROOF) ends.add(positionOf(end));
    // Deltas alone may be a backlog from before a restore.
    const isProven = answers.size >= VALUES_FOR_PROOF || (answers.size > 1 && ends.size >= VALUES_FOR_PROOF);
    return isProven ? 'other' : 'unknown';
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
