import { EtcdOpsError } from '../../base/errors.ts';
import { factsOfRestorable } from '../../repository/cluster-facts.ts';
import { rangesOf } from '../../repository/planning/coverage.ts';
import { parseFactsKey } from '../../repository/facts-record.ts';
import { fullId } from '../../repository/keys/host-files-key.ts';
import type { DeltaEntry, FullEntry, Inventory } from '../../repository/inventory.ts';
import { clusterRecordKey, manifestKey, parseObjectKey, timelineRecordKey } from '../../repository/keys/object-key.ts';
import { contains, findRivals, lastInputs } from '../../repository/planning/overlaps.ts';
import { pendingReleases } from '../../repository/pin-releases.ts';
import { noBackup } from '../../repository/planning/not-restorable.ts';
import { without } from '../../repository/planning/plan-restore.ts';
import { summariesOfRestorable } from '../../repository/keys/summary-key.ts';
import type { ObjectInfo } from '../../storage/common/object-store.ts';
import { scopeOfCopy, type CopiedTimeline, type CopyScope } from './copy-scope.ts';

export type CopyKind = 'full' | 'manifest' | 'delta' | 'leases' | 'host-files' | 'summary' | 'document';

export interface CopyItem {
  kind: CopyKind;
  key: string;
  /** Size as listed in the source. */
  bytes: number;
  /** The SHA-256 of a full snapshot's stored bytes, in hex. For a manifest, this is the SHA-256 of the full snapshot that it describes. */
  sha256?: string;
  /**
   * True if the target has this full snapshot without a manifest. The target's snapshot must be compared with the source before the
   * manifest is copied.
   */
  isInDoubt?: boolean;
  /** True if the listings show that the target has different content under this key. The object is then not copied. */
  differs?: boolean;
}

export interface CopyPlan {
  /** The backups of the source that the target should have after the copy. */
  timelines: CopiedTimeline[];
  /** Stages run one after the other; the items of a stage may run in parallel. */
  stages: CopyItem[][];
  objects: number;
  bytes: number;
  /** The objects that the target already has. */
  present: { objects: number; bytes: number };
}

/** The listings of the source and target repositories. `objects` has every listed object by its key. */
export interface CopySides {
  source: { inventory: Inventory; objects: ReadonlyMap<string, ObjectInfo> };
  target: { inventory: Inventory; objects: ReadonlyMap<string, ObjectInfo> };
}

export interface CopyPlanOptions {
  scope: CopyScope;
  /** Keys of full snapshots, deltas, lease objects and verification results that are not copied. */
  exclude: ReadonlySet<string>;
  /** The keys of merged deltas in the source that cannot be copied. The smaller deltas that were merged into them are copied instead. */
  unusable?: ReadonlySet<string>;
  /** Whether to copy the pins that have not expired. It applies only to the scope `all`. */
  pins: boolean;
  nowMs: number;
}

/**
 * Plans what to copy, in an order that keeps the target a valid repository at all times. The newest chain comes first. Within a chain, the
 * order is the full snapshot, its manifest, and then its deltas. Metadata documents come last. This function has no side effects.
 * @throws EtcdOpsError NO_BACKUP
 */
export function planCopy(sides: CopySides, options: CopyPlanOptions): CopyPlan {
  const planner = new CopyPlanner(sides);
  const usable = without(sides.source.inventory, options.unusable ?? new Set());
  const isTargetEmpty = sides.target.inventory.timelines.every(({ fulls }) => fulls.length === 0);
  // Even if the source's only full snapshot is damaged, its deltas are worth copying. They may continue backups that the target already
  // has.
  const acceptsLoneDeltas = !isTargetEmpty && options.scope.kind === 'all';
  const hasBackups = sides.source.inventory.timelines.some(
    ({ fulls, deltas }) => fulls.length > 0 || (acceptsLoneDeltas && deltas.length > 0),
  );
  if (!hasBackups) throw noBackup(usable);
  const timelines = scopeOfCopy(usable, options.scope).map(({ timeline, fulls, deltas, leases }) => ({
    timeline,
    fulls: fulls.filter(({ key }) => !options.exclude.has(key)),
    deltas: deltas.filter(({ key }) => !options.exclude.has(key)),
    leases: leases.filter(({ key }) => !options.exclude.has(key)),
  }));
  const documents = documentKeys(sides, timelines, options);
  // In an empty target, first write the timeline records. If two copy operations start at the same time, only one of them can create these
  // records.
  const timelineRecordsFirst = isTargetEmpty ? documents.filter((key) => parseObjectKey(key)?.kind === 'timeline') : [];
  planner.addStage(timelineRecordsFirst.map((key) => ({ kind: 'document', key })));
  for (const timeline of timelines.toReversed()) {
    addTimeline(planner, timeline, lastInputsToCopy(usable, sides, timeline));
  }
  const summaries = timelines.flatMap((one) => summariesOfRestorable(usable.summaries, one.timeline, rangesOf(one)));
  planner.addStage(summaries.map(({ key }) => ({ kind: 'summary', key })));
  const others = documents.filter((key) => !timelineRecordsFirst.includes(key));
  planner.addStage(others.map((key) => ({ kind: 'document', key })));
  return { ...planner.finish(), timelines };
}

/**
 * Returns the small deltas that must be copied although they were merged into a larger delta. Garbage collection deletes small deltas that
 * a merged delta replaces, but only if the last of those small deltas is in the store. So if the target already has some of the small
 * deltas, it also needs the last one. Otherwise they would never be deleted.
 */
function lastInputsToCopy(
  source: Inventory,
  { target }: CopySides,
  { timeline, deltas }: CopiedTimeline,
): DeltaEntry[] {
  const deltasIn = ({ timelines }: Inventory): DeltaEntry[] =>
    timelines.find((one) => one.timeline === timeline)?.deltas ?? [];
  const [lastInputOf, deltasInTarget] = [lastInputs(deltasIn(source)), deltasIn(target.inventory)];
  return deltas
    .filter(
      (delta) =>
        lastInputOf.has(delta) && !target.objects.has(delta.key) && deltasInTarget.some((one) => contains(delta, one)),
    )
    .map((delta) => lastInputOf.get(delta)!);
}

/** Adds the stages of one timeline. Each full snapshot, from the newest to the oldest, is followed by the deltas that continue it. */
function addTimeline(
  planner: CopyPlanner,
  { fulls, deltas, leases }: CopiedTimeline,
  inputs: readonly DeltaEntry[],
): void {
  // Rival deltas overlap, and may belong to diverged histories. Without a full snapshot, they are copied like any others.
  const rivals = new Set(fulls.length === 0 ? [] : findRivals(deltas).flat());
  const others = [...new Set([...deltas, ...inputs])].filter((delta) => !rivals.has(delta));
  const byLast = others.toSorted((left, right) => left.last - right.last || right.first - left.first);
  // The deltas from index `end` on have already been added with a newer full snapshot.
  let end = byLast.length;
  for (const [index, full] of [...fulls.entries()].toReversed()) {
    planner.addFull(full);
    planner.addStage((full.hostFiles ?? []).map(({ key }) => ({ kind: 'host-files', key })));
    // Copy the rival deltas first, one at a time. Otherwise an interrupted copy could contain only one of the histories, and nothing in the
    // target would show the conflict.
    if (full === fulls.at(-1)) for (const { key } of rivals) planner.addStage([{ kind: 'delta', key }]);
    // A delta that ends at or before this full snapshot's revision is copied with an older full snapshot. If there is no older full
    // snapshot, the delta is copied after this snapshot.
    const firstAfterFull = index === 0 ? 0 : byLast.findIndex(({ last }) => last > full.revision);
    const start = firstAfterFull === -1 ? end : Math.min(firstAfterFull, end);
    planner.addStage(byLast.slice(start, end).map(({ key }) => ({ kind: 'delta', key })));
    end = start;
  }
  if (fulls.length === 0) planner.addStage(byLast.map(({ key }) => ({ kind: 'delta', key })));
  planner.addStage(leases.map(({ key }) => ({ kind: 'leases', key })));
}

/**
 * Returns the keys of the metadata to copy. This includes the records that describe the cluster and its timelines, and the pins. For the
 * copied backups, it also includes the verification results, the witnesses, and the recorded information about the cluster.
 */
function documentKeys(
  { source, target }: CopySides,
  timelines: readonly CopiedTimeline[],
  options: CopyPlanOptions,
): string[] {
  const { cluster, retention } = source.inventory;
  const copiedTimelines = new Set(timelines.map(({ timeline }) => timeline));
  const copiedFulls = new Set(timelines.flatMap(({ fulls }) => fulls).map(fullId));
  const pins = (retention?.pins ?? []).filter(
    ({ record }) => record.until === undefined || Date.parse(record.until) > options.nowMs,
  );
  const livePins = new Set(options.pins && options.scope.kind === 'all' ? pins.map(({ key }) => key) : []);
  // Do not copy a pin if it was removed in the target. A removed pin stays in the target's listing until its object lock expires.
  for (const { key } of target.inventory.retention?.ended ?? []) livePins.delete(key);
  // A pin that was removed in the primary store may still exist in the off-site copy. Copying the backups back to the primary store must
  // not recreate that pin.
  for (const { pinKey } of pendingReleases(cluster, target.objects.keys())) livePins.delete(pinKey);
  const proofsAndPins = [...source.objects.keys()].filter((key) => {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'proof') return copiedFulls.has(fullId(parsed)) && !options.exclude.has(key);
    if (parsed?.kind === 'witness') return copiedTimelines.has(parsed.timeline);
    return livePins.has(key);
  });
  const records = [...copiedTimelines].map((timeline) => timelineRecordKey(cluster, timeline));
  const allFacts = [...source.objects.keys()].flatMap((key) => {
    const parsed = parseFactsKey(key);
    return parsed === undefined ? [] : [{ ...parsed, key }];
  });
  const facts = timelines.flatMap((timeline) => factsOfRestorable(allFacts, timeline)).map(({ key }) => key);
  return [...records, clusterRecordKey(cluster), ...proofsAndPins, ...facts].filter((key) => source.objects.has(key));
}

class CopyPlanner {
  readonly #sides: CopySides;
  readonly #targetFulls: ReadonlyMap<string, FullEntry>;
  readonly #plan: Omit<CopyPlan, 'timelines'> = { stages: [], objects: 0, bytes: 0, present: { objects: 0, bytes: 0 } };

  constructor(sides: CopySides) {
    this.#sides = sides;
    const fulls = sides.target.inventory.timelines.flatMap((timeline) => timeline.fulls);
    this.#targetFulls = new Map(fulls.map((full) => [full.key, full]));
  }

  addFull({ key, bytes, manifest }: FullEntry): void {
    const { source, target } = this.#sides;
    const sha256 = manifest.storedSha256;
    const manifestObjectKey = manifestKey(key);
    const manifestItem: CopyItem = {
      kind: 'manifest',
      key: manifestObjectKey,
      bytes: source.objects.get(manifestObjectKey)?.bytes ?? 0,
      sha256,
    };
    const targetFull = this.#targetFulls.get(key);
    const hasFullInTarget = target.objects.has(key);
    if (target.objects.has(manifestObjectKey) && !hasFullInTarget) {
      // The target has the snapshot's manifest, but has lost the snapshot itself. Copy the manifest first, because copying it checks that
      // both stores have the same manifest.
      this.#add([manifestItem]);
      return this.#add([{ kind: 'full', key, bytes, sha256 }]);
    }
    if (hasFullInTarget && target.objects.get(key)!.bytes !== bytes) {
      return this.#add([{ kind: 'full', key, bytes, differs: true }]);
    }
    if (target.objects.has(manifestObjectKey) && targetFull?.manifest.storedSha256 !== sha256) {
      return this.#add([{ ...manifestItem, differs: true }]);
    }
    // The target has both the snapshot and its manifest.
    if (targetFull !== undefined) {
      this.#countPresent(bytes);
      return this.#countPresent(manifestItem.bytes);
    }
    this.#add([{ kind: 'full', key, bytes, sha256, ...(hasFullInTarget ? { isInDoubt: true } : {}) }]);
    this.#add([manifestItem]);
  }

  /** Adds a stage for the objects that the target does not have. An object that has another size there is marked with `differs`. */
  addStage(items: readonly { kind: CopyKind; key: string }[]): void {
    const { source, target } = this.#sides;
    const missing: CopyItem[] = [];
    for (const { kind, key } of items) {
      const { bytes } = source.objects.get(key) ?? { bytes: 0 };
      const targetCopy = target.objects.get(key);
      if (targetCopy === undefined) missing.push({ kind, key, bytes });
      else if (targetCopy.bytes === bytes || mayDiffer(key)) this.#countPresent(bytes);
      else missing.push({ kind, key, bytes, differs: true });
    }
    this.#add(missing);
  }

  finish(): Omit<CopyPlan, 'timelines'> {
    return this.#plan;
  }

  #add(items: CopyItem[]): void {
    if (items.length === 0) return;
    this.#plan.stages.push(items);
    this.#plan.objects += items.length;
    this.#plan.bytes += items.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  #countPresent(bytes: number): void {
    this.#plan.present.objects++;
    this.#plan.present.bytes += bytes;
  }
}

/**
 * Returns whether the source and the target may have different content under this key. Timeline records may differ because each store may
 * have created its own. same-history.ts has already checked that both stores contain the same history.
 */
function mayDiffer(key: string): boolean {
  return isRewritable(key) || parseObjectKey(key)?.kind === 'timeline';
}

/**
 * Returns whether an object may be overwritten. Only the cluster record is ever overwritten, when the cluster's configuration changes.
 * `renewClusterRecord` copies those changes.
 */
export function isRewritable(key: string): boolean {
  return parseObjectKey(key)?.kind === 'cluster';
}

/** Builds the error for a key under which the source and the target have different content. */
export function otherObject(key: string, targetName: string): EtcdOpsError {
  return new EtcdOpsError('STORE_EXISTS', {
    message: {
      en: `${key} already exists in ${targetName}, and its content differs from the source`,
      zh: `${targetName} 中已有 ${key}，且内容与源不同`,
    },
    remedy: {
      en: 'Nothing was overwritten. Run `etcd-ops verify` on both stores. If the object in the target is damaged, delete it and copy again. If both objects are intact, find out what else writes to the target.',
      zh: '未覆盖任何内容。请对两个存储运行 `etcd-ops verify`。若目标中的对象已损坏，请删除它后重新复制；若两边都完好，请查明还有什么在写入目标。',
    },
    facts: { key },
  });
}
