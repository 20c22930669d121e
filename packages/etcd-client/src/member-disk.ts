import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import {
  currentDiskRecord,
  isInUse,
  isSameFileSystem,
  isWithin,
  mountAt,
  readFreeSpace,
  readEtcdLocks,
  readMounts,
  resolveLinks,
  USUAL_DATA_DIRS,
  type EtcdFolders,
  type Mount,
} from '@etcd-ops/core';
import { parseEndpoint, type EtcdTlsAccess } from './access.ts';
import { DEFAULT_CLIENT_PORT, findLocalMember } from './local-member.ts';
import { processesNamed, readFolders } from './member-folders.ts';
import { readMemberFlags } from './member-settings.ts';

interface FolderSpace {
  path: string;
  freeBytes: number;
}

export type MemberDisk =
  /** The disk was measured. `wal` is set if the WAL is on a separate file system. */
  | { kind: 'measured'; data: FolderSpace; wal?: { path: string; freeBytes: number | undefined } }
  /** The disk of the data directory, or one that seems to hold the WAL, could not be measured: it is inaccessible or has no size. */
  | { kind: 'unmeasurable'; path: string; guess?: FolderSpace | undefined }
  /** The data directory was not found. `guess` is the fullest disk that may hold the data. */
  | { kind: 'not-found'; guess: FolderSpace | undefined };

/**
 * Reads the free disk space of a member that runs on this host. etcd does not report disk space, so the result is undefined for members on
 * other hosts. `otherwise` is a directory to measure as a last resort if the data directory is not found.
 */
export async function readMemberDisk(
  endpoint: string,
  { tls, name, otherwise }: { tls?: EtcdTlsAccess | undefined; name: string; otherwise?: string | undefined },
): Promise<MemberDisk | undefined> {
  const local = await findLocalMember(parseEndpoint(endpoint, tls));
  if (local === undefined) return undefined;
  const mounts = readMounts();
  // First choice: the files that the member's process has open.
  const processes = await processesNamed([name], local.processes);
  const openFolders = (await Promise.all(processes.map(readFolders))).find((folders) => folders !== undefined);
  if (openFolders !== undefined) return await measure(openFolders, mounts);

  // Second choice: the directories from the member's flags or from an earlier record, if etcd is using them.
  const recorded = (currentDiskRecord().members ?? []).filter(
    (member) => (member.name ?? name) === name && member.clientPorts.includes(local.port),
  );
  const [fromFlags, locks] = [foldersOfFlags(await readMemberFlags(endpoint, tls)), readEtcdLocks()];
  // The flags are always current, but their paths may be in a container or behind an inaccessible link. If they are not visible, the
  // directories recorded earlier are tried first.
  const isVisible = fromFlags.some(({ dataDir }) => existsSync(dataDir));
  const configured = (isVisible ? [...fromFlags, ...recorded] : [...recorded, ...fromFlags]).find((folders) =>
    isInUse(folders, mounts, locks),
  );
  if (configured !== undefined) return await measure(configured, mounts);

  // Otherwise guess, from the first likely directory that can be measured, and from the disks with locked files.
  const likelyDirs = [
    ...processes
      .filter((one) => one.name === name)
      .map(({ setting, locate }) => locate(setting('data-dir')?.trim() ?? `${name}.etcd`)),
    ...fromFlags.map(({ dataDir }) => dataDir),
    ...(local.port === DEFAULT_CLIENT_PORT ? USUAL_DATA_DIRS : []),
    ...(otherwise === undefined ? [] : [otherwise]),
  ];
  // etcd locks its WAL files, so use the file locks on this host to guess which disk holds the WAL. Skip /run, where other programs keep
  // their locks. That file system is so small that it would look like a nearly full disk.
  const lockedMounts = (locks?.likelyWals ?? [])
    .flatMap((device) => mountPointsOf(device, mounts).slice(0, 1))
    .filter((point) => !isWithin(point, '/run'));
  const lockedSpaces = await readFolderSpaces(lockedMounts, mounts);
  const guesses = [...(await readFolderSpaces(likelyDirs, mounts)).slice(0, 1), ...lockedSpaces];
  const [guess] = guesses.toSorted((left, right) => left.freeBytes - right.freeBytes);
  const unmeasured = lockedMounts.find((point) => !lockedSpaces.some(({ path }) => path === point));
  return unmeasured === undefined ? { kind: 'not-found', guess } : { kind: 'unmeasurable', path: unmeasured, guess };
}

function foldersOfFlags(flags: ReadonlyMap<string, string>): EtcdFolders[] {
  const dataDir = flags.get('data-dir') ?? '';
  return isAbsolute(dataDir) ? [{ dataDir, walDir: flags.get('wal-dir') || join(dataDir, 'member/wal') }] : [];
}

async function measure({ dataDir, walDir }: EtcdFolders, mounts: Mount[]): Promise<MemberDisk> {
  const [data] = await readFolderSpaces([dataDir], mounts);
  if (data === undefined) return { kind: 'unmeasurable', path: dataDir };
  if (isSameFileSystem(walDir, dataDir, mounts)) return { kind: 'measured', data };
  return { kind: 'measured', data, wal: { path: walDir, freeBytes: await readFreeBytes(walDir, mounts) } };
}

async function readFolderSpaces(paths: readonly string[], mounts: Mount[]): Promise<FolderSpace[]> {
  const spaces = await Promise.all(paths.map(async (path) => ({ path, freeBytes: await readFreeBytes(path, mounts) })));
  return spaces.filter((space): space is FolderSpace => space.freeBytes !== undefined);
}

/**
 * Returns the free space for a directory. A data directory is often inaccessible, so another on its file system may be measured. A disk
 * that is mounted only under an inaccessible directory cannot be measured, even if the data directory is a symbolic link to that mount.
 */
async function readFreeBytes(directory: string, mounts: Mount[]): Promise<number | undefined> {
  const device = mountAt(resolveLinks(directory), mounts)?.device;
  const parents = parentsOf(resolveLinks(directory)).filter((path) => mountAt(path, mounts)?.device === device);
  // If the path goes through /proc, do not try its parent directories, because they are unrelated to the real location.
  const others = isWithin(directory, '/proc') ? [] : [...parents, ...mountPointsOf(device, mounts)];
  for (const path of [directory, ...others]) {
    try {
      const { freeBytes } = await readFreeSpace(path);
      return Number.isFinite(freeBytes) ? freeBytes : undefined;
    } catch (error) {
      // Only a lack of permission is a reason to try another directory.
      if ((error as NodeJS.ErrnoException).code !== 'EACCES') return undefined;
    }
  }
  return undefined;
}

function parentsOf(path: string): string[] {
  return path === dirname(path) ? [] : [dirname(path), ...parentsOf(dirname(path))];
}

/** Returns the mount points of a file system that are not hidden by another mount. */
function mountPointsOf(device: string | undefined, mounts: Mount[]): string[] {
  return mounts.filter((one) => one.device === device && mountAt(one.point, mounts) === one).map(({ point }) => point);
}
