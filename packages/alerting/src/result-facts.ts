import { deletionAlarmSchema, type DeletionAlarm, type TaskResult } from '@etcd-ops/bus';
import { originSchema, type Origin } from '@etcd-ops/core';

/** Reads the summaries in the history, whose fields differ by task kind. Unexpected values are ignored. */

/** A point at which the capture of etcd's changes began or resumed. */
export interface StartFact {
  /** For example `gap` (etcd compacted revisions before they were captured) or `fork` (etcd was restored or replaced). */
  cause: string;
  timeline?: number | undefined;
  revision?: number | undefined;
  /** The last revision that was captured before capture resumed at this point. */
  after?: number | undefined;
  compacted?: number | undefined;
}

/** Returns the points at which capture began or resumed, such as after a gap or a diverged history, as a delta task has recorded them. */
export function startsOf({ kind, ok, summary }: TaskResult): StartFact[] {
  if (kind !== 'delta' || !ok) return [];
  return recordsOf(summary['starts']).flatMap(({ cause, timeline, revision, after, compacted }) =>
    typeof cause === 'string'
      ? [
          {
            cause,
            timeline: numberOf(timeline),
            revision: numberOf(revision),
            after: numberOf(after),
            compacted: numberOf(compacted),
          },
        ]
      : [],
  );
}

/** Returns the deletions that raised an alarm in a delta task, or in the changes that were recovered from a full snapshot. */
export function alarmsOf({ kind, ok, summary }: TaskResult): DeletionAlarm[] {
  if ((kind !== 'delta' && kind !== 'full') || !ok) return [];
  return recordsOf(summary['alarms']).flatMap((alarm) => deletionAlarmSchema.safeParse(alarm).data ?? []);
}

export interface LossFacts {
  /** Set when more than half of the keys are gone: the number of keys in the previous full snapshot and in this one. */
  keys?: { before: number; now: number };
  /** The old and the new cluster id, if the id has changed. */
  cluster?: { before: string; now: string };
}

/** Returns the data loss that the uploader found when it compared a full snapshot with the previous one. */
export function lossOf({ kind, ok, summary }: TaskResult): LossFacts {
  if (kind !== 'full' || !ok) return {};
  const keys = recordOf(summary['lostKeys']);
  const cluster = recordOf(summary['otherCluster']);
  const [before, now] = [numberOf(keys['before']), numberOf(keys['now'])];
  const ids = [cluster['before'], cluster['now']];
  return {
    ...(before === undefined || now === undefined ? {} : { keys: { before, now } }),
    ...(typeof ids[0] === 'string' && typeof ids[1] === 'string' ? { cluster: { before: ids[0], now: ids[1] } } : {}),
  };
}

/**
 * Returns the earlier restores of etcd that led to the history in a full snapshot. They are read from the summary of the snapshot's task.
 */
export function restoresIn(summary: TaskResult['summary']): Origin[] {
  return originSchema().array().safeParse(summary['origins']).data ?? [];
}

/** Returns the verdict of the consistency check, which compares a full snapshot with the deltas before it. */
export function edgeVerdict({ kind, ok, summary }: TaskResult): unknown {
  return kind === 'full' && ok ? recordOf(summary['edge'])['verdict'] : undefined;
}

/**
 * Returns the test restores of a verification. `to` is the restored revision. `unusable` says why etcd did not work on the restored data.
 */
export function chainProofs({
  kind,
  ok,
  summary,
}: TaskResult): { verdict: unknown; to: number | undefined; unusable: unknown; isDamaged: boolean }[] {
  if (kind !== 'verify' || !ok) return [];
  return recordsOf(summary['proofs']).map(({ verdict, to, outcome, isDamaged }) => ({
    isDamaged: isDamaged === true,
    verdict,
    to: numberOf(to),
    unusable: recordOf(recordOf(outcome)['failure'])['problem'],
  }));
}

export function numberOf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isFinite(value) && value >= 0 ? value : undefined;
}

function recordsOf(value: unknown): Record<string, unknown>[] {
  return Array.isArray(value) ? value.map(recordOf) : [];
}

export function recordOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
