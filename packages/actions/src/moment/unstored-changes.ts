import {
  EtcdOpsError,
  isEtcdOpsError,
  restorableRanges,
  type Inventory,
  type RestorableRange,
  Warning,
} from '@etcd-ops/core';
import { warningTexts } from '@etcd-ops/texts';
import type { WantedMoment } from '../restore/restore-request.ts';
import { compareWithEnd, type DaemonRecords } from './daemon-records.ts';
import type { ListedBackups } from './listed-backups.ts';

type Lack = Warning<'changesNotStored' | 'writerUnreachable' | 'writerSilent' | 'writerWithoutEtcd'>;

/**
 * Warns of changes that are known or likely to be missing at the end of the backups, by the result of the flush and the
 * records of the daemons. Nothing is missing after a failed flush if the delta has arrived since, if a full snapshot has
 * the changes, or if only TTLs of leases were waiting.
 */
export function unstoredWarnings(
  { inventory, unstored }: Pick<ListedBackups, 'inventory' | 'unstored'>,
  records: DaemonRecords = { writers: [], standbys: [] },
  nowMs = Date.now(),
): Lack[] {
  const range = restorableRanges(inventory).at(-1);
  if (range === undefined) return [];
  const { timeline, to: revision } = range;
  const { reached: recorded, hosts, last } = compareWithEnd(records, range, nowMs);
  const end = { ...describeEnd(range), hosts };
  const isOutdated = unstored?.leftAt !== undefined && last !== undefined && last.seen.at > unstored.leftAt;
  const flush = isOutdated ? undefined : unstored;
  const { reached: reported, unreachable: place, captured, isPaused = false, reason = '' } = flush ?? {};
  const isCapturedAhead = captured !== undefined && (captured.timeline - timeline || captured.revision - revision) > 0;
  // What was captured says more than an older answer of etcd.
  const knownTo = !isCapturedAhead ? revision : captured.timeline === timeline ? captured.revision - 1 : Infinity;
  const reached = [reported, recorded].find((one) => one !== undefined && one.revision > knownTo);
  const hasFailed = flush !== undefined && place === undefined && captured === undefined;
  const lacks: Lack[] = [];
  if (reached !== undefined || isCapturedAhead || isPaused || hasFailed) {
    const known = { ...(captured && { captured }), ...(reached && { reached }), ...(isPaused && { isPaused }) };
    lacks.push(new Warning('changesNotStored', { ...end, ...known, reason: place === undefined ? reason : '' }));
  }
  if (place !== undefined) {
    const heard = last && { heard: last.heard };
    lacks.push(new Warning('writerUnreachable', { ...end, ...heard, cluster: inventory.cluster, place, reason }));
  }
  if (lacks.length > 0 || last === undefined) return lacks;
  const { state, heard, seen } = last;
  if (state === 'silent') return [new Warning('writerSilent', { ...end, heard })];
  if (state === 'restarted') return [new Warning('writerWithoutEtcd', { ...end, heard: { ...heard, at: seen.at } })];
  return [];
}

/** Says what the end of an earlier timeline lacks. That is the state to restore after etcd has come back empty. */
export function formerEndWarnings(
  inventory: Inventory,
  timeline: number,
  { writers }: DaemonRecords,
  nowMs: number,
): Lack[] {
  const ranges = restorableRanges(inventory);
  const range = ranges.findLast((one) => one.timeline === timeline);
  if (range === undefined || range === ranges.at(-1)) return [];
  // A standby does not know the timeline of what it sees.
  const { reached, hosts } = compareWithEnd({ writers, standbys: [] }, range, nowMs);
  return reached === undefined
    ? []
    : [new Warning('changesNotStored', { ...describeEnd(range), hosts, reached, reason: '' })];
}

function describeEnd({ timeline, to: revision, toTimeMs }: RestorableRange) {
  return { timeline, revision, ...(toTimeMs !== undefined && { endAt: new Date(toTimeMs).toISOString() }) };
}

/** Gives the refusal of a moment beyond the backups the remedy that gets the missing changes. */
export function explainByUnstored(error: unknown, warnings: readonly Warning[]): unknown {
  const warning = warnings.find(({ id }) => id !== 'writerWithoutEtcd');
  if (warning === undefined || !isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) return error;
  const { code, message, facts } = error;
  return EtcdOpsError.relayed(code, { message, facts, remedy: (say) => warningTexts(warning, say) });
}

type State = { timeline: number; revision: number };

/** Whether changes after the `end` of the backups could have led to another state than the one that was `found`. */
export function dependsOnLater({ kind }: WantedMoment, found: State, end: State): boolean {
  if (kind === 'revision' || kind === 'snapshot') return false;
  return kind.startsWith('before-delete') || (found.timeline === end.timeline && found.revision === end.revision);
}
