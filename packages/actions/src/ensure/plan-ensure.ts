import { join } from 'node:path';
import {
  backedUpDigest,
  BoltFile,
  computeMembership,
  describeError,
  digestOfRevision,
  ERROR_CODES,
  EtcdOpsError,
  readInventoryHead,
  readProvenance,
  inspectDataDir,
  isEtcdOpsError,
  openLosses,
  planRestore,
  planRestoreFrom,
  type DataDirFacts,
  type DataDirState,
  type Identities,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
  type RestoreTarget,
  type Warning,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { readWriterRecords } from '../moment/writer-records.ts';
import { resolveMoment } from '../moment/resolve-moment.ts';
import { DirectoryStates } from '../recover/directory-states.ts';
import { originOf, readBackupWriters, type BackupOrigin } from '../restore/backup-origin.ts';
import { checkLocalBacklog } from '../restore/local-backlog.ts';
import { planMemberDirectories, type MemberPlan } from '../restore/member-directories.ts';
import { refuseOpenLoss } from '../restore/open-loss.ts';
import { parseOwner, type Owner } from '../restore/owner.ts';
import type { OnRestoreProgress, RestoreBackups } from '../restore/restore-request.ts';
import { refuseHiddenRepository } from '../versions/refuse-hidden.ts';
import { decide, type Decision, type EnsureNote, type NewestBackup } from './decide.ts';
import { ensureRequestSchema, type EnsureRequest, type SettledEnsureRequest } from './ensure-request.ts';
import { isTakeover, refuseForeignBackups } from './foreign-backups.ts';
import { knownClusters } from './known-cluster.ts';
import { besideRestoredWarnings, RECOVER_FROM_DIRECTORIES, refuseAlone, wantedMoment } from './one-of-several.ts';
import { salvageMember, scratchBeside, type SalvagedMember } from './salvage-member.ts';

type Repository = Exclude<RestoreBackups, { kind: 'file' }>;

export interface EnsureContext {
  clusterName: string;
  /** Opens the backups. Decryption keys are requested only when objects must be read, so an intact etcd can start without the keys. */
  openBackups: () => Promise<Repository>;
  /**
   * Adds the changes that a daemon on this host has not uploaded. It is called only for a restore, so it cannot delay an intact etcd.
   * `isShared` says that other members must get the same changes from the store.
   */
  withLocalBacklog?:
    | ((backups: Repository, wanted: { to: RestoreTarget; isShared: boolean }) => Promise<Repository>)
    | undefined;
  identities?: (() => Promise<Extract<Repository, { kind: 'repository' }>['identities']>) | undefined;
  /** Where the state of a damaged directory is rebuilt; by default beside the directory. */
  tempDir?: string | undefined;
  signal: AbortSignal;
  onProgress?: OnRestoreProgress | undefined;
}

interface Found {
  dataDir: string;
  /** State of the directory before any change. */
  state: DataDirState;
  warnings: EnsureNote[];
}

export interface EnsureRestore extends Found {
  action: 'restored';
  reason: LocalizedText;
  /** Whether the directory has data that must be moved aside first. */
  moveAside: boolean;
  request: SettledEnsureRequest;
  members: MemberPlan;
  owner: Owner | undefined;
  backups: Repository;
  newest: RestorePlan | undefined;
  origin: BackupOrigin | undefined;
  /** The data that could be recovered from a damaged directory. */
  salvaged?: SalvagedMember;
}

/**
 * What `applyEnsure` will do. `restored` is the only action that changes anything. `left` means that the directory is intact. `new` means
 * that etcd starts an empty cluster. `joins` means that etcd gets its data from the other members.
 */
export type EnsureStep = (Found & { action: 'left' | 'new' | 'joins' }) | EnsureRestore;

/** An `EnsureStep` that can be disposed. Disposing it deletes the temporary data that was recovered from a damaged directory. */
export type EnsurePlan = EnsureStep & AsyncDisposable;

/** Exit codes for an unreachable store and for damaged backups. */
const BACKUP_EXIT_CODES: readonly number[] = [ERROR_CODES.STORE_FAILED.exit, ERROR_CODES.OBJECT_DAMAGED.exit];

/**
 * Decides what to do with a data directory before etcd starts, without changing it. An intact directory is kept, a missing one is restored,
 * and one that belongs to another cluster is refused. A damaged directory is replaced by its salvaged state or by the backups, whichever is
 * newer.
 * @throws EtcdOpsError DATA_DIR_*, NO_BACKUP; MEMBER_ALONE, BACKUP_OF_OTHERS, LOSS_OPEN when a restore would be unsafe; those of the store.
 */
export async function planEnsure(given: EnsureRequest, context: EnsureContext): Promise<EnsurePlan> {
  await using opened = new AsyncDisposableStack();
  const step = await nextStep(ensureRequestSchema.parse(given), opened, context);
  // The plan takes over the temporary files. They are deleted here only if planning throws.
  const kept = opened.move();
  return { ...step, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function nextStep(
  request: SettledEnsureRequest,
  opened: AsyncDisposableStack,
  context: EnsureContext,
): Promise<EnsureStep> {
  const { signal } = context;
  const owner = request.owner === undefined ? undefined : parseOwner(request.owner);
  const members = planMemberDirectories(request);
  const { dataDir, walDir } = members.members[0]!;
  const inspection = { dataDir, walDir, etcdVersion: request.target, checkPages: !request.quick, signal };
  let backups: Repository;
  let backup: NewestBackup | undefined;
  try {
    backups = await context.openBackups();
    backup = await newestBackup(backups, signal);
  } catch (error) {
    return withoutBackups(error, await inspectDataDir(inspection), dataDir);
  }
  const state = await inspectDataDir({ ...inspection, digestOf: backup?.plan.revision });
  const found = { dataDir, state, warnings: [] };
  // A member that joins an existing cluster gets its data from the other members.
  if (state.kind === 'missing' && request.initialClusterState === 'existing') return { ...found, action: 'joins' };
  const decision = decide(state, backup, {
    ...knownClusters(inventoryOf(backups)),
    configured: computeMembership(members.initialCluster, members.token).clusterId,
    provenance: await readProvenance(join(dataDir, 'member')),
    allowOtherCluster: request.allowOtherCluster,
  });
  switch (decision.action) {
    case 'leave': {
      const moreWarnings = [...besideRestoredWarnings(state, request), ...lossWarnings(inventoryOf(backups))];
      return { ...found, action: 'left', warnings: [...decision.warnings, ...moreWarnings] };
    }
    case 'refuse':
      throw refusal(decision, dataDir);
    case 'begin':
      if (request.allowNew) {
        // In a versioned bucket, the backups may only be hidden behind delete markers. This throws in that case.
        const hiddenWarnings = await refuseHiddenRepository({
          store: backups.store,
          cluster: context.clusterName,
          signal,
        });
        return { ...found, action: 'new', warnings: [BEGINS_EMPTY, ...hiddenWarnings] };
      }
      throw new EtcdOpsError('NO_BACKUP', {
        message: {
          en: `${dataDir} holds no data, and ${backups.store.description} has no backup of ${context.clusterName}`,
          zh: `${dataDir} 中没有数据，${backups.store.description} 中也没有 ${context.clusterName} 的备份`,
        },
        remedy: {
          en: 'Check --bucket and --cluster-name; for the first start of a new cluster give --allow-new.',
          zh: '请检查 --bucket 与 --cluster-name；新集群首次启动时请加上 --allow-new。',
        },
      });
    case 'restore': {
      const { reason, moveAside } = decision;
      const local = { to: wantedMoment(request), isShared: members.initialCluster.length > 1 };
      const complete = (await context.withLocalBacklog?.(backups, local)) ?? backups;
      if (complete !== backups) backup = await newestBackup(complete, signal);
      const backupsWithKeys =
        complete.kind === 'repository' ? { ...complete, identities: await context.identities?.() } : complete;
      const restore = { reason, moveAside, request, members, owner, backups: backupsWithKeys, newest: backup?.plan };
      const states = new DirectoryStates(backupsWithKeys, {
        signal,
        tempDir: context.tempDir ?? scratchBeside(dataDir),
      });
      const wanted = { ...found, ...restore, action: 'restored', origin: undefined } as const;
      return await planRestoring(wanted, opened.use(states), signal);
    }
  }
}

/**
 * Returns a warning for each time that etcd restarted without its data, unless that data loss has been resolved. The warning is needed even
 * if the data directory looks intact, because etcd may have created a new, empty directory at that restart.
 */
function lossWarnings(inventory: Inventory): LocalizedText[] {
  return openLosses(inventory).map(({ before: { timeline } }) => ({
    en: `The backups show that etcd once restarted without its data. To return to the state before that loss, move the data directory aside and give --timeline ${timeline}.`,
    zh: `etcd 曾在丢失数据后重新启动。要回到数据丢失之前的状态，请移走此目录并给出 --timeline ${timeline}。`,
  }));
}

const BEGINS_EMPTY = {
  en: 'There is no backup, so etcd starts a new, empty cluster',
  zh: '没有备份：etcd 将创建一个新的空集群',
};

export function inventoryOf(backups: Repository): Inventory {
  return backups.kind === 'foreign' ? backups.repository.inventory : backups.inventory;
}

/**
 * Finds the newest restorable state. Having no backup is no error here: an intact etcd may start without one, and a restore does its own
 * check.
 */
async function newestBackup(backups: Repository, signal: AbortSignal): Promise<NewestBackup | undefined> {
  const inventory = inventoryOf(backups);
  // For another tool's backups, the revision is taken from the file names, because reading all files would delay the start of etcd.
  if (backups.kind === 'foreign') {
    return { plan: planRestore(inventory, { kind: 'latest' }, { allowOlder: true }), digest: null };
  }
  try {
    const plan = await planRestoreFrom(backups.store, inventory, { kind: 'latest' }, { signal, allowOlder: true });
    const head = await readInventoryHead(backups.store, inventory, { signal });
    // The digest is of the newest backed-up revision. It is of no use if the plan had to settle for an older one.
    const isHeadRestorable = head?.timeline === plan.timeline && head.revision === plan.revision;
    return { plan, digest: isHeadRestorable ? head.digest : null };
  } catch (error) {
    if (isEtcdOpsError(error, 'NO_BACKUP')) return undefined;
    throw error;
  }
}

/**
 * Decides about a data directory when the backups cannot be read. An unreachable store or damaged backups must not keep an intact
 * etcd from starting; every other case needs the backups.
 */
function withoutBackups(error: unknown, state: DataDirState, dataDir: string): EnsureStep {
  const isBackupsFault = isEtcdOpsError(error) && BACKUP_EXIT_CODES.includes(error.exitCode);
  if (!isBackupsFault || state.kind !== 'healthy') throw error;
  const why = describeError(error);
  const warning = {
    en: `The backups could not be read, so the cluster id and revision of the data directory were not compared with the backups: ${why}`,
    zh: `无法读取备份，因此未比较集群和 revision（${why}）`,
  };
  return { action: 'left', dataDir, state, warnings: [...state.warnings, warning] };
}

function refusal(decision: Extract<Decision, { action: 'refuse' }>, dataDir: string): EtcdOpsError {
  const { code, reason, remedy, continueWith } = decision;
  return new EtcdOpsError(code, {
    message:
      typeof reason === 'string'
        ? `${dataDir} cannot be used: ${reason}`
        : { en: `${dataDir} cannot be used: ${reason.en}`, zh: `无法使用 ${dataDir}：${reason.zh}` },
    facts: { path: dataDir, continueWith },
    ...(remedy && { remedy }),
  });
}

/** Builds the error for a damaged data directory without a backup. For several members, it suggests the others' data directories. */
function nothingToRestore({ dataDir, reason, members }: EnsureRestore, notes: readonly LocalizedText[]): EtcdOpsError {
  const others = members.initialCluster.length > 1 ? RECOVER_FROM_DIRECTORIES : { en: '', zh: '' };
  return new EtcdOpsError('DATA_DIR_BROKEN', {
    message: {
      en: [`${dataDir} cannot be used: ${reason.en}`, ...notes.map(({ en }) => en)].join('; '),
      zh: [`无法使用 ${dataDir}：${reason.zh}`, ...notes.map(({ zh }) => zh)].join('；'),
    },
    remedy: {
      en: `${others.en}There is no backup to restore from: check --bucket and --cluster-name. Nothing was changed.`,
      zh: `${others.zh}没有可用于恢复的备份：请检查 --bucket 与 --cluster-name；未改动任何内容。`,
    },
    facts: { path: dataDir },
  });
}

/** Checks that a restore is safe, and chooses its source: the backups, or a newer state salvaged from the damaged directory. */
async function planRestoring(wanted: EnsureRestore, states: DirectoryStates, signal: AbortSignal): Promise<EnsureStep> {
  const { dataDir, state, reason, request, members, backups, newest } = wanted;
  // An intact database may be replaced only if it is an outdated copy of the backed-up data. Check that it contains no writes that differ
  // from the backups. This check is skipped for the backups of other tools.
  if (state.kind === 'healthy' && newest !== undefined && backups.kind === 'repository') {
    const { store, inventory, identities } = backups;
    if (await hasDiverged({ dataDir, facts: state.facts }, { store, inventory, newest, identities }, signal)) {
      const warning = {
        en: `${reason.en}. However, the last revision in the directory differs from that revision in the backups. The member was restored or forced into a new cluster and has diverged since, so the directory is left unchanged`,
        zh: `${reason.zh}；但其最后一个 revision 与备份中的不同：它曾被恢复或被强制组成新集群，此后有了自己的历史，因此保持不变`,
      };
      return { action: 'left', dataDir, state, warnings: [warning] };
    }
  }
  const isOnlyMember = members.initialCluster.length === 1;
  if (newest === undefined && !isOnlyMember) throw nothingToRestore(wanted, []);
  const inventory = inventoryOf(backups);
  // An open loss means that etcd once restarted without its data, so the newest backups may be of an empty cluster.
  const [loss] = openLosses(inventory);
  const advised = loss?.before ?? newest;
  await refuseAlone({ reason: reason.en, found: state.kind }, { options: request, members, newest: advised });
  // A revision that the user specified is restored exactly, even if newer data can be salvaged. One reason is that all members must get the
  // same revision.
  const wantsNewest = (request.revision ?? request.snapshot ?? request.timeline) === undefined;
  // The loss is refused only if it is this cluster's own, and not a second cluster that has begun to use the repository.
  const isOwnLoss =
    wantsNewest && loss !== undefined && !isTakeover(loss, await readBackupWriters(backups.store, inventory, signal));
  if (isOwnLoss) refuseOpenLoss(inventory);
  const salvaged =
    wantsNewest && state.kind === 'broken' ? await salvageMember(members.members[0]!, states, newest) : undefined;
  const notes = salvaged?.notes ?? [];
  const to = wantedMoment(request);
  const checkBacklog = (end: Pick<RestorePlan, 'timeline' | 'revision'>): Warning[] =>
    backups.kind === 'foreign' ? [] : checkLocalBacklog(backups, { to, allowOlder: request.allowOlder }, end);
  if (salvaged?.state !== undefined) {
    const { revision } = salvaged.state;
    // Keep the warnings about changes that the daemon captured from etcd, but that are neither in the backups nor in the data directory.
    const unrestorableWarnings = newest?.warnings.filter((warning) => capturedTo(warning) > revision) ?? [];
    // The plan is discarded. This call only throws NEWEST_NOT_RESTORABLE, unless the request allows an older state.
    if (unrestorableWarnings.length > 0) planRestore(inventory, { kind: 'latest' }, { allowOlder: request.allowOlder });
    const salvagedEnd = { timeline: newest?.timeline ?? 0, revision };
    const leftOut = checkBacklog(salvagedEnd).filter(({ id }) => id !== 'backlogIncluded');
    return { ...wanted, salvaged, warnings: [...notes, ...unrestorableWarnings, ...leftOut] };
  }
  if (newest === undefined) throw nothingToRestore(wanted, notes);
  // If the backups end before the newest revision that the daemon captured, refuse the restore unless the request allows this.
  const records = await readWriterRecords({ store: backups.store, inventory }, signal);
  const options = { allowOlder: request.allowOlder, records, stage: 'planned' as const, signal };
  const plan =
    backups.kind === 'foreign' ? planRestore(inventory, to, options) : (await resolveMoment(backups, to, options)).plan;
  const { writers } = records;
  if (!request.allowOtherCluster && request.timeline === undefined) refuseForeignBackups(plan, writers, members);
  return {
    ...wanted,
    // Fix the timeline in the request. Otherwise the restore itself would refuse "the newest state" because of the open loss.
    ...(wantsNewest && loss !== undefined && { request: { ...request, timeline: plan.timeline } }),
    ...(salvaged && { salvaged }),
    warnings: [...notes, ...plan.warnings, ...checkBacklog(plan)],
    origin: backups.kind === 'repository' ? originOf(plan, writers) : undefined,
  };
}

/** Returns the newest captured revision that a warning reports, or 0 for a warning of another kind. */
function capturedTo({ facts }: Warning): number {
  return 'capturedTo' in facts ? facts.capturedTo : 0;
}

/**
 * For a database that is behind the backups, returns whether its newest revision differs from that revision in the backups. If so, the
 * database is not an outdated copy. It was changed while backups were not running: it was either restored to an earlier point and written
 * to, or forced into a new cluster. If the revision is compacted or predates the first full snapshot, it cannot be compared, and the result
 * is false.
 */
async function hasDiverged(
  { dataDir, facts }: { dataDir: string; facts: DataDirFacts },
  backup: { store: ObjectStore; inventory: Inventory; newest: RestorePlan; identities: Identities | undefined },
  signal: AbortSignal,
): Promise<boolean> {
  const { revision } = facts;
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  const ownRows = digestOfRevision(file, revision);
  if (ownRows === null) return false;
  const { store, inventory, newest, identities } = backup;
  const { timeline } = newest;
  const stored = await backedUpDigest(store, inventory, { revision, timeline, identities, signal });
  return stored !== undefined && stored !== ownRows.digest;
}
