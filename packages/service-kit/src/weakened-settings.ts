import { isDeepStrictEqual } from 'node:util';
import { clusterSpecSchema, readTolerantly, type ClusterSpec } from '@etcd-ops/bus';
import { standingWeakenings, storeLocationKey, type ClusterRecord, type Weakening } from '@etcd-ops/core';
import { isShorter, type Schedules } from './compare-retentions.ts';

/**
 * How long after a key rotation the new encryption recipients are accepted without a warning. If the recipients change to those keys any
 * later, the change may come from an outdated file.
 */
const ROTATION_MS = 86_400_000;

/** For each kind of weakening, tests whether `spec` protects the backups less than the earlier settings `before`. */
const IS_WEAKER: Record<string, (spec: ClusterSpec, before: ClusterSpec) => boolean> = {
  encryption: (spec, before) => spec.encryption === undefined && before.encryption !== undefined,
  recipients: (spec, before) => spec.encryption !== undefined && lacksRecipient(spec, before),
  retention: (spec, before) => isShorter(spec.retention, before.retention, { schedules: schedulesOf(spec, before) }),
  destinations: (spec, before) =>
    (before.destinations ?? []).some((old) => {
      // The destination may have been renamed, or have become the primary store, so it is found by its location.
      const successor = [spec, ...(spec.destinations ?? [])].find(
        (one) => storeLocationKey(one.store) === storeLocationKey(old.store),
      );
      return (
        successor === undefined ||
        isShorter(successor.retention, old.retention, { schedules: schedulesOf(spec, before) })
      );
    }),
};

export function schedulesOf(spec: ClusterSpec, before: ClusterSpec): Schedules {
  return { before: before.snapshots, now: spec.snapshots };
}

/**
 * Compares a new spec with the spec stored in the repository, and returns the ways in which the new spec protects the backups less:
 * encryption was turned off, a recipient or a copy destination was removed, or the retention is shorter. A weakening that was found earlier
 * stays in the result until its setting is restored, so that a second change cannot hide the first.
 */
export function findWeakenings(
  record: ClusterRecord,
  spec: ClusterSpec,
  { atMs, host }: { atMs: number; host: string },
): Weakening[] {
  const activeWeakenings = standingWeakenings(record, atMs);
  return Object.entries(IS_WEAKER).flatMap(([what, isWeaker]) => {
    if (what === 'recipients' && isRequestedRotation(record, spec, atMs)) return [];
    const isWeakerThan = (recorded: unknown): boolean => {
      const before = parseRecordedSpec(recorded);
      return before !== undefined && isWeaker(spec, before);
    };
    const earlierWeakening = activeWeakenings.find((one) => one.what === what && isWeakerThan(one.before));
    if (!isWeakerThan(record.spec)) return earlierWeakening ?? [];
    // After a second weakening, `before` stays the original settings, so that only restoring those ends the warning.
    return { what, at: new Date(atMs).toISOString(), host, before: earlierWeakening?.before ?? record.spec! };
  });
}

/**
 * Returns whether `other` has a recipient whose key could not decrypt the backups of `spec`. If `spec` refers to a recipients file, that
 * file is assumed to contain every recipient. The file cannot be read here, because it is on the host that writes the backups.
 */
function lacksRecipient({ encryption }: ClusterSpec, other: ClusterSpec): boolean {
  if (encryption === undefined) return other.encryption !== undefined;
  if (encryption.recipientsFile !== undefined) return false;
  return other.encryption?.recipients?.some((one) => encryption.recipients?.includes(one) !== true) === true;
}

/** Parses a recorded spec. Returns undefined if it is absent, or this version cannot read it. */
export function parseRecordedSpec(recorded: unknown): ClusterSpec | undefined {
  try {
    return readTolerantly(clusterSpecSchema, recorded, 'the recorded configuration').value;
  } catch {
    return undefined;
  }
}

/** Returns whether `init --rotate-key` has recently requested these recipients. */
function isRequestedRotation({ rotation }: ClusterRecord, { encryption }: ClusterSpec, atMs: number): boolean {
  if (rotation === undefined || atMs - Date.parse(rotation.at) >= ROTATION_MS) return false;
  return isDeepStrictEqual(new Set(rotation.recipients), new Set(encryption?.recipients));
}
