/**
 * Chooses the state directory of a daemon or a one-off backup. The default is in the user's state directory. A directory that version 0.11
 * or earlier has left in its own default place is moved there first. If it cannot be moved, it stays in use, so that the backups go on.
 */
import { existsSync, statSync } from 'node:fs';
import { access, constants, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { lockIdleStateDir, privateStorePath, readConnectionFile, type ClusterSpec } from '@etcd-ops/bus';
import {
  describeError,
  encodeClusterName,
  EtcdOpsError,
  firstFailure,
  isEphemeral,
  isEtcdOpsError,
  isLiveWriter,
  listWriters,
  makeDirectories,
  openStore,
  readInventory,
  readWriters,
  responseTimeout,
  retry,
} from '@etcd-ops/core';
import { judgeDisk, readHostDisk } from '@etcd-ops/health';
import { processEnvironment, type Logger } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import { FenceFiles } from '@etcd-ops/writer';
import { readDaemonRecord, registeredDaemons, stoppedDaemons, wasRegistered } from './daemon-register.ts';
import { findStateDir } from './find-state-dir.ts';
import { finishMove, isCopyIncomplete, moveState } from './move-state.ts';
import {
  followLinks,
  formerStateDir,
  isInStore,
  MOVE_NOTE,
  readNote,
  repositoryName,
  stateDirName,
  userStateRoot,
  type Environment,
} from './state-directory.ts';
import { linkStateDir } from './state-links.ts';
import { isOfOtherHost, isOfOtherUser, listWriterStates } from './state-owner.ts';
import { KEPT_NOTE, noteKept } from './state-problems.ts';
import { UnflushedMark } from './unflushed-mark.ts';

export interface Claim {
  /** The directory that the user or `init` has set. */
  given: string | undefined;
  /** The path of the default directory below the user's state directory, and the default directory of version 0.11. */
  name: string;
  former: string;
  clusters: readonly ClusterSpec[];
  role: 'daemon' | 'standby' | 'once';
  logger: Pick<Logger, 'info' | 'warn'>;
  /** Writes a daemon's record to the new directory, so that a restore finds the backlog even if the daemon is killed right after the move. */
  register?: ((stateDir: string) => void) | undefined;
  environment?: Environment;
}

/** The timeout for reading the store. It is short, because capture begins only afterwards. */
const STORE_TIMEOUT_MS = 5_000;

/** How long to wait for another process that is moving the same directory. */
const WAIT_FOR_MOVE = { delayMs: 200, delayMsMax: 1_000, deadlineMs: 120_000 };

const REASONS = {
  ephemeral: {
    en: 'the home directory is not on a volume, and would be lost with the container',
    zh: '主目录不在卷上，会随容器一起丢失',
  },
  notOwn: {
    en: 'it has changes that were captured under another host name or user',
    zh: '其中有以其他主机名或用户捕获的变更',
  },
  space: { en: 'the new disk has too little free space', zh: '新磁盘的剩余空间不足' },
  taken: {
    en: 'a daemon with other credentials for the store uses that directory',
    zh: '该目录已被使用其他存储凭据的守护进程占用',
  },
  linked: { en: 'it is a symbolic link', zh: '它是符号链接' },
};

/** Claims the state directory for one cluster. A one-off backup gets that of a running daemon, whichever user runs it. */
export async function claimStateDirOf(
  cluster: ClusterSpec,
  options: Omit<Claim, 'name' | 'former' | 'clusters'> & { daemonStateDir?: string | undefined },
): Promise<string> {
  const { daemonStateDir, role, environment = processEnvironment() } = options;
  const repository = repositoryName(cluster.store, cluster.name);
  if (options.given === undefined && role === 'once') {
    const found = findStateDir({ ...repository, daemonStateDir }, { environment });
    if ((await readConnectionFile(found)) !== undefined) return found;
  }
  const given = options.given ?? (cluster.store.provider === 'Local' ? daemonStateDir : undefined);
  const places = { name: stateDirName(repository, environment), former: formerStateDir(repository) };
  return await claimStateDir({ ...options, ...places, given, clusters: [cluster] });
}

/** Returns the state directory to use. @throws EtcdOpsError DISK_FAILED if the default directory cannot be written, and there is no other. */
export async function claimStateDir(claim: Claim): Promise<string> {
  const { given, name, clusters, role, environment = processEnvironment() } = claim;
  const target = resolve(given ?? join(userStateRoot(environment), name));
  // A note inside a local store is ignored, because other users may be able to write to that store.
  const noted = clusters.some(({ store }) => isInStore(target, store)) ? undefined : readNote(target, MOVE_NOTE);
  if (noted === undefined && given !== undefined && !target.endsWith(sep + name)) {
    // A user who names the former directory wants it to stay where it is.
    if (role !== 'once') await rm(join(target, KEPT_NOTE), { force: true }).catch(() => undefined);
    return given;
  }
  const source = noted ?? findFormer(claim, environment);
  // `init` saves a path with the default name. Once that path is in use, the former directory is only a leftover.
  const mayMove = noted !== undefined || given === undefined || !existsSync(privateStorePath(target));
  const kept = mayMove ? await takeOver(source, target, claim, environment) : undefined;
  const stateDir = kept ?? (await useTarget(source, target, claim, environment));
  if (role !== 'once') linkStateDir(name, stateDir, environment);
  return stateDir;
}

/** The former directory of a bucket depends on the working directory, so the user's list of daemons is searched too. */
function findFormer({ former, clusters }: Claim, environment: Environment): string {
  if (existsSync(former) || clusters.some(({ store }) => store.provider === 'Local')) return former;
  const ending = former.slice(former.lastIndexOf(`${sep}.etcd-ops${sep}`));
  const listed = [...registeredDaemons(environment), ...stoppedDaemons(environment)].map(({ stateDir }) => stateDir);
  return listed.find((path) => path.endsWith(ending) && hasWrittenTo(path, clusters)) ?? former;
}

/** Moves the source to the target, if it is this host's. Returns the source if it must stay in use. */
async function takeOver(
  source: string,
  target: string,
  claim: Claim,
  environment: Environment,
): Promise<string | undefined> {
  const { clusters, role, logger } = claim;
  const keep = async (reason: LocalizedText): Promise<string> => await keepFormer(source, target, reason, claim);
  // A container may get a new host name or user ID at each start. Its daemon must still upload the backlog.
  const keepForBacklog = async (): Promise<string | undefined> => {
    const isFirstStart = role === 'daemon' && !existsSync(privateStorePath(target));
    return isFirstStart && (await isAbandoned(source, clusters)) ? await keep(REASONS.notOwn) : undefined;
  };
  if (!existsSync(source) || isOfOtherStore(source, clusters)) return undefined;
  if (await isOfOtherUser(source)) return await keepForBacklog();
  if (areOfDifferentServers(source, target)) return await keep(REASONS.taken);
  if ((await readConnectionFile(target)) !== undefined) return undefined;
  // A standby holds no lock, so its record is checked.
  if (readDaemonRecord(source)?.isRunning === true && !isOfOtherHost(source)) return source;
  const isTargetChosen = claim.given !== undefined || Boolean(environment['XDG_STATE_HOME']);
  if (!isTargetChosen && (await isEphemeral(nearestExisting(target))) && !(await isEphemeral(source))) {
    return await keep(REASONS.ephemeral);
  }
  if (isOfOtherHost(source)) return await keepForBacklog();
  // A symbolic link on a share could point to any directory of this host, which the move would delete.
  const base = source.slice(0, source.lastIndexOf(`${sep}.etcd-ops${sep}`)) || sep;
  if (followLinks(source) !== join(followLinks(base), relative(base, source))) return await keep(REASONS.linked);
  try {
    if (!(await hasSpace(source, target, clusters))) return await keep(REASONS.space);
    await retry(() => moveState(source, target, () => claim.register?.(target)), {
      ...WAIT_FOR_MOVE,
      shouldRetry: (error) => isEtcdOpsError(error, 'STATE_DIR_LOCKED') && isBeingMoved(source, target),
    });
    logger.info('state-moved', { path: source, stateDir: target });
    return undefined;
  } catch (thrown) {
    const error = firstFailure(thrown);
    // Another process has just moved the directory, or is using the new one.
    if (!existsSync(source)) return undefined;
    if (isEtcdOpsError(error, 'STATE_DIR_LOCKED')) return error.facts['path'] === target ? undefined : source;
    return await keep({ en: describeError(error), zh: describeError(error) });
  }
}

function isBeingMoved(source: string, target: string): boolean {
  return readNote(target, MOVE_NOTE) !== undefined && !existsSync(join(source, 'nats.json'));
}

async function keepFormer(source: string, target: string, reason: LocalizedText, { logger }: Claim): Promise<string> {
  logger.warn('state-not-moved', { path: source, stateDir: target, reason: reason.en });
  await noteKept(source, { target, reason });
  return source;
}

/** Prepares the target, and completes a move to it. */
async function useTarget(source: string, target: string, claim: Claim, environment: Environment): Promise<string> {
  try {
    await makeDirectories(target, 0o700);
    await access(target, constants.W_OK);
  } catch (cause) {
    if (claim.given !== undefined) return target;
    const reason = describeError(cause);
    if (await mayUseFormer(claim)) {
      return await keepFormer(claim.former, target, { en: reason, zh: reason }, claim);
    }
    throw unwritableError(target, cause);
  }
  if (existsSync(source) && readNote(target, MOVE_NOTE) === undefined) return target;
  // Only the state directory shows that an empty mount point is not a new store. A one-off backup is the way to begin again.
  const isUnused = !existsSync(privateStorePath(target));
  const isExpected = isCopyIncomplete(target) || (isUnused && wasRegistered(source, environment));
  if (isExpected && claim.role !== 'once' && !existsSync(source) && !claim.clusters.some(isMounted)) {
    throw missingSourceError(source);
  }
  await finishMove(source, target).catch((error: unknown) =>
    claim.logger.warn('state-not-deleted', { path: dirname(source), error }),
  );
  return target;
}

function isMounted({ store, name }: ClusterSpec): boolean {
  return store.provider !== 'Local' || existsSync(join(store.bucket, encodeClusterName(name)));
}

/** Buckets with the same name had the same former directory, even on different servers. */
function isOfOtherStore(stateDir: string, clusters: readonly ClusterSpec[]): boolean {
  if (clusters.some(({ store }) => store.provider === 'Local')) return false;
  return listWriterStates(stateDir).length > 0 && !hasWrittenTo(stateDir, clusters);
}

/** A credentials file may name the server, so the daemons of two stores can have the same default directory. */
function areOfDifferentServers(...stateDirs: string[]): boolean {
  const credentials = stateDirs.flatMap((stateDir) => {
    const spec = readDaemonRecord(stateDir)?.clusters[0] as { store?: { credentials?: unknown } } | undefined;
    return spec === undefined ? [] : [JSON.stringify(spec.store?.credentials)];
  });
  return new Set(credentials).size > 1;
}

function hasWrittenTo(stateDir: string, clusters: readonly ClusterSpec[]): boolean {
  return clusters.some((spec) => existsSync(new FenceFiles(stateDir, spec).statePath));
}

/** Returns whether the directory of another host or user may have a backlog, and no daemon is running in it. */
async function isAbandoned(stateDir: string, clusters: readonly ClusterSpec[]): Promise<boolean> {
  if (clusters.every(({ name }) => new UnflushedMark(stateDir, name).read() === undefined)) return false;
  try {
    await access(stateDir, constants.W_OK);
    // Locks are reliable within one kernel. Between machines, only the lease in the repository shows a running daemon.
    if (readDaemonRecord(stateDir)?.isOfThisBoot === true) {
      await (await lockIdleStateDir(stateDir)).release();
      return true;
    }
    const signal = responseTimeout(STORE_TIMEOUT_MS);
    for (const { name, store: spec } of clusters) {
      await using store = await openStore(spec, { signal });
      const writers = await readWriters(store, name, await listWriters(store, name, { signal }), { signal });
      if (writers.some((one) => isLiveWriter(one, Date.now()))) return false;
    }
    return true;
  } catch {
    return false;
  }
}

/** Returns whether the target's disk can take the files and the daemon's later work, without filling a disk that etcd may use. */
async function hasSpace(source: string, target: string, clusters: readonly ClusterSpec[]): Promise<boolean> {
  const disk = await readHostDisk(target);
  if (disk === undefined || statSync(source).dev === statSync(nearestExisting(target)).dev) return true;
  let freeBytes = disk.freeBytes;
  for (const entry of await readdir(source, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) freeBytes -= (await stat(join(entry.parentPath, entry.name))).size;
  }
  const databaseBytes = Math.max(0, ...(await Promise.all(clusters.map(readDatabaseBytes))));
  return freeBytes > databaseBytes && judgeDisk({ ...disk, freeBytes }, databaseBytes).length === 0;
}

/**
 * Returns whether backups may go on in the former directory, because the home directory is not writable. A missing one is created only for
 * a bucket that has backups already, since a job may get a new working directory at each run.
 */
async function mayUseFormer({ former, clusters }: Claim): Promise<boolean> {
  try {
    if (!existsSync(former)) {
      if (clusters.some(({ store }) => store.provider === 'Local')) return false;
      if ((await Promise.all(clusters.map(readDatabaseBytes))).every((bytes) => bytes === 0)) return false;
      await makeDirectories(former, 0o700);
    }
    await access(former, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the size of the newest full snapshot, or 0 if there is none or the store is unreachable. */
async function readDatabaseBytes({ name, store: spec }: ClusterSpec): Promise<number> {
  try {
    const signal = responseTimeout(STORE_TIMEOUT_MS);
    await using store = await openStore(spec, { signal });
    const { timelines } = await readInventory(store, name, { signal });
    return timelines.flatMap(({ fulls }) => fulls).at(-1)?.manifest.plainBytes ?? 0;
  } catch {
    return 0;
  }
}

function nearestExisting(path: string): string {
  return existsSync(path) ? path : nearestExisting(dirname(path));
}

function unwritableError(path: string, cause: unknown): EtcdOpsError {
  const reason = (cause as NodeJS.ErrnoException).code ?? describeError(cause);
  return new EtcdOpsError('DISK_FAILED', {
    message: {
      en: `The state directory ${path} cannot be written (${reason})`,
      zh: `无法写入状态目录 ${path}（${reason}）`,
    },
    facts: { path },
    remedy: {
      en: 'Pass a writable directory with --state-dir. In a container, put it on a volume.',
      zh: '请用 --state-dir 指定一个可写的目录。在容器中，请把它放在卷上。',
    },
  });
}

function missingSourceError(source: string): EtcdOpsError {
  return new EtcdOpsError('DISK_FAILED', {
    message: {
      en: `The backups and the daemon's state directory ${source} are missing, so the daemon has not started`,
      zh: `备份和守护进程的状态目录 ${source} 都不存在，因此守护进程没有启动`,
    },
    facts: { path: source },
    remedy: {
      en: "Mount the disk that has the backups. If they are lost, begin again by running the daemon's command with --once.",
      zh: '请挂载存放备份的磁盘。如果备份已丢失，请给守护进程的命令加上 --once 运行一次，以重新开始。',
    },
  });
}
