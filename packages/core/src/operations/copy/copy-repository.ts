import { setImmediate as nextTurn } from 'node:timers/promises';
import { cancelled, systemClock, type Clock } from '../../base/clock.ts';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import type { Doubt, IncompleteEntry, Inventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { manifestKey, parseObjectKey } from '../../repository/keys/object-key.ts';
import { fullId } from '../../repository/keys/host-files-key.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { writePromise } from '../../repository/promise-record.ts';
import { readProof, readProofs } from '../../repository/proofs/read-proofs.ts';
import { recordDamage } from '../../repository/proofs/record-damage.ts';
import { holdObjects } from '../retention/hold.ts';
import type { RetentionPolicy } from '../retention/policy.ts';
import { Bandwidth } from '../../storage/remote/bandwidth.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { beyondPolicy } from './beyond-policy.ts';
import {
  COPIED_WHOLE_BYTES_MAX,
  copyObject,
  damagedObject,
  ObjectProblem,
  type CopyObjectOptions,
} from './copy-object.ts';
import { planCopy, type CopyItem, type CopyPlan, type CopyPlanOptions, type CopySides } from './copy-plan.ts';
import type { CopyScope } from './copy-scope.ts';
import { promiseOfCopy } from './promise-of-copy.ts';
import { renewClusterRecord } from './renew-cluster-record.ts';
import { isLateRecordOfSameHistory, requireSameHistory, type HistoryOptions } from './same-history.ts';
import { Warning } from '../../base/warnings.ts';

// Copies the backups of a cluster from one store to another. Only the objects that are missing in the target are copied.
//
// 1. A hold is written to the source, and both stores are listed once. same-history.ts refuses a target that contains another cluster.
// 2. copy-scope.ts selects the full snapshots and deltas. beyond-policy.ts skips those that the target's retention policy would delete
//    immediately.
// 3. copy-plan.ts orders the objects in stages, beginning with the newest backups. Each full snapshot is followed by its manifest, and then
//    by its deltas.
// 4. copy-object.ts verifies each object in transit. If a merged delta is damaged, the smaller deltas that it replaces are copied instead.
//
// These objects are not copied: deltas that a merged delta replaces, incomplete full snapshots, holds and marks, and files of other
// programs.
//
// Guarantees:
// - The target is a valid repository at all times, although it may show a gap until the copy has finished.
// - No backup is overwritten or deleted, so a copy can be interrupted, repeated, or run concurrently with another copy.
// - An object that fails a check never becomes visible in the target, and does not prevent other objects from being copied.

const PARALLEL_DEFAULT = 4;

export interface CopyProgress {
  objects: number;
  objectsTotal: number;
  bytes: number;
  bytesTotal: number;
}

export interface CopyOptions extends HistoryOptions {
  scope?: CopyScope;
  /**
   * The retention policy of the target. Backups that this policy would not keep are not copied. For example, the source may keep ten
   * backups, while the target keeps one a day for a month.
   */
  policy?: RetentionPolicy | undefined;
  /** Returns the keys of additional full snapshots and deltas to skip. It is called after both stores have been listed. */
  exclude?: (sides: CopySides) => Promise<ReadonlySet<string>> | ReadonlySet<string>;
  /** Whether to copy pins when the whole repository is copied. The default is true. */
  pins?: boolean;
  /** Plans the copy, but writes nothing. */
  dryRun?: boolean;
  /**
   * The number of small objects that are copied in parallel. Large objects are copied one at a time, with their parts in parallel. The copy
   * needs up to 4 MiB of memory for each small object, plus the memory for the parts.
   */
  parallel?: number;
  /** Limit on the bytes read per second. */
  bytesPerSecondMax?: number | undefined;
  clock?: Clock;
  /** Called before anything is copied. An error ends the copy. */
  onListed?: (sides: CopySides) => Promise<void> | void;
  onProgress?: (progress: CopyProgress) => void;
}

export interface CopyReport {
  cluster: string;
  /** The objects that the initial plan selected for copying. */
  planned: { objects: number; bytes: number };
  copied: { objects: number; bytes: number };
  /** The objects that the target already had. */
  present: { objects: number; bytes: number };
  /** The objects that were not copied because they are damaged in the source. */
  damaged: { key: string; reason: string }[];
  /** The keys under which the target has different content, usually because the target's object is damaged. */
  differing: string[];
  /** The full snapshots that were not copied because their upload to the source is still running or was interrupted. */
  incomplete: IncompleteEntry[];
  /** The objects that garbage collection deleted from the source during the copy, despite the copy's hold. */
  gone: string[];
  /** The number of files in the source that other programs wrote. They are not copied. */
  foreign: number;
  /** Warnings about the target's metadata records. For the scope `newest`, also a warning if the newest revisions are not restorable. */
  warnings: Warning[];
  /**
   * The reason why the copy could not write a hold to the source. Without a hold, the objects being read are protected only by the delay
   * between marking an object for deletion and deleting it.
   */
  holdProblem?: string;
}

/**
 * Copies the backups of a cluster from the source to the target. Objects that the target already has are skipped, so an interrupted copy
 * can simply be started again. The target is a valid repository throughout, and no backup is overwritten or deleted. Encrypted objects are
 * copied unchanged, so no key is needed.
 *
 * @throws EtcdOpsError NO_BACKUP, NEWEST_NOT_RESTORABLE; STORE_EXISTS if the target has a diverged history; STORE_..., CANCELLED.
 */
export async function copyRepository(options: CopyOptions): Promise<CopyReport> {
  const { source, target, cluster, scope = { kind: 'all' }, pins = true, dryRun = false, signal } = options;
  const clock = options.clock ?? systemClock;
  // A hold is not needed if the source has `asOfMs`. The source is then a view of a versioned bucket at a past time, and nothing can be
  // deleted from that view.
  const needsHold = !dryRun && source.asOfMs === undefined;
  await using hold = needsHold ? await holdObjects(source, { cluster, purpose: 'copy' }) : undefined;
  // Every copy lists both stores, so it costs requests even if nothing is new.
  const sides: CopySides = {
    source: await readSide(source, cluster, signal),
    target: await readSide(target, cluster, signal),
  };
  await options.onListed?.(sides);
  await requireSameHistory(sides, options);
  const warnings = warningsOfNewest(sides.source.inventory, scope);
  const planning: CopyPlanOptions = {
    scope,
    pins,
    exclude: await findExcludedKeys(sides, options, clock.now()),
    nowMs: clock.now(),
  };
  const plan = planCopy(sides, planning);
  const { damaged, incomplete, foreign, doubts = [] } = sides.source.inventory;
  const report: CopyReport = {
    cluster,
    planned: { objects: plan.objects, bytes: plan.bytes },
    copied: { objects: 0, bytes: 0 },
    present: plan.present,
    damaged: [...damaged],
    differing: [],
    incomplete,
    gone: [],
    foreign: foreign.length,
    warnings,
    ...(hold?.problem === undefined ? {} : { holdProblem: hold.problem }),
  };
  if (dryRun) return { ...report, differing: plan.stages.flat().flatMap(({ key, differs }) => (differs ? key : [])) };
  const run = new CopyRun(plan, report, { ...options, clock, doubts, sides });
  await copyAroundDamage(run, sides, planning);
  await recordDamage(source, sides.source.inventory, report.damaged, signal);
  // Record in the target which revisions it should now be able to restore.
  const promise = promiseOfCopy(sides, plan);
  if (promise !== undefined) await writePromise(target, sides.target.inventory, promise, clock.now());
  await renewClusterRecord(sides, options).catch((error: unknown) => {
    // A target that forbids overwriting or reading objects can still receive backups, so these errors cause only a warning.
    if (!isEtcdOpsError(error, 'STORE_DENIED') && !isEtcdOpsError(error, 'STORE_REFUSED')) throw error;
    warnings.push(new Warning('recordNotRenewed', { problem: describeError(error) }));
  });
  if (run.refusal !== undefined) throw run.refusal.cause;
  return report;
}

/**
 * Returns warnings about captured revisions that cannot be restored, because earlier revisions are missing in the source. The copy skips
 * the unrestorable revisions, so these warnings are the only sign that they were captured.
 * @throws EtcdOpsError NEWEST_NOT_RESTORABLE
 */
function warningsOfNewest(inventory: Inventory, scope: CopyScope): Warning[] {
  if (scope.kind !== 'newest') return [];
  return planRestore(inventory, { kind: 'latest' }, { allowOlder: scope.allowOlder }).warnings;
}

/**
 * Runs the copy, and makes a new plan if it finds a damaged object. The first plan skips the small deltas that were merged into a larger
 * delta. If that larger delta is damaged, the new plan copies the small deltas instead.
 */
async function copyAroundDamage(run: CopyRun, sides: CopySides, planning: CopyPlanOptions): Promise<void> {
  let failuresPlannedFor = 0;
  // Run the first plan, and then plan and run again for as long as a round leaves more objects behind.
  for (await run.run(); run.leftBehind.size > failuresPlannedFor; await run.runMore(planCopy(sides, planning))) {
    failuresPlannedFor = run.leftBehind.size;
    planning = { ...planning, unusable: deltaKeys(run.leftBehind) };
  }
}

function deltaKeys(keys: ReadonlySet<string>): Set<string> {
  return new Set([...keys].filter((key) => parseObjectKey(key)?.kind === 'delta'));
}

async function findExcludedKeys(sides: CopySides, options: CopyOptions, nowMs: number): Promise<Set<string>> {
  const excluded = new Set([
    ...((await options.exclude?.(sides)) ?? []),
    ...(await findProofsOfDamage(sides, options)),
  ]);
  const { policy, source, target, cluster, signal } = options;
  if (policy === undefined) return excluded;
  const proofs = await Promise.all([source, target].map(async (store) => await readProofs(store, cluster, { signal })));
  const proven = proofs
    .flatMap(({ provenChains }) => provenChains)
    .toSorted((left, right) => Date.parse(right.record.provedAt) - Date.parse(left.record.provedAt));
  return new Set([...excluded, ...beyondPolicy(sides, { policy, nowMs, proven })]);
}

/**
 * Finds the verification results that report a damaged object in the source. These results must not be copied. The target may have an
 * intact object of the same name, and a copied result would mark that object as damaged.
 */
async function findProofsOfDamage(sides: CopySides, { source, signal }: CopyOptions): Promise<string[]> {
  const failed = [...sides.source.objects.keys()].filter((key) => {
    // A result that the target already has is not copied anyway.
    const parsed = sides.target.objects.has(key) ? undefined : parseObjectKey(key);
    return parsed?.kind === 'proof' && parsed.verdict === 'failed';
  });
  const records = await fetchAll(failed, (key) => readProof(source, key, [], { signal }), { signal });
  return failed.filter((_, index) => records[index]?.damaged !== undefined);
}

async function readSide(
  store: ObjectStore,
  cluster: string,
  signal: AbortSignal | undefined,
): Promise<CopySides['source']> {
  // Build both `inventory` and `objects` from one listing of the store. Two separate listings could differ, because a daemon may add
  // objects at any time.
  const objects = new Map<string, ObjectInfo>();
  const inventory = await readInventory(store, cluster, { signal, onListed: (found) => objects.set(found.key, found) });
  return { inventory, objects };
}

type RunOptions = CopyOptions & { clock: Clock; doubts: readonly Doubt[]; sides: CopySides };

/** Executes copy plans, and adds the outcome for each object to the report. */
class CopyRun {
  #plan: CopyPlan;
  readonly #report: CopyReport;
  readonly #options: RunOptions;
  readonly #bandwidth: Bandwidth | undefined;
  readonly #abort = new AbortController();
  readonly #signal: AbortSignal;
  readonly #tried = new Set<string>();
  /** Keys of objects that could not be copied. */
  readonly leftBehind = new Set<string>();
  /**
   * The first permission error from reading a source object. The object may be intact, so it is not reported as damaged. Instead, the copy
   * fails with this error after it has copied all other objects.
   */
  refusal: ObjectProblem | undefined;
  /** The finished objects and the read bytes, for progress reports. */
  #objects = 0;
  #bytes = 0;

  constructor(plan: CopyPlan, report: CopyReport, options: RunOptions) {
    this.#plan = plan;
    this.#report = report;
    this.#options = options;
    const { bytesPerSecondMax, clock, signal } = options;
    this.#bandwidth = bytesPerSecondMax === undefined ? undefined : new Bandwidth(bytesPerSecondMax, clock);
    this.#signal = signal === undefined ? this.#abort.signal : AbortSignal.any([this.#abort.signal, signal]);
  }

  async run(): Promise<void> {
    const { parallel = PARALLEL_DEFAULT } = this.#options;
    for (const stage of this.#plan.stages) {
      const small = stage.filter((item) => item.kind !== 'full' && item.bytes <= COPIED_WHOLE_BYTES_MAX);
      const large = stage.filter((item) => !small.includes(item));
      await this.#copyConcurrently(small, parallel);
      await this.#copyConcurrently(large, 1);
    }
  }

  /** Runs an additional copy plan, and skips the objects that this copy has already tried. */
  async runMore(plan: CopyPlan): Promise<void> {
    const stages = plan.stages.map((stage) => stage.filter(({ key }) => !this.#tried.has(key)));
    const items = stages.flat();
    const bytes = items.reduce((sum, item) => sum + item.bytes, this.#plan.bytes);
    this.#plan = { ...this.#plan, stages, objects: this.#plan.objects + items.length, bytes };
    await this.run();
  }

  /** Copies items in parallel. After the first failure, it waits for the running copies and then stops. */
  async #copyConcurrently(items: readonly CopyItem[], parallel: number): Promise<void> {
    let next = 0;
    const failures: unknown[] = [];
    const worker = async (): Promise<void> => {
      while (next < items.length && failures.length === 0) {
        try {
          await this.#copy(items[next++]!);
        } catch (error) {
          failures.push(error);
          this.#abort.abort(error);
        }
      }
    };
    await Promise.all(Array.from({ length: Math.min(parallel, items.length) }, worker));
    if (failures.length > 0) throw failures[0];
  }

  async #copy(item: CopyItem): Promise<void> {
    this.#tried.add(item.key);
    if (this.#signal.aborted) throw cancelled(this.#signal.reason);
    // Yield to the event loop. If both stores are local and the objects are small, the copy would otherwise block it.
    await nextTurn();
    if (this.#dependsOnFailed(item)) return this.#countFinished(item.bytes);
    let bytes = 0;
    const { source, target } = this.#options;
    const options: CopyObjectOptions = {
      source,
      target,
      signal: this.#signal,
      pace: async (count) => await this.#bandwidth?.take(count, this.#signal),
      onBytes: (count) => {
        bytes += count;
        this.#bytes += count;
        this.#reportProgress();
      },
    };
    try {
      // Check whether an earlier verification recorded this object as damaged. The copy cannot verify an encrypted delta itself, because it
      // has no decryption key.
      const recordedDamage = this.#options.doubts.find(({ key, isDamaged }) => isDamaged && key === item.key);
      if (recordedDamage !== undefined && item.kind === 'delta' && item.key.endsWith('.age')) {
        throw damagedObject(item.key, recordedDamage.reason);
      }
      const isCreated = await copyObject(item, options).catch(async (error: unknown) => {
        // Another process may have created the target's timeline record meanwhile. It counts as present if it describes the same history.
        const alreadyExists = isEtcdOpsError(error, 'STORE_EXISTS');
        if (alreadyExists && (await isLateRecordOfSameHistory(item.key, this.#options.sides, this.#options))) {
          return false;
        }
        throw error;
      });
      const counted = isCreated ? this.#report.copied : this.#report.present;
      counted.objects++;
      counted.bytes += item.bytes;
    } catch (error) {
      if (!(error instanceof ObjectProblem)) throw error;
      this.#leaveBehind(item.key, error);
    }
    this.#countFinished(item.bytes - bytes);
  }

  #leaveBehind(key: string, problem: ObjectProblem): void {
    const { gone, differing, damaged } = this.#report;
    this.leftBehind.add(key);
    if (problem.kind === 'gone') gone.push(key);
    else if (problem.kind === 'differs') differing.push(key);
    else if (problem.kind === 'unavailable') this.refusal ??= problem;
    else if (!damaged.some((one) => one.key === key)) damaged.push({ key, reason: problem.message });
  }

  /**
   * Returns whether to skip an object. A full snapshot is skipped if its manifest could not be copied. A manifest or an archive of host
   * files is skipped if its full snapshot could not be copied.
   */
  #dependsOnFailed({ kind, key }: CopyItem): boolean {
    if (kind === 'full') return this.leftBehind.has(manifestKey(key));
    if (kind !== 'manifest' && kind !== 'host-files') return false;
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'manifest') return this.leftBehind.has(parsed.fullKey);
    if (parsed?.kind !== 'host-files') return false;
    const fulls = [...this.leftBehind].map(parseObjectKey).filter((parsedKey) => parsedKey?.kind === 'full');
    return fulls.some((full) => fullId(full) === fullId(parsed));
  }

  #countFinished(uncountedBytes: number): void {
    this.#objects++;
    this.#bytes += uncountedBytes;
    this.#reportProgress();
  }

  #reportProgress(): void {
    const { objects: objectsTotal, bytes: bytesTotal } = this.#plan;
    this.#options.onProgress?.({ objects: this.#objects, objectsTotal, bytes: this.#bytes, bytesTotal });
  }
}
