import { resolve } from 'node:path';
import type { BackupFreshness } from '@etcd-ops/bus';
import {
  checkRestoreOptions,
  distinctWarnings,
  EtcdOpsError,
  forecastDatabase,
  inspectStore,
  laterAuthChange,
  membersBeforeSplit,
  outlastOutages,
  planRestore,
  readClusterFacts,
  recordedCluster,
  requireIdentity,
  votersAt,
  Warning,
  type DatabaseForecast,
  type ForecastOptions,
  type MemberSettings,
  type RecordedMember,
  type RestoreOptions,
  type RestorePlan,
} from '@etcd-ops/core';
import type { BeforeDelete } from '@etcd-ops/undo/deletions';
import { readWriterRecords } from '../moment/writer-records.ts';
import { refuseFutureTime, refuseUnknownState } from '../moment/refuse-time.ts';
import { resolveMoment } from '../moment/resolve-moment.ts';
import { isBeforeDelete, settleMoment } from '../moment/settle-moment.ts';
import { refuseHiddenNewer } from '../versions/refuse-hidden-newer.ts';
import { adoptRepository } from './adopted-repository.ts';
import { measureFreshness, readCopyTime } from './backup-freshness.ts';
import { originOf, type BackupOrigin } from './backup-origin.ts';
import { formerNameLines } from './former-name.ts';
import { checkLocalBacklog } from './local-backlog.ts';
import { refuseOpenLoss } from './open-loss.ts';
import { settleChanges, type StateChanges } from './restore-changes.ts';
import type { RestoreBackups, RestoreContext, WantedRestore } from './restore-request.ts';
import { planBump, type BumpInput, type RevisionBump } from './revision-bump.ts';
import type { EngineJob, RunOptions } from './run-engine.ts';
import { fileAsRepository, membersOfFile, planSnapshotFile, unpackIfPacked } from './snapshot-file.ts';

/** The snapshot and deltas that a restore will read, from an etcd-ops repository, another tool's backups (`foreign`) or a file. */
interface RestoreSource extends EngineJob, Pick<BumpInput, 'captured'>, AsyncDisposable {
  plan: RestorePlan;
  beforeDelete: BeforeDelete | undefined;
  /** Origin of the data; absent for a file and for backups of other tools. */
  origin?: BackupOrigin;
  /** How up to date the backups of the restored history are. It is absent for a file. */
  freshness?: BackupFreshness;
  /** The voting members as last recorded for the restored timeline or, if none are recorded, the cluster's current voting members. */
  recordedMembers?: RecordedMember[] | undefined;
  /** The members that a snapshot file lists, or that the cluster had before a restore replaced it by a single default member. */
  formerMembers?: RecordedMember[] | undefined;
  /** Reads the settings that the cluster had; absent for a file and for backups of other tools. */
  readSettings?: () => Promise<MemberSettings>;
  /** Estimates the size of the restored database. Absent for a preview of another tool's backups, which reads only their names. */
  forecast?(options: Omit<ForecastOptions, 'store' | 'plan'>): Promise<DatabaseForecast>;
  /** The store, and the decryption keys for the backup files that will be read. It is absent whenever `forecast` is absent. */
  objects?: Pick<RestoreOptions, 'store' | 'identities'>;
  /** Throws for options that the restore engine would reject. It is absent for a file and for backups of other tools. */
  checkOptions?: (options: Omit<RunOptions, 'receipt'>) => void;
  /** Throws if none of the available keys can decrypt the backups. It is absent if nothing is encrypted. */
  checkIdentity?: () => Promise<void>;
}

/** A restore that is ready to be applied. If another tool's backups were converted for it, disposing of it deletes the converted files. */
export interface PlannedRestore extends RestoreSource, RevisionBump, Pick<BumpInput, 'highestSeen'> {
  wanted: WantedRestore;
  changes: StateChanges;
  /**
   * Where to look up the encryption keys that Kubernetes currently uses: in the configuration of the API servers, or in the database that
   * is being replaced. Both are more reliable than the newest backup. With `none`, the keys are not checked.
   */
  keyEvidence?:
    | { kind: 'configuration'; reads: (form: string) => boolean }
    | { kind: 'database'; path: string }
    | { kind: 'none' }
    | undefined;
}

/**
 * Plans a restore: resolves the requested point in time to a revision, chooses the objects to read, and computes the revision bump for a
 * restore of all members (see `withBumpFor`). The result is passed to `applyClusterRestore`. Nothing is written, except for converted backups of other tools.
 * @throws EtcdOpsError USAGE, NO_BACKUP, REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE, NEWEST_NOT_RESTORABLE, LOSS_OPEN, and read errors.
 */
export async function planClusterRestore(wanted: WantedRestore, context: RestoreContext): Promise<PlannedRestore> {
  const changes = settleChanges(wanted);
  const { backups, nowMs = Date.now() } = context;
  // `outlastOutages` repeats the planning while the store is unreachable.
  const found = await outlastOutages(context, () =>
    backups.kind === 'repository'
      ? planFromRepository(wanted, backups, context)
      : backups.kind === 'foreign'
        ? planFromForeign(wanted, backups, context)
        : planFromFile(wanted, backups, context),
  );
  const users = Object.keys(wanted.passwordHashes ?? {});
  const passwordWarnings = users.length === 0 ? [] : [new Warning('passwordsKept', { users })];
  return {
    ...found,
    plan: { ...found.plan, warnings: [...found.plan.warnings, ...passwordWarnings] },
    wanted,
    changes,
    ...planBump({ ...found, changes }, nowMs),
  };
}

export function withWarnings<Planned extends { plan: RestorePlan }>(
  planned: Planned,
  warnings: readonly Warning[],
): Planned {
  return { ...planned, plan: { ...planned.plan, warnings: [...planned.plan.warnings, ...warnings] } };
}

type Backups<Kind> = Extract<RestoreBackups, { kind: Kind }>;

async function planFromRepository(
  { to, allowOlder }: WantedRestore,
  backups: Backups<'repository'>,
  { signal, nowMs, etcdRevision }: RestoreContext,
): Promise<RestoreSource> {
  const { store, inventory, identities } = backups;
  if (to.kind === 'latest' && to.timeline === undefined) refuseOpenLoss(inventory);
  const [writerRecords, copiedAt] = await Promise.all([
    readWriterRecords(backups, signal),
    readCopyTime(backups, signal),
  ]);
  const { writers } = writerRecords;
  const resolving = { allowOlder, records: writerRecords, stage: 'planned' as const, etcdRevision, nowMs, signal };
  const { restoreTo, beforeDelete, plan: found } = await resolveMoment(backups, to, resolving);
  if (allowOlder !== true) refuseUnknownState(found.warnings);
  // In a versioned bucket, newer backups may be hidden behind delete markers. "The newest state" is then refused.
  const hiddenWarnings =
    to.kind === 'latest'
      ? await refuseHiddenNewer(store, inventory, found, { only: to.timeline !== undefined, allowOlder, signal })
      : [];
  const records = writers.map(({ record }) => record);
  // Deltas do not record users and roles, so warn if they changed after the full snapshot.
  const userWarnings = laterAuthChange(found.full, inventory, records);
  const warnings = [...formerNameLines(inventory), ...found.warnings, ...hiddenWarnings, ...userWarnings];
  warnings.push(...checkLocalBacklog(backups, { to, allowOlder }, found));
  const plan = { ...found, warnings };
  const recorded =
    recordedCluster(writers.filter(({ record }) => record.timeline === plan.timeline)) ?? recordedCluster(writers);
  return {
    plan,
    beforeDelete,
    origin: originOf(plan, writers),
    freshness: { ...measureFreshness(backups, plan, writerRecords), ...(copiedAt !== undefined && { copiedAt }) },
    recordedMembers: recorded && votersAt(plan.timeline, recorded),
    formerMembers: recorded && membersBeforeSplit(recorded),
    captured: inventory,
    readSettings: () => readClusterFacts(store, inventory, plan, { signal }),
    forecast: (options) => forecastDatabase({ ...options, store, inventory, identities, plan }),
    objects: { store, identities },
    checkOptions: (options) => void checkRestoreOptions({ ...options, store, plan }),
    checkIdentity: () => requireIdentity(store, plan, { identities, signal }),
    input: { kind: 'repository', store, inventory, identities, plan: found, chosenBy: restoreTo.kind },
    [Symbol.asyncDispose]: disposeNothing,
  };
}

/**
 * Plans a restore from another tool's backups. The required files are first converted to the etcd-ops format. The usual code can then
 * select a revision, a time or a deletion inside their deltas.
 */
async function planFromForeign(
  { to, allowOlder }: WantedRestore,
  { store: source, repository, tempDir }: Backups<'foreign'>,
  { signal, onProgress, isPreview }: RestoreContext,
): Promise<RestoreSource> {
  refuseFutureTime(to);
  // The range of backed-up revisions is derived from the file names of all backups, not only from the converted ones.
  const captured = repository.inventory;
  // A preview is planned from the file names alone, unless it needs the content of the backups.
  if (isPreview === true && !isBeforeDelete(to)) {
    const plan = planRestore(captured, to, { allowOlder });
    return {
      plan: { ...plan, warnings: [...plan.warnings, new Warning('plannedByNames', {})] },
      beforeDelete: undefined,
      captured,
      freshness: measureFreshness({ inventory: captured }, plan),
      [Symbol.asyncDispose]: disposeNothing,
    };
  }
  const latestWarnings = to.kind === 'latest' ? planRestore(captured, to, { allowOlder }).warnings : [];
  // A deletion can be anywhere in the timeline, so the whole timeline is converted.
  const scope = isBeforeDelete(to) ? { kind: 'timeline' as const, timeline: to.timeline } : to;
  const adopted = await adoptRepository(source, repository, { scope, tempDir, onProgress, signal });
  try {
    const { store, inventory, damaged } = adopted;
    const target = isBeforeDelete(to) ? to : adopted.target;
    const { restoreTo, beforeDelete, plan: found } = await resolveMoment({ store, inventory }, target, { signal });
    const bypassed = damaged.map(({ key, problem }) => new Warning('damagedNotUsed', { key, problem }));
    const plan = { ...found, warnings: distinctWarnings(latestWarnings, bypassed, found.warnings) };
    return {
      plan,
      beforeDelete,
      freshness: measureFreshness({ inventory: captured }, plan),
      captured,
      forecast: (options) => forecastDatabase({ ...options, store, inventory, plan }),
      objects: { store },
      input: { kind: 'repository', store, inventory, plan: found, chosenBy: restoreTo.kind, adopted },
      [Symbol.asyncDispose]: async () => await adopted[Symbol.asyncDispose](),
    };
  } catch (error) {
    await adopted[Symbol.asyncDispose]();
    throw error;
  }
}

async function planFromFile(
  wanted: WantedRestore,
  { etcdVersion, settings, ...file }: Backups<'file'>,
  { signal, onProgress }: RestoreContext,
): Promise<RestoreSource> {
  const { to, skipHashCheck = false } = wanted;
  if (to.kind === 'time' || to.kind === 'snapshot' || to.timeline !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'A snapshot file is a single backup without timestamps, so you cannot select a time, a timeline or another backup from it',
        zh: '单个文件中没有时间、时间线，也没有其他快照',
      },
      remedy: {
        en: 'With --from-file, select the point in time with --revision or --before-delete. Omit --time, --snapshot and --timeline.',
        zh: '使用 --from-file 时，请用 --revision 或 --before-delete 选择恢复点，并去掉 --time、--snapshot 和 --timeline。',
      },
    });
  }
  await using opened = new AsyncDisposableStack();
  const unpacked = opened.use(await unpackIfPacked(file.path, { tempDir: file.tempDir, signal, onProgress }));
  const [path, name] = [unpacked?.path ?? file.path, file.name ?? file.path];
  // With `skipHashCheck`, no hash verifies the file. So check every page, key and lease, as `etcd-ops inspect` does.
  if (skipHashCheck) await inspectStore(resolve(path), { checkHash: false, signal });
  const beforeDelete = await beforeDeleteInFile(path, to, { skipHashCheck, signal });
  const revision = beforeDelete?.revision ?? (to.kind === 'revision' ? to.revision : undefined);
  const { store, plan, target } = await planSnapshotFile(path, {
    name,
    revision,
    skipHashCheck,
    etcdVersion,
    settings,
    signal,
  });
  const kept = opened.move();
  return {
    plan,
    beforeDelete,
    formerMembers: membersOfFile(path),
    ...(settings && { readSettings: () => Promise.resolve(settings) }),
    forecast: (options) => forecastDatabase({ ...options, store, plan, verify: false }),
    objects: { store },
    input: { kind: 'file', store, plan, target },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

export async function beforeDeleteInFile(
  path: string,
  to: WantedRestore['to'],
  options: { skipHashCheck: boolean; signal: AbortSignal | undefined },
): Promise<BeforeDelete | undefined> {
  if (!isBeforeDelete(to)) return undefined;
  const { store, inventory } = await fileAsRepository(path, options);
  return (await settleMoment(store, inventory, to, { signal: options.signal })).beforeDelete;
}

async function disposeNothing(): Promise<void> {}
