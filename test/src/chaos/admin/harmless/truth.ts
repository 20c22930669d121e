/** What the drill knows by itself: from its own writes, from the bucket, and from what it has stopped or broken. */
import { LIMIT_MS, OUTAGE_MS, PAGE_MS, PROBE_MS, RENEWAL_MS } from './limits.ts';
import type { Stored } from './stored-chain.ts';

/** A change normally reaches the store within this time, also on a busy machine. */
export const UPLOAD_MS = 15_000;

export type OutcomeId = 'current' | 'restorable' | 'etcd' | 'intact';

/** The state of one cluster at one time. */
export interface Moment extends Stored {
  cluster: string;
  atMs: number;
  /** When the cluster was registered. The same name may later belong to another etcd. */
  registeredMs: number;
  /** The highest revision that etcd has acknowledged, and when it last acknowledged a request. */
  ackedRevision: number;
  ackedMs: number;
  /** A process is running that could capture and upload a change. */
  hasWriter: boolean;
  /** A process is running that could call the webhook. */
  hasSender: boolean;
  /** A daemon or service is stopped, frozen or still starting. */
  isProcessDown: boolean;
  isMemberDown: boolean;
  refusesUploads: boolean;
  isClockWrong: boolean;
}

/** A moment, and for how long each of its troubles has lasted. A trouble that is absent has lasted for 0 ms. */
export interface Truth extends Moment {
  /** The age of the oldest acknowledged write that the store does not have. */
  behindMs: number;
  outageMs: number;
  noWriterMs: number;
  /** For how long no writer could have recorded in the store that the backups are current. */
  unconfirmedMs: number;
  brokenMs: number;
  /** For how long a process or a member has been down. A registration counts as a start. */
  downMs: number;
  /** For how long a clock has been wrong. */
  skewedMs: number;
  /** Backups were destroyed earlier. A new full snapshot does not bring their revisions back. */
  hasLoss: boolean;
}

/** Takes the moments of all clusters, in the order of their times. */
export function deriveTruths(moments: readonly Moment[]): Truth[] {
  const lives = Map.groupBy(moments, ({ cluster, registeredMs }) => `${cluster} ${registeredMs}`);
  return [...lives.values()].flatMap((life) => {
    let last: Truth | undefined;
    return life.map((now, index) => {
      const stepMs = Math.max(1, now.atMs - (last?.atMs ?? now.atMs));
      const lasted = (isTrue: boolean, beforeMs = 0): number => (isTrue ? beforeMs + stepMs : 0);
      let oldest = index + 1;
      while (oldest > 0 && life[oldest - 1]!.ackedRevision > now.storedRevision) oldest--;
      last = {
        ...now,
        behindMs: oldest > index ? 0 : now.atMs - life[oldest]!.atMs,
        outageMs: now.atMs - now.ackedMs,
        noWriterMs: lasted(!now.hasWriter, last?.noWriterMs),
        unconfirmedMs: lasted(!now.hasWriter || now.refusesUploads, last?.unconfirmedMs),
        brokenMs: lasted(now.isChainBroken, last?.brokenMs),
        downMs: lasted(now.isProcessDown || now.isMemberDown || index === 0, last?.downMs),
        skewedMs: lasted(now.isClockWrong, last?.skewedMs),
        hasLoss: now.isChainBroken || last?.hasLoss === true,
      };
      return last;
    });
  });
}

/**
 * Returns the outcomes that an observer may call critical. It can count only from the last time at which it knew that the backups were
 * current. That is the last stored change, or the last renewal of the lease if etcd has had no change since.
 */
export function mayBeCritical(truth: Truth): OutcomeId[] {
  const { behindMs, unconfirmedMs, outageMs, ackedRevision, storedRevision } = truth;
  const isIdleAndUnconfirmed =
    ackedRevision <= storedRevision && Math.max(unconfirmedMs, outageMs) > LIMIT_MS - RENEWAL_MS - UPLOAD_MS;
  return trueOutcomes({
    current: behindMs > LIMIT_MS - UPLOAD_MS || isIdleAndUnconfirmed,
    restorable: truth.isChainBroken || truth.hasCutFull,
    etcd: outageMs >= OUTAGE_MS,
    intact: truth.hasLoss,
  });
}

/** Returns the outcomes that have been critical for so long that the page is overdue. */
export function mustBeCritical({ behindMs, noWriterMs, brokenMs, outageMs }: Truth, limitMs: number): OutcomeId[] {
  return trueOutcomes({
    current: Math.max(behindMs, noWriterMs) > limitMs + PAGE_MS,
    restorable: brokenMs > PROBE_MS + PAGE_MS,
    etcd: outageMs > OUTAGE_MS + PAGE_MS,
  });
}

export function trueOutcomes(conditions: Partial<Record<OutcomeId, boolean>>): OutcomeId[] {
  return (Object.keys(conditions) as OutcomeId[]).filter((outcome) => conditions[outcome]);
}

export function describeTruth(truth: Truth): string {
  const { cluster, ackedRevision, storedRevision, behindMs, outageMs, noWriterMs, brokenMs, downMs } = truth;
  return [
    `${cluster} has revision ${ackedRevision} acknowledged and ${storedRevision} stored, ${seconds(behindMs)} behind`,
    outageMs > UPLOAD_MS && `etcd has been unavailable for ${seconds(outageMs)}`,
    noWriterMs > 0 && `no writer has run for ${seconds(noWriterMs)}`,
    brokenMs > 0 && `the chain has been broken for ${seconds(brokenMs)}`,
    downMs > 0 && `a process or member has been down for ${seconds(downMs)}`,
    truth.refusesUploads && 'the store refuses uploads',
    truth.isClockWrong && 'a clock is wrong',
  ]
    .filter(Boolean)
    .join(', ');
}

export function seconds(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}
