// Finds out which disks of this host an etcd uses. The answer "no" turns safeguards off, so it needs a full view: either this
// process sees all others, or `init` has recorded etcd's folders, and etcd still uses them.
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
/** A read of the list of locks blocks for some milliseconds, so its result is kept this long. */
const SURVEY_MS = 60_000;

type Answer = 'yes' | 'no' | 'unknown';
type FileSystem = Pick<Mount, 'device' | 'type'>;

/** One reading of the mounts, the locks and the record of `init`. */
interface Survey {
  root: string;
  atMs: number;
  mounts: Mount[];
  /** A running etcd uses these. */
  certain: FileSystem[];
  /** An etcd may use these, or may come back to them. */
  possible: FileSystem[];
  /** All that were ever certain, because an etcd that restarts holds no lock. */
  seen: Map<string, FileSystem>;
  /** No etcd can use a file system that is not among the possible ones. */
  isComplete: boolean;
}

let recordPath: string | undefined;
let latestSurvey: Survey | undefined;

/** Lets this process use the record that `init` has written beside a file of settings. */
export function followDiskRecord(configPath: string | undefined): void {
  recordPath = configPath && diskRecordPath(configPath);
  if (latestSurvey !== undefined) latestSurvey.atMs = -Infinity;
}

/** Returns the record of `init`. It is read each time, so that a running daemon learns from a repeated `init`. */
export function currentDiskRecord(): DiskRecord {
  return recordPath === undefined ? {} : readDiskRecord(recordPath);
}

/** Returns whether it is certain that no etcd uses any disk of this host. */
export function isHostWithoutEtcd(): boolean {
  const { isComplete, possible } = currentSurvey();
  return isComplete && possible.length === 0;
}

/** Returns whether the file system of a path holds the data or the WAL of an etcd. The path need not exist yet. */
export function holdsEtcd(path: string): Answer {
  const survey = currentSurvey();
  return compareWithEtcd(mountAt(resolveLinks(path), survey.mounts), survey, (device) => [device]);
}

/** Returns whether a path or an open file competes with an etcd for a disk's time, as all partitions and volumes of that disk do. */
export function sharesDeviceWithEtcd(file: string | { fd: number }): Answer {
  const survey = currentSurvey();
  const mount =
    typeof file === 'string' ? mountAt(resolveLinks(file), survey.mounts) : mountOfOpenFile(file, survey.mounts);
  return compareWithEtcd(mount, survey, (device) => wholeDisksBelow(device, survey.mounts));
}

/** Compares a file system with those of etcd. `partsOf` maps a device to what the two must not share, or to undefined if that is unknown. */
function compareWithEtcd(
  own: FileSystem | undefined,
  survey: Survey,
  partsOf: (device: string) => string[] | undefined,
): Answer {
  const overlaps = (other: FileSystem): boolean | undefined => {
    if (own?.device === other.device) return true;
    if (own === undefined || isLayered(own) || isLayered(other)) return undefined;
    const [ours, theirs] = [partsOf(own.device), partsOf(other.device)];
    return ours && theirs?.some((part) => ours.includes(part));
  };
  if (survey.certain.some(overlaps)) return 'yes';
  return survey.isComplete && survey.possible.every((other) => overlaps(other) === false) ? 'no' : 'unknown';
}

/** Returns whether recorded folders are still in use. A move to another disk may leave a copy, but no lock. */
export function isInUse({ dataDir, walDir }: EtcdFolders, mounts: Mount[], locks: EtcdLocks | undefined): boolean {
  if (!mayExist(dataDir) || !mayExist(walDir)) return false;
  const [data, wal] = [dataDir, walDir].map((path) => mountAt(resolveLinks(path), mounts)?.device);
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
  if (latestSurvey?.root !== hostPath('/')) latestSurvey = takeSurvey(new Map());
  else if (monotonicMs() - latestSurvey.atMs >= SURVEY_MS) latestSurvey = takeSurvey(latestSurvey.seen);
  return latestSurvey;
}

function takeSurvey(seen: Survey['seen']): Survey {
  const mounts = readMounts();
  const locks = readEtcdLocks();
  const recorded = currentDiskRecord().members;
  const fileSystemAt = (path: string): FileSystem | [] => mountAt(resolveLinks(path), mounts) ?? [];
  const fileSystemsOfMember = ({ dataDir, walDir }: EtcdFolders): FileSystem[] =>
    [dataDir, walDir].flatMap(fileSystemAt);

  const recordedInUse = recorded?.filter((folders) => isInUse(folders, mounts, locks)) ?? [];
  const lockedByEtcd = locks?.databases.map(({ pid, device }) => findDevice(device, readMounts(pid))) ?? [];
  const certain = [...recordedInUse.flatMap(fileSystemsOfMember), ...lockedByEtcd];
  for (const fileSystem of certain) seen.set(fileSystem.device, fileSystem);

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

/** Returns whether /proc lists all processes of the host. The kernel's own threads show neither in a container nor under `hidepid`. */
export function seesAllProcesses(): boolean {
  return readHostFile('/proc/2/comm') === 'kthreadd';
}
