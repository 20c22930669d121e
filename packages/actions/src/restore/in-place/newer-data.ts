import { join } from 'node:path';
import {
  digestFits,
  EtcdOpsError,
  inspectDataDir,
  readInventoryHead,
  restorableRanges,
  Warning,
  type DataDirFacts,
  type Provenance,
  type RepositoryHead,
} from '@etcd-ops/core';
import type { PlannedRestore } from '../plan-restore.ts';
import type { StoppedMember } from './stopped-member.ts';

/**
 * Refuses to set aside writes that the backups lack, if the user asked for the newest state or a time after the backups. Returns a warning if the directory is ahead of
 * the backups in any other way.
 * @throws EtcdOpsError NEWEST_NOT_RESTORABLE
 */
export async function checkNewerData(
  { plan, captured, wanted, input }: PlannedRestore,
  old: StoppedMember,
  signal?: AbortSignal,
): Promise<Warning[]> {
  const end = captured && restorableRanges(captured).at(-1);
  if (old.database === undefined || end?.timeline !== plan.timeline || end.to !== plan.revision) return [];
  const aheadWarnings = (revision = 0): Warning[] =>
    revision > plan.revision ? [new Warning('oldDataAhead', { revision, restored: plan.revision })] : [];
  const wantsNewest = wanted.to.kind === 'latest' || plan.warnings.some(({ id }) => id === 'timeAfterLastCapture');
  if (!wantsNewest || wanted.allowOlder === true) return aheadWarnings(old.revision);
  // A killed restore may have moved the folder `member`, so the data directory is derived from the database's path.
  const inspection = { dataDir: join(old.database, '../../..'), walDir: old.walDir, digestOf: plan.revision, signal };
  const state = await inspectDataDir({ ...inspection, checkPages: false, applyLog: true });
  if (state.kind === 'broken') return [new Warning('oldDataDamaged', { problem: state.reason })];
  if (state.kind !== 'healthy') return aheadWarnings(old.revision);
  const revision = state.facts.startRevision ?? state.facts.revision;
  if (revision <= plan.revision) return [];
  // The backups of other tools have been converted, so `input` has the digest for them too.
  const head =
    input?.kind === 'repository' ? await readInventoryHead(input.store, input.inventory, { signal }) : undefined;
  const facts = { ...state.facts, revision };
  const isNewer = continuesBackups(facts, plan.revision, head) || continuesRestore(facts, old.provenance, head);
  if (!isNewer) return aheadWarnings(revision);
  // Every page is read only now, so that a restore that goes on is not delayed.
  const checked = await inspectDataDir({ ...inspection, applyLog: false });
  if (checked.kind === 'broken') return [new Warning('oldDataDamaged', { problem: checked.reason })];
  throw newerThanBackups(old.dataDir, revision, plan.revision);
}

/** Returns whether the revisions of a directory that is ahead of the backups were written after the backups' last revision, `end`. */
export function continuesBackups(
  facts: Pick<
    DataDirFacts,
    'revision' | 'compactRevision' | 'consistentIndex' | 'entriesAhead' | 'digest' | 'clusterId'
  >,
  end: number,
  head: Pick<RepositoryHead, 'revision' | 'digest' | 'clusterId'> | undefined,
): boolean {
  // Each revision takes one entry of the raft log. Only a bump adds revisions without entries.
  if (facts.revision - end > Number(facts.consistentIndex) + facts.entriesAhead) return false;
  if (head === undefined) return true;
  // A compaction may have removed some rows of the revision, which changes its digest.
  if (
    head.revision === end &&
    head.digest !== null &&
    typeof facts.digest === 'string' &&
    facts.compactRevision < end
  ) {
    return digestFits(head.digest, facts.digest);
  }
  // An imported backup has the cluster id 0 if the real one is unknown.
  return head.clusterId === 0n || head.clusterId === facts.clusterId;
}

/** Returns whether a directory was restored from the backups' last revision, and has been written to since its bump. */
export function continuesRestore(
  { clusterId, revision }: Pick<DataDirFacts, 'clusterId' | 'revision'>,
  provenance: Provenance | undefined,
  head: Pick<RepositoryHead, 'timeline' | 'revision' | 'clusterId'> | undefined,
): boolean {
  if (head === undefined || provenance?.clusterId !== clusterId.toString(16)) return false;
  const isFromEnd =
    provenance.sourceClusterId === head.clusterId.toString(16) &&
    provenance.timeline === head.timeline &&
    provenance.revision === head.revision;
  return isFromEnd && revision > (provenance.startRevision ?? Infinity);
}

function newerThanBackups(path: string, revision: number, end: number): EtcdOpsError {
  return new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: {
      en: `${path} is newer than the backups: it reaches revision ${revision}, and the backups end at revision ${end}`,
      zh: `${path} 比备份更新：它已到 revision ${revision}，而备份止于 revision ${end}`,
    },
    cause: new Error('The directory is intact, and its last writes were never backed up.'),
    remedy: {
      en: 'Nothing was changed. To keep these writes, start etcd on this directory.',
      zh: '未改动任何内容。要保留这些写入，请直接用该目录启动 etcd。',
    },
    facts: { path, whyZh: '该目录完好，但其最后的写入从未被备份。', continueWith: '--allow-older' },
  });
}
