import { isDeepStrictEqual } from 'node:util';
import type { Write } from './ledger.ts';

export interface Restored {
  output: string;
  /** The keys that an etcd serves from the restored data. They are absent if the restore failed. */
  keys?: Write[];
}

export const STATES_LOSS = /ARE MISSING|had reached revision|backups newer than this state/;
/**
 * Matches a warning that changes may be missing. The time of a daemon's last renewal is not enough, because a complete restore may print
 * it.
 */
const STATES_DOUBT = /MAY BE MISSING|may still be waiting for upload|last reached etcd/;

export function findUnrestorable(
  revisions: readonly number[],
  ranges: readonly { from: number; to: number }[],
): number[] {
  return revisions.filter((revision) => !ranges.some(({ from, to }) => from <= revision && revision <= to));
}

/** Checks a restore of the newest state. */
export function judgeNewest(writes: readonly Write[], owed: readonly number[], { keys, output }: Restored): string[] {
  if (keys === undefined) return ['rule 1: restore has failed'];
  const [got, last] = [Math.max(0, ...keys.map(({ revision }) => revision)), writes.at(-1)!.revision];
  const findings = compareState(writes, got, keys);
  const gives = `restore gives revision ${got} of ${last}`;
  if (owed.some((revision) => revision > got)) findings.push(`rule 1: ${gives}, and ${owed.at(-1)} is owed`);
  if (got < last && !STATES_LOSS.test(output) && !STATES_DOUBT.test(output)) {
    findings.push(`rule 2: ${gives} in silence`);
  }
  if (got === last && STATES_LOSS.test(output)) findings.push(`rule 2: ${gives}, but reports a loss`);
  return findings;
}

/** Checks a restore of one revision. The restore may be rejected, unless the revision is one that must be restorable. */
export function judgeMoment(
  writes: readonly Write[],
  owed: readonly number[],
  revision: number,
  { keys, output }: Restored,
): string[] {
  if (keys !== undefined) return compareState(writes, revision, keys);
  if (owed.includes(revision)) return [`rule 1: restore refuses revision ${revision}`];
  return /cannot be restored/.test(output) ? [] : [`rule 2: restore does not say that it lacks revision ${revision}`];
}

function compareState(writes: readonly Write[], revision: number, keys: readonly Write[]): string[] {
  const byKey = (list: readonly Write[]) => new Map(list.map((write) => [write.key, write]));
  const isExact = isDeepStrictEqual(byKey(keys), byKey(writes.filter((write) => write.revision <= revision)));
  return isExact ? [] : [`rule 1: the restored keys are not those of revision ${revision}`];
}
