import { clusterSpecSchema, readTolerantly, type ClusterSpec } from '@etcd-ops/bus';
import {
  retentionPolicyOf,
  standingWeakenings,
  storePlace,
  type ClusterRecord,
  type RetentionRule,
  type Weakening,
} from '@etcd-ops/core';

const IS_WEAKER: Record<string, (spec: ClusterSpec, before: ClusterSpec) => boolean> = {
  encryption: (spec, before) => spec.encryption === undefined && before.encryption !== undefined,
  recipients: (spec, before) => spec.encryption !== undefined && lacksRecipient(spec, before),
  retention: keepsLess,
  destinations: ({ store, retention, destinations = [] }, { destinations: before = [] }) =>
    before.some((old) => {
      const kept = [{ store, retention }, ...destinations].find(
        (one) => storePlace(one.store) === storePlace(old.store),
      );
      return kept === undefined || keepsLess(kept, old);
    }),
};

/**
 * Compares a new spec with the one stored beside the backups, and returns how it protects them less: encryption was turned off, a recipient
 * (a public key) or a destination was removed, or retention is shorter. An earlier finding stays until its setting is restored, so that a
 * second change cannot hide the first.
 */
export function findWeakenings(
  record: ClusterRecord,
  spec: ClusterSpec,
  { atMs, host }: { atMs: number; host: string },
): Weakening[] {
  const standing = standingWeakenings(record, atMs);
  return Object.entries(IS_WEAKER).flatMap(([what, isWeaker]) => {
    const isBelow = (recorded: unknown): boolean => {
      const before = parseRecordedSpec(recorded);
      return before !== undefined && isWeaker(spec, before);
    };
    const earlier = standing.find((one) => one.what === what && isBelow(one.before));
    if (!isBelow(record.spec)) return earlier ?? [];
    return { what, at: new Date(atMs).toISOString(), host, before: earlier?.before ?? record.spec! };
  });
}

/** Returns whether a key of `other` would not open the backups of `spec`. A file of recipients is on its own host, and may hold any key. */
function lacksRecipient({ encryption }: ClusterSpec, other: ClusterSpec): boolean {
  if (encryption === undefined) return other.encryption !== undefined;
  if (encryption.recipientsFile !== undefined) return false;
  return other.encryption?.recipients?.some((one) => encryption.recipients?.includes(one) !== true) === true;
}

/** Returns undefined for a spec that is absent, or that this version cannot read. */
export function parseRecordedSpec(recorded: unknown): ClusterSpec | undefined {
  try {
    return readTolerantly(clusterSpecSchema, recorded, 'the recorded configuration').value;
  } catch {
    return undefined;
  }
}

function keepsLess(spec: Pick<ClusterSpec, 'retention'>, recorded: Pick<ClusterSpec, 'retention'>): boolean {
  return isShorter(spec.retention, recorded.retention, { windowReplacesCount: true });
}

/** Returns whether a retention may remove what an earlier one kept. A longer window may stand in for a number of fulls. */
export function isShorter(
  retention: ClusterSpec['retention'],
  earlier: ClusterSpec['retention'],
  { windowReplacesCount = false } = {},
): boolean {
  const [now, before] = [retentionPolicyOf(retention), retentionPolicyOf(earlier)];
  if (now.rules.some(({ kind }) => kind === 'always')) return false;
  if (now.windowMs < before.windowMs) return true;
  const lost = before.rules.filter((rule) => !now.rules.some((one) => covers(one, rule)));
  if (windowReplacesCount && now.windowMs > before.windowMs) return lost.some(({ kind }) => kind !== 'last');
  return lost.length > 0 || (before.deltaRetention === 'with-base' && now.deltaRetention !== 'with-base');
}

function covers(rule: RetentionRule, other: RetentionRule): boolean {
  if (rule.kind === 'last' && other.kind === 'last') return rule.count >= other.count;
  if (rule.kind === 'each' && other.kind === 'each') return rule.period === other.period && rule.count >= other.count;
  if (rule.kind === 'within' && other.kind === 'within') return rule.durationMs >= other.durationMs;
  return rule.kind === other.kind;
}
