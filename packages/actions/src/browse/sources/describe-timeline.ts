import {
  gaps,
  isLivePin,
  planRetention,
  hasUnreadableProof,
  proofsOfFulls,
  shownProofs,
  restorableRanges,
  seenMsOf,
  verdictOfFull,
  type Inventory,
  type PinRecord,
  type Proofs,
  type RetentionPolicy,
} from '@etcd-ops/core';
import type { Point, Timeline } from '../schemas/timeline.ts';
import { isoTime } from './cluster-source.ts';

export interface Retention {
  policy: RetentionPolicy;
  orphanGraceMs: number;
  summary?: Timeline['retention'];
}

/** Builds the console's time axis from a repository's listing: the restorable revision ranges, the gaps, and the full snapshots. */
export function describeTimeline(inventory: Inventory, proofs: Proofs, retention?: Retention): Timeline {
  const ranges = restorableRanges(inventory);
  const newest = ranges.at(-1);
  const proofsOf = proofsOfFulls(shownProofs(proofs.listed));
  const timeOf = timeLookup(inventory);
  const pointAt = (timeline: number, revision: number): Point => ({
    timeline,
    revision,
    ...isoTime(timeOf(timeline, revision)),
  });
  const nowMs = Date.now();
  const pins = (inventory.retention?.pins ?? []).map(({ record }) => record).filter((pin) => isLivePin(pin, nowMs));
  const leavingKeys =
    retention === undefined ? new Set<string>() : fullsToBeDeleted(inventory, proofs, { ...retention, nowMs, pins });
  const lastProven = proofs.provenChains.find(({ record }) => record.timeline === newest?.timeline);
  return {
    asOf: new Date(nowMs).toISOString(),
    ...(newest === undefined
      ? {}
      : { newest: { timeline: newest.timeline, revision: newest.to, ...isoTime(newest.toTimeMs) } }),
    ranges: ranges.map(({ timeline, from, to, fromTimeMs, toTimeMs }) => ({
      timeline,
      from,
      to,
      ...(fromTimeMs === undefined ? {} : { fromTime: new Date(fromTimeMs).toISOString() }),
      ...(toTimeMs === undefined ? {} : { toTime: new Date(toTimeMs).toISOString() }),
    })),
    fulls: inventory.timelines.flatMap(({ timeline, fulls }) =>
      fulls.map((full) => ({
        timeline,
        revision: full.revision,
        bytes: full.bytes,
        isProven: verdictOfFull(proofsOf(full)) === 'ok',
        key: full.key,
        isEncrypted: full.manifest.encryption !== undefined,
        proofs: proofsOf(full).map(({ proof, verdict, provedAtMs }) => ({
          proof,
          verdict,
          provedAt: new Date(provedAtMs).toISOString(),
        })),
        ...(leavingKeys.has(full.key) ? { isLeaving: true as const } : {}),
        ...isoTime(seenMsOf(full) ?? full.createdAtMs),
      })),
    ),
    gaps: gaps(inventory).map(({ timeline, after, before }) => ({
      timeline,
      after: pointAt(timeline, after),
      ...(before === undefined ? {} : { before: pointAt(timeline, before) }),
    })),
    // Every timeline except the repository's first one begins with a fork.
    forks: inventory.timelines.flatMap(({ timeline, record, fulls }) =>
      record === undefined || record.cause === 'first'
        ? []
        : [{ timeline, revision: record.startedAtRevision, cause: record.cause, ...isoTime(fulls[0]?.createdAtMs) }],
    ),
    // A pin with `deletion` was created by a deletion alarm. Another pin's `undone` shows that the keys exist again.
    pins: pins.map(({ id, name, timeline, revision, full, reason, deletion, undone: ended, createdAt }) => ({
      ...pointAt(timeline, revision),
      id,
      ...(name !== undefined && { name }),
      full,
      reason,
      ...(ended !== undefined && { endsAlarm: ended }),
      ...(deletion === undefined
        ? {}
        : {
            alarm: {
              deletion,
              time: createdAt,
              ...(pins.some(({ undone }) => undone === deletion) && { isUndone: true }),
            },
          }),
    })),
    ...(retention?.summary && { retention: retention.summary }),
    ...(proofs.restoreMs === undefined ? {} : { restoreMs: proofs.restoreMs }),
    ...(proofs.recovery === undefined ? {} : { recoveryMs: proofs.recovery.recoveryMs }),
    ...(lastProven === undefined ? {} : { provedAt: lastProven.record.provedAt }),
    ...(lastProven === undefined && hasUnreadableProof(proofs.listed) && { isProofUnknown: true }),
  };
}

/** Returns the object keys of the full snapshots that the next garbage collection deletes or marks for deletion. */
function fullsToBeDeleted(
  inventory: Inventory,
  { provenChains }: Proofs,
  { policy, orphanGraceMs, nowMs, pins }: Retention & { nowMs: number; pins: readonly PinRecord[] },
): Set<string> {
  const { remove } = planRetention(inventory, policy, {
    nowMs,
    orphanGraceMs,
    pins,
    proven: provenChains,
  });
  return new Set(remove.flatMap(({ keys }) => keys));
}

/** Returns a function that looks up the earliest time at which a revision is known to have existed. */
function timeLookup({ timelines }: Inventory): (timeline: number, revision: number) => number | undefined {
  return (wantedTimeline, revision) => {
    const found = timelines.find(({ timeline }) => timeline === wantedTimeline);
    // Any backup at or after the revision shows that it existed by then. A time of 0 means unknown, and is dropped.
    const times = [
      ...(found?.fulls ?? []).filter((full) => full.revision >= revision).map((full) => seenMsOf(full) ?? 0),
      ...(found?.deltas ?? []).filter(({ last }) => last >= revision).map(({ lastObservedMs }) => lastObservedMs),
    ].filter((timeMs) => timeMs > 0);
    return times.length === 0 ? undefined : times.reduce((least, timeMs) => Math.min(least, timeMs));
  };
}
