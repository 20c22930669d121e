import { rmSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { DamagedObjectError, layeredIfSound } from '../../base/damaged-object.ts';
import { describeError, EtcdOpsError } from '../../base/errors.ts';
import { SingleRuns, type RunChecksums } from '../../base/run-checksums.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { targetOfPlan, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { deltasNotInDoubt } from '../../repository/proofs/proof-doubts.ts';
import { findDiverged, planRestoreFrom } from '../../repository/histories/plan-one-history.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { restoreAround, type RestoreAroundOptions, type RestoreAroundReport } from '../restore/restore-around.ts';
import { checkTargetPaths } from '../restore/target-paths.ts';
import { DroppedVersions, type VersionSource } from './dropped-versions.ts';
import { GrownMoment } from './grown-moment.ts';
import { DATABASE_NAME, makeIndexed, openIndexed, type IndexedFiles, type OpenProgress } from './indexed-files.ts';
import { LaterRows } from './later-rows.ts';
import type { MomentFacts, StoredMoment } from './moment.ts';
import { originOf } from './open-file-moment.ts';
import {
  MomentCache,
  type CacheEntry,
  type CachedFacts,
  type CachedLower,
  type MomentCacheOptions,
} from './moment-cache.ts';
import { ScanBeside } from './scan-beside.ts';
import { StoreMoment } from './store-moment.ts';
import { Warning } from '../../base/warnings.ts';

export interface MomentSettings {
  cache: MomentCacheOptions;
  signal?: AbortSignal | undefined;
  onProgress?: OpenProgress | undefined;
}

export interface OpenMomentOptions extends MomentSettings {
  store: ObjectStore;
  inventory: Inventory;
  /** The point in time to open: a revision, a time, a snapshot or the latest state. */
  restoreTo: RestoreTarget;
  /** The plan for `restoreTo`, if the caller has already made it. Its warnings are passed on to the result. */
  plan?: RestorePlan;
  identities?: Identities | undefined;
}

/** A planned restore, with the function that executes it. */
export interface PlannedMoment {
  plan: RestorePlan;
  /** A string that identifies the store and the repository. The cache entries of the repository are looked up by it. */
  origin: string;
  /** Returns whether a cache entry, which already matches the plan's repository, timeline and revision, can replace the restore. */
  isCurrent(entry: CachedFacts): boolean;
  /** Reads the changes between an older cache entry and the plan's revision. Returns undefined if that is impossible or too expensive. */
  readLater?: ((entry: CachedFacts) => Promise<LaterRows | undefined>) | undefined;
  /** The store from which old rows are read if the restore compacted them away. It must stay readable while the state is open. */
  source?: VersionSource | undefined;
  /** Runs the restore. With `isLayered`, the database may be an overlay on a local full snapshot (`lower`). */
  restore(
    target: RestoreInto,
    isLayered: boolean,
  ): Promise<Pick<RestoreAroundReport, 'plan' | 'compactRevision' | 'leases' | 'damaged' | 'lower'>>;
}

export type RestoreInto = Pick<
  RestoreAroundOptions,
  'dataDirs' | 'initialCluster' | 'token' | 'quotaBackendBytes' | 'isDurable' | 'signal' | 'onProgress' | 'onLower'
>;

/** The name of a placeholder member for the restore. No etcd is ever started from the result. */
const MEMBER = 'moment';
const PEER_URL = 'http://localhost:2380';

/**
 * Opens the backed-up keys at one point in time for reading. The state is restored into the cache and indexed by key, so that it opens
 * immediately the next time. It includes the older revisions that the cluster had not yet compacted, and each of them can be read. Data
 * from an encrypted repository is cached only if the cache is in memory, so that it never stays on a disk unencrypted.
 * @throws EtcdOpsError as `restoreAround`, and DISK_FAILED, CONFIG_INVALID for the cache.
 */
export async function openMoment(options: OpenMomentOptions): Promise<StoredMoment> {
  const { store, inventory, restoreTo, identities, signal } = options;
  const plan = options.plan ?? (await planRestoreFrom(store, inventory, restoreTo, { identities, signal }));
  checkTargetPaths([options.cache.directory], { store, plan });
  const { revision, timeline, full: base } = plan;
  const fulls = inventory.timelines.find((one) => one.timeline === timeline)?.fulls ?? [];
  // If the caller asked for a time, the restore plan has resolved it to a revision. Use that revision from here on.
  const resolvedTarget = restoreTo.kind === 'snapshot' ? restoreTo : targetOfPlan(plan);
  const readLater = async ({ revision: from, full: cachedKey }: CachedFacts): Promise<LaterRows | undefined> => {
    // An entry that was built from another full snapshot may belong to another history.
    const full = fulls.find(({ key }) => key === cachedKey && key !== base.key);
    if (full && (await findDiverged(store, inventory, { ...plan, full }, options))) return undefined;
    // Do not use deltas that failed a verification, unless the restore plan uses them too. A plan uses such a delta only if no other backup
    // has the revision, and it then includes a warning.
    const deltas =
      chooseDeltas(plan.deltas, from, revision) ?? chooseDeltas(deltasNotInDoubt(inventory, timeline), from, revision);
    const onBytes = (done: number, total: number): void => options.onProgress?.('rows', done, total);
    try {
      return deltas && (await LaterRows.read({ store, deltas, from, to: revision, identities, signal, onBytes }));
    } catch (error) {
      // Fall back to a complete restore, which may be possible without the damaged delta.
      if (error instanceof DamagedObjectError) return undefined;
      throw error;
    }
  };
  return await openPlannedMoment(
    {
      plan,
      source: { store, identities },
      origin: JSON.stringify([store.description, inventory.cluster, ...(plan.history ? [plan.history.id] : [])]),
      // A cache entry is valid only while the full snapshot that it was built from is still in the repository.
      isCurrent: ({ full, fullSha256 }) =>
        (restoreTo.kind !== 'snapshot' || full === base.key) &&
        fulls.some(({ key, manifest }) => key === full && manifest.storedSha256 === fullSha256),
      restore: (target, isLayered) =>
        restoreAround({ ...target, store, inventory, identities, restoreTo: resolvedTarget, isLayered }),
      readLater: restoreTo.kind === 'snapshot' || plan.history !== undefined ? undefined : readLater,
    },
    options,
  );
}

/** Works like `openMoment`, but with a plan that the caller has made. It is used for the repositories of other backup tools. */
export async function openPlannedMoment(planned: PlannedMoment, options: MomentSettings): Promise<StoredMoment> {
  const { plan, origin } = planned;
  const cache = new MomentCache(options.cache);
  // Try three ways, from the cheapest: a cached state that contains the revision, an older one plus later deltas, and a new restore.
  const cached = cache.find(
    (entry) =>
      entry.origin === origin &&
      entry.timeline === plan.timeline &&
      entry.compactRevision <= plan.revision &&
      plan.revision <= entry.revision &&
      planned.isCurrent(entry),
  );
  const files = cached === undefined ? undefined : openEntry(cached);
  if (files !== undefined) return toStoredMoment(files, planned, cached!);
  const grown = await growMoment(planned, cache);
  return grown ?? (await layeredIfSound((isLayered) => restoreMoment(planned, cache, options, isLayered)));
}

/** Opens the newest cached restore, and combines it with the changes that were captured after its last revision. */
async function growMoment(planned: PlannedMoment, cache: MomentCache): Promise<StoredMoment | undefined> {
  const { plan, origin, readLater } = planned;
  if (readLater === undefined) return undefined;
  const older = cache.newest(
    (entry) =>
      entry.origin === origin &&
      entry.timeline === plan.timeline &&
      entry.revision < plan.revision &&
      planned.isCurrent(entry),
  );
  const later = older === undefined ? undefined : await readLater(older);
  const files = later === undefined ? undefined : openEntry(older!);
  if (files === undefined) return undefined;
  const base = toStoredMoment(files, { ...planned, plan: { ...plan, revision: older!.revision } }, older!);
  const facts = { ...base.facts, revision: plan.revision };
  const span = { baseNewest: older!.revision, newest: plan.revision };
  return new GrownMoment(base, later!, { span, facts });
}

/** Opens the files of a cache entry. Returns undefined if the entry can no longer be used. */
function openEntry(entry: CacheEntry): IndexedFiles | undefined {
  const { path, lower } = entry;
  try {
    if (lower === undefined) return openIndexed(path);
    const { plainCrc32, origin, bytes } = lower;
    // Another `origin` means that the snapshot's file has changed.
    if (originOf(lower.path) !== origin) return undefined;
    const runs = plainCrc32 === null ? undefined : new CachedRuns(plainCrc32, entry);
    return openIndexed(path, { lower: { path: lower.path, bytes, runs } });
  } catch {
    // The full snapshot that the cache entry depends on was deleted, so the state must be restored from another snapshot.
    return undefined;
  }
}

/**
 * Verifies the checksums of a stored full snapshot from which a cache entry reads its pages. The check is needed because a disk can corrupt
 * a file without changing its timestamps. If the snapshot is damaged, the cache entry is dropped, so that the next call restores the state
 * from other backups.
 */
class CachedRuns extends SingleRuns {
  readonly #entry: CacheEntry;

  constructor(expected: RunChecksums, entry: CacheEntry) {
    super(expected);
    this.#entry = entry;
  }

  override check(run: number, sum: number, end: number): void {
    try {
      super.check(run, sum, end);
    } catch (cause) {
      const { path, full } = this.#entry;
      rmSync(path, { recursive: true, force: true });
      throw new DamagedObjectError('OBJECT_DAMAGED', full, {
        rule: `it passed an earlier check, but has been damaged since: ${describeError(cause)}`,
        remedy: {
          en: 'Try again. If other backups cover this point in time, the next attempt uses them instead of the damaged file.',
          zh: '请重试。若有其他备份，下次会改用它们恢复该时间点。',
        },
        cause,
      });
    }
  }
}

async function restoreMoment(
  planned: PlannedMoment,
  cache: MomentCache,
  { signal, onProgress }: MomentSettings,
  isLayered: boolean,
): Promise<StoredMoment> {
  // If the restored database will not be cached, its files are deleted before the first key is read. Reading still works, because an open
  // file stays readable after it is deleted.
  await using scratch = await cache.scratch();
  const dataDir = join(scratch.path, 'restored');
  const { plan, origin } = planned;
  await using scan = new ScanBeside();
  const target: RestoreInto = {
    dataDirs: [{ member: MEMBER, dataDir }],
    initialCluster: [{ name: MEMBER, peerUrls: [PEER_URL] }],
    token: MEMBER,
    // No quota applies, because no etcd starts from this database. The restore keeps as much revision history as fits into the size of the
    // cluster's original database.
    quotaBackendBytes: Infinity,
    isDurable: false,
    signal,
    onProgress: (phase, done, total) => onProgress?.(phase, done, total),
    onLower: (full) => scan.beginWith(full),
  };
  const report = await planned.restore(target, isLayered);
  const folder = join(scratch.path, 'moment');
  await mkdir(folder, { mode: 0o700 });
  await rename(join(dataDir, 'member', 'snap', 'db'), join(folder, DATABASE_NAME));
  await rm(dataDir, { recursive: true });
  const { lower } = report;
  // After the restore has finished, garbage collection may delete the full snapshot. Record the identity of the snapshot's file before
  // reading it, so that a later change to the file is detected.
  const { key, manifest } = report.plan.full;
  const cachedLower = lower && { ...describeLower(lower), plainCrc32: manifest.plainCrc32 ?? null };
  const files = await makeIndexed(folder, { lower }, { scan, signal, onProgress });
  const facts: CachedFacts = {
    origin,
    timeline: plan.timeline,
    revision: plan.revision,
    full: key,
    fullSha256: manifest.storedSha256,
    compactRevision: Math.max(report.compactRevision, 1),
    leasesUnknown: report.leases.unknown.map(String),
    lower: cachedLower,
  };
  const damaged = report.damaged.map(({ key: name, problem }) => new Warning('damagedNotUsed', { key: name, problem }));
  const planAsRestored = {
    ...plan,
    full: report.plan.full,
    deltas: report.plan.deltas,
    warnings: [...plan.warnings, ...damaged],
  };
  const mayCache = cache.isInMemory || !isEncrypted(report.plan);
  if (mayCache) await cache.keep(folder, facts);
  return toStoredMoment(files, { ...planned, plan: planAsRestored }, facts);
}

/** @throws EtcdOpsError OBJECT_DAMAGED if the file was deleted, so that another full snapshot is used. */
function describeLower({ path, bytes }: LowerFile): Omit<CachedLower, 'plainCrc32'> {
  try {
    return { path, bytes, origin: originOf(path) };
  } catch (cause) {
    throw new EtcdOpsError('OBJECT_DAMAGED', { message: `${path} was deleted while it was being read`, cause });
  }
}

/** Returns whether the plan reads encrypted backups, whose values must not remain unencrypted on a disk. */
function isEncrypted({ full, deltas }: RestorePlan): boolean {
  return full.manifest.encryption !== undefined || deltas.some(({ encryption }) => encryption !== undefined);
}

function toStoredMoment(
  files: IndexedFiles,
  { plan, source }: PlannedMoment,
  { compactRevision, revision: newest, leasesUnknown }: CachedFacts,
): StoredMoment {
  const { cluster, timeline, revision, latestObservedMs, warnings } = plan;
  const facts: MomentFacts = {
    source: `${cluster}, timeline ${timeline}`,
    cluster,
    timeline,
    revision,
    compactRevision,
    warnings,
    leasesUnknown: leasesUnknown.map(BigInt),
    ...(latestObservedMs === undefined ? {} : { observedMs: latestObservedMs }),
  };
  // If the restore compacted further than the snapshot was, the versions in between can still be read from the backups.
  const hasDropped = source !== undefined && compactRevision > Math.max(plan.full.manifest.compactRevision, 1);
  const dropped = hasDropped ? new DroppedVersions(source, plan, compactRevision) : undefined;
  return new StoreMoment(files, newest, facts, dropped);
}
