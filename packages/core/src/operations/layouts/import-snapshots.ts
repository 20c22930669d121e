import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { chains, DeltaCoverage } from '../../repository/planning/coverage.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { clusterRecordKey, timelineRecordKey } from '../../repository/keys/object-key.ts';
import { encodeClusterRecord, encodeTimelineRecord } from '../../repository/repository-records.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { adoptDelta, type AdoptTarget, type ImportSource } from './adopt-delta.ts';
import { adoptFull, importIdOf, type ForeignFull } from './adopt-full.ts';
import type { ForeignObject, ForeignRepository } from './foreign-repository.ts';

/** A snapshot to import, from another tool's repository or from a single file. For a single file, `last` is 0, which means unknown. */
export type ImportItem = ({ kind: 'full'; last: number } & ForeignFull) | (ForeignObject & { kind: 'delta' });

export interface ImportJob {
  source: ImportSource;
  items: readonly ImportItem[];
}

/**
 * Returns all snapshots of another tool's repository. Within each timeline, full snapshots come before deltas. The reason is that only the
 * manifest of a full snapshot marks the target's backups as imported, and that mark must exist even if the import is interrupted. If a
 * timeline has no full snapshot, its deltas are skipped, because they cannot be restored.
 */
export function importItemsOf({ objects }: ForeignRepository): ImportItem[] {
  const fulls = objects.filter(({ kind }) => kind === 'full');
  const timelines = new Set(fulls.map(({ timeline }) => timeline));
  const deltas = objects.filter(({ timeline }) => timelines.has(timeline)).filter(isDelta);
  return [
    ...fulls.map((object) => ({ ...object, kind: 'full' as const, createdAtMs: object.createdSeconds * 1000 })),
    ...deltas,
  ];
}

function isDelta(object: ForeignObject): object is ForeignObject & { kind: 'delta' } {
  return object.kind === 'delta';
}

export interface ImportStep {
  item: ImportItem;
  /** `there` means that the snapshot was imported earlier. */
  action: 'import' | 'there';
}

export interface ImportReport {
  fulls: number;
  deltas: number;
  /** The number of objects that an earlier import had already written. */
  there: number;
  rows: number;
  /** Damaged snapshots, not imported. */
  damaged: { key: string; problem: string }[];
}

/**
 * Plans an import. The target repository must be empty, or contain only imported backups. Otherwise imported revisions would be mixed with
 * revisions that etcd-ops captured itself.
 * @throws EtcdOpsError TARGET_OCCUPIED, STORE_..., CANCELLED.
 */
export async function planImport(job: ImportJob, { store, cluster, signal }: AdoptTarget): Promise<ImportStep[]> {
  const inventory = await readInventory(store, cluster, { signal });
  requireOnlyImports(inventory, store);
  // The timeline of each full snapshot in the target, by its import ID.
  const importedFulls = new Map(
    inventory.timelines.flatMap(({ timeline, fulls }) => fulls.map(({ manifest }) => [manifest.taskId, timeline])),
  );
  const coverage = new Map(inventory.timelines.map(({ timeline, deltas }) => [timeline, new DeltaCoverage(deltas)]));
  const timelineOf = numberTimelines(job.items, inventory, importedFulls);
  return job.items.map((sourceItem) => {
    const item = { ...sourceItem, timeline: timelineOf.get(sourceItem.timeline)! };
    const isThere =
      item.kind === 'full'
        ? importedFulls.has(importIdOf(item.key))
        : (coverage.get(item.timeline)?.runs ?? []).some(({ from, to }) => from <= item.first && item.last <= to);
    return { item, action: isThere ? 'there' : 'import' };
  });
}

/**
 * Maps each timeline of the source to a timeline of the target. The source's timeline numbers can change between imports, because its
 * oldest snapshots may be deleted. So a timeline is recognised by a full snapshot that was imported before.
 *
 * An unrecognised timeline may begin at or above the target's last revision, which means that the cluster was not reset. In that case, it
 * continues the target's newest timeline. Otherwise, it becomes a new timeline.
 */
function numberTimelines(
  items: readonly ImportItem[],
  { timelines }: Inventory,
  importedFulls: ReadonlyMap<string | undefined, number>,
): Map<number, number> {
  // Only the first timeline of the source can continue the target's newest one.
  const numbers = new Map<number, number>();
  let newest = timelines.at(-1)?.timeline ?? 0;
  let targetEnd = Math.max(0, ...(timelines.at(-1) === undefined ? [] : chains(timelines.at(-1)!).map(({ to }) => to)));
  for (const timeline of [...new Set(items.map((item) => item.timeline))].toSorted((left, right) => left - right)) {
    const fulls = items.filter((item) => item.kind === 'full' && item.timeline === timeline);
    const importedAs = fulls.map(({ key }) => importedFulls.get(importIdOf(key))).find((one) => one !== undefined);
    const firstRevision = Math.min(...fulls.map(({ last }) => last));
    // When a single snapshot file is imported, its revision is given as 0, because it is unknown until the file is read.
    const continues = newest > 0 && numbers.size === 0 && (firstRevision === 0 || firstRevision >= targetEnd);
    const targetNumber = importedAs ?? (continues ? newest : newest + 1);
    numbers.set(timeline, targetNumber);
    newest = Math.max(newest, targetNumber);
    targetEnd = Infinity;
  }
  return numbers;
}

function requireOnlyImports(inventory: Inventory, store: ObjectStore): void {
  // Deltas without a full snapshot cannot come from an import, which writes full snapshots first.
  const notImported = inventory.timelines.find(
    ({ fulls, deltas }) =>
      fulls.some(({ manifest }) => manifest.cause !== 'import') || (fulls.length === 0 && deltas.length > 0),
  );
  if (notImported === undefined) return;
  throw new EtcdOpsError('TARGET_OCCUPIED', {
    message: {
      en: `${inventory.cluster} in ${store.description} already contains backups that were not imported, so nothing can be imported into it`,
      zh: `${store.description} 中的 ${inventory.cluster} 已有并非导入的备份`,
    },
    remedy: {
      en: `Import under a different name, such as --cluster-name ${inventory.cluster}-before. \`list\` and \`restore\` can also read the old backups without an import, with --layout seed or --layout gardener.`,
      zh: `请用其他名称导入，例如 --cluster-name ${inventory.cluster}-before。加上 --layout seed 或 --layout gardener，\`list\` 与 \`restore\` 无需导入也能读取旧备份。`,
    },
  });
}

/** Executes a plan object by object. It skips and reports damaged snapshots. An interrupted import can be resumed. */
export async function importSnapshots(
  job: ImportJob,
  plan: readonly ImportStep[],
  target: AdoptTarget,
  options: { nowMs: number; onStep?: (done: number, total: number) => void },
): Promise<ImportReport> {
  const report: ImportReport = { fulls: 0, deltas: 0, there: 0, rows: 0, damaged: [] };
  await writeRecords(plan, target, options.nowMs);
  for (const [index, { item, action }] of plan.entries()) {
    options.onStep?.(index, plan.length);
    if (action === 'there') {
      report.there++;
      continue;
    }
    try {
      if (item.kind === 'full') {
        await adoptFull(job.source, item, target);
        report.fulls++;
      } else {
        report.rows += (await adoptDelta(job.source, item, target)).rows;
        report.deltas++;
      }
    } catch (error) {
      if (!(error instanceof DamagedObjectError)) throw error;
      report.damaged.push({ key: item.key, problem: error.rule });
    }
  }
  return report;
}

/** Writes the cluster record and the timeline records, unless they exist. Each timeline after the first is recorded as a fork. */
async function writeRecords(
  plan: readonly ImportStep[],
  { store, cluster, clusterId, signal }: AdoptTarget,
  nowMs: number,
): Promise<void> {
  const options = { ifAbsent: true, ...(signal === undefined ? {} : { signal }) };
  const id = clusterId.toString(16);
  const now = new Date(nowMs).toISOString();
  const record = encodeClusterRecord({ version: 1, kind: 'cluster', cluster, clusterId: id, createdAt: now });
  await putOnce(store, clusterRecordKey(cluster), record, options);
  const timelines = [...new Set(plan.map(({ item }) => item.timeline))].toSorted((left, right) => left - right);
  for (const timeline of timelines) {
    const ofTimeline = plan.filter(({ item }) => item.timeline === timeline).map(({ item }) => item);
    const ofPreviousTimeline = plan.filter(({ item }) => item.timeline === timeline - 1).map(({ item }) => item);
    const startedMs = Math.min(...ofTimeline.map(createdMsOf));
    const facts = {
      version: 1,
      kind: 'timeline',
      timeline,
      clusterId: id,
      startedAt: new Date(startedMs).toISOString(),
    } as const;
    const previousEnd = Math.max(0, ...ofPreviousTimeline.map(({ last }) => last));
    const bytes = encodeTimelineRecord(
      timeline === 1
        ? { ...facts, startedAtRevision: 0, cause: 'first' }
        : {
            ...facts,
            startedAtRevision: Math.min(...ofTimeline.map(({ last }) => last)),
            cause: 'fork',
            previousTimeline: timeline - 1,
            previousRevision: previousEnd,
          },
    );
    await putOnce(store, timelineRecordKey(cluster, timeline), bytes, options);
  }
}

/** Uploads an object, unless an earlier import has already written it. */
async function putOnce(
  store: ObjectStore,
  key: string,
  bytes: Buffer,
  options: { ifAbsent: boolean; signal?: AbortSignal },
): Promise<void> {
  try {
    await store.put(key, bytes, options);
  } catch (error) {
    if (!isEtcdOpsError(error, 'STORE_EXISTS')) throw error;
  }
}

function createdMsOf(item: ImportItem): number {
  return 'createdSeconds' in item ? item.createdSeconds * 1000 : item.createdAtMs;
}
