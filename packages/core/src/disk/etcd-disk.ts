// Determines which disks of this host etcd uses. etcd-ops reserves disk space and throttles I/O to protect etcd, and turns these safeguards
// off on disks that etcd does not use. So a disk is reported as unused only if that is certain. It is certain if this process can see all
// other processes, or if etcd still uses the directories that `init` recorded.
import { statSync } from 'node:fs';
import { monotonicMs } from '../base/clock.ts';
import { diskRecordPath, readDiskRecord, type DiskRecord, type EtcdFolders } from './disk-record.ts';
import { readEtcdLocks, type EtcdLocks } from './etcd-locks.ts';
import {
  hostPath,
  isLayered,
  mountAt,
  mountOfOpenFile,
  readHostFile,
  readMounts,
  resolveLinks,
  wholeDisksBelow,
  type Mount,
} from './mounts.ts';

/** The data directories of k3s, of RKE2, and of kubeadm and the distributions' packages. */
export const USUAL_DATA_DIRS = ['/var/lib/rancher/k3s/server/db', '/var/lib/rancher/rke2/server/db', '/var/lib/etcd'];
/** How long the result of inspecting the disks (a `Survey`) is cached. Reading /proc/locks blocks for some milliseconds. */
const SURVEY_MS = 60_000;

type Answer = 'yes' | 'no' | 'unknown';
type FileSystem = Pick<Mount, 'device' | 'type'>;

/** A snapshot of the mounts, the file locks, and the etcd directories that `init` recorded. */
interface Survey {
  root: string;
  atMs: number;
  mounts: Mount[];
  /** The file systems that a running etcd uses. */
  certain: FileSystem[];
  /** The file systems that an etcd may use, or may use again later. */
  possible: FileSystem[];
  /** All file systems that etcd has been seen to use. Without this list, an etcd would be missed while it restarts and holds no locks. */
  seen: Map<string, FileSystem>;
  /** Whether `possible` is complete, so that no etcd can be using any other file system. */
  isComplete: boolean;
}

let recordPath: string | undefined;
let latestSurvey: Survey | undefined;

/** Makes this process use the record of etcd's directories, which `init` writes next to the settings file. */
export function followDiskRecord(configPath: string | undefined): void {
  recordPath = configPath && diskRecordPath(configPath);
  // Expire the cached survey, but keep its list `seen`.
  if (latestSurvey !== undefined) latestSurvey.atMs = -Infinity;
}

/** Reads the record of etcd's directories. It is not cached, so that a running daemon notices when `init` is run again. */
export function currentDiskRecord(): DiskRecord {
  return recordPath === undefined ? {} : readDiskRecord(recordPath);
}

/** Returns whether it is certain that no etcd uses any disk of this host. */
export function isHostWithoutEtcd(): boolean {
  const { isComplete, possible } = currentSurvey();
  return isComplete && possible.length === 0;
}

/** Returns whether the file system of a path holds the data or the WAL of an etcd. The path need not exist yet. */
export function containsEtcd(path: string): Answer {
  const survey = currentSurvey();
  return compareWithEtcd(mountAt(resolveLinks(path), survey.mounts), survey, (device) => [device]);
}

/** Returns whether a path or open file competes with etcd for disk I/O, as all partitions and volumes on one physical disk do. */
export function sharesDeviceWithEtcd(file: string | { fd: number }): Answer {
  const survey = currentSurvey();
  const mount =
    typeof file === 'string' ? mountAt(resolveLinks(file), survey.mounts) : mountOfOpenFile(file, survey.mounts);
  return compareWithEtcd(mount, survey, (device) => wholeDisksBelow(device, survey.mounts));
}

/**
 * Returns whether a file system shares storage with a file system that etcd uses. `storageBehind` maps a device to its storage, such as
 * its physical disks, or undefined if that is unknown.
 */
function compareWithEtcd(
  own: FileSystem | undefined,
  survey: Survey,
  storageBehind: (device: string) => string[] | undefined,
): Answer {
  // The result is undefined if it is unknown whether the two overlap.
  const overlaps = (other: FileSystem): boolean | undefined => {
    if (own?.device === other.device) return true;
    if (own === undefined || isLayered(own) || isLayered(other)) return undefined;
    const [ours, theirs] = [storageBehind(own.device), storageBehind(other.device)];
    return ours && theirs?.some((part) => ours.includes(part));
  };
  if (survey.certain.some(overlaps)) return 'yes';
  return survey.isComplete && survey.possible.every((other) => overlaps(other) === false) ? 'no' : 'unknown';
}

/**
 * Returns whether etcd still uses the directories that `init` recorded, by checking for etcd's file locks. After etcd has moved to another
 * disk, the old directories may still exist, but their files are not locked.
 */
export function isInUse({ dataDir, walDir }: EtcdFolders, mounts: Mount[], locks: EtcdLocks | undefined): boolean {
  if (!mayExist(dataDir) || !mayExist(walDir)) return false;
  const [data, wal] = [dataDir, walDir].map((path) => mountAt(resolveLinks(path), mounts)?.device);
  // If the locks or the mounts cannot be read, the record is trusted.
  if (locks === undefined || data === undefined || wal === undefined) return true;
  return locks.possibleWals.includes(wal) && locks.possibleDatabases?.includes(data) !== false;
}

/** Returns whether a folder exists, or may exist below a folder that this user cannot read. */
function mayExist(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}

function currentSurvey(): Survey {
  // A survey of another system root is of no use, so `seen` starts empty.
  if (latestSurvey?.root !== hostPath('/')) latestSurvey = takeSurvey(new Map());
  else if (monotonicMs() - latestSurvey.atMs >= SURVEY_MS) latestSurvey = takeSurvey(latestSurvey.seen);
  return latestSurvey;
}

function takeSurvey(seen: Survey['seen']): Survey {
  const mounts = readMounts();
  const locks = readEtcdLocks();
  const recorded = currentDiskRecord().members;
  // An empty array makes `flatMap` skip a path without a known mount.
  const fileSystemAt = (path: string): FileSystem | [] => mountAt(resolveLinks(path), mounts) ?? [];
  const fileSystemsOfMember = ({ dataDir, walDir }: EtcdFolders): FileSystem[] =>
    [dataDir, walDir].flatMap(fileSystemAt);

  const recordedInUse = recorded?.filter((folders) => isInUse(folders, mounts, locks)) ?? [];
  const lockedByEtcd = locks?.databases.map(({ pid, device }) => findDevice(device, readMounts(pid))) ?? [];
  const certain = [...recordedInUse.flatMap(fileSystemsOfMember), ...lockedByEtcd];
  for (const fileSystem of certain) seen.set(fileSystem.device, fileSystem);

  // Guess the usual directories only if no recorded directory is in use.
  const usualDataDirs = recordedInUse.length > 0 ? [] : USUAL_DATA_DIRS.filter((path) => mayExist(hostPath(path)));
  const possible = [
    ...seen.values(),
    ...(recorded ?? []).flatMap(fileSystemsOfMember),
    ...(locks?.likelyWals ?? []).map((device) => findDevice(device, mounts)),
    ...usualDataDirs.flatMap(fileSystemAt),
  ];
  const isRecordCurrent = recordedInUse.length === recorded?.length;
  const isComplete = locks !== undefined && (isRecordCurrent || seesAllProcesses());
  return { root: hostPath('/'), atMs: monotonicMs(), mounts, certain, possible, seen, isComplete };
}

function findDevice(device: string, mounts: readonly Mount[]): FileSystem {
  return mounts.find((mount) => mount.device === device) ?? { device, type: '' };
}

/** Returns whether /proc lists all processes of the host. It looks for kernel threads, which containers and `hidepid` hide. */
export function seesAllProcesses(): boolean {
  return readHostFile('/proc/2/comm') === 'kthreadd';
}
