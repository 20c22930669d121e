// Reads the mounted file systems from Linux's /proc and /sys. This needs no access to the mounted directories, and never blocks on a
// hanging network share.
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

/**
 * File system types that are built on other file systems or on a pool of disks. Their device number does not reveal the disks, so on a host
 * that runs etcd, I/O on them is always throttled.
 */
const LAYERED_TYPES = new Set(['overlay', 'fuse.fuse-overlayfs', 'fuseblk', 'ecryptfs', 'zfs', 'btrfs', 'bcachefs']);
/** The maximum number of symbolic links to follow, which stops a loop of links. */
const LINKS_MAX = 8;

export interface Mount {
  id: string;
  parentId: string;
  /** All mounts of one file system have the same `major:minor`. */
  device: string;
  /** The directory within the file system that is mounted at `point`. */
  root: string;
  point: string;
  type: string;
}

/** Prefixes a path with ETCD_OPS_SYSTEM_ROOT. Setting that environment variable hides what is installed on this host. */
export function hostPath(path: string): string {
  // oxlint-disable-next-line node/no-process-env -- the disks belong to the host, and not to the settings of a cluster
  return join(process.env['ETCD_OPS_SYSTEM_ROOT'] ?? '', path);
}

export function readHostFile(path: string): string | undefined {
  try {
    return readFileSync(hostPath(path), 'utf8').trimEnd();
  } catch {
    return undefined;
  }
}

/** Lists the mounts that a process sees (proc_pid_mountinfo(5)). The list is empty on systems other than Linux. */
export function readMounts(pid = 'self'): Mount[] {
  // An example of a line: `36 35 98:0 /root /point rw,noatime master:1 - ext4 /dev/sda1 rw`.
  const lines = (readHostFile(`/proc/${pid}/mountinfo`) ?? '').matchAll(/^(\d+) (\d+) (\S+) (\S+) (\S+) .*? - (\S+)/gm);
  return [...lines].map(([, id, parentId, device, root, point, type]) => ({
    id: id!,
    parentId: parentId!,
    device: device!,
    root: decodeOctal(root!),
    point: decodeOctal(point!),
    type: type!,
  }));
}

/** Decodes the escapes in a mount's path, such as `\040` for a space. */
function decodeOctal(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 8)));
}

export function isWithin(path: string, folder: string): boolean {
  return join(path, '/').startsWith(join(folder, '/'));
}

/**
 * Finds the mount that contains a path. The path must have no symbolic links. Hidden mounts are ignored: a mount becomes hidden when
 * another file system is later mounted on one of its parent directories.
 */
export function mountAt(path: string, mounts: readonly Mount[]): Mount | undefined {
  const enclosing = mounts
    .filter(({ point }) => isWithin(path, point))
    .toSorted((left, right) => left.point.length - right.point.length);
  // Start at the outermost mount, and always step to the child with the shortest path, because it hides the longer ones.
  const descend = (mount: Mount): Mount => {
    const child = enclosing.find((other) => other !== mount && other.parentId === mount.id);
    return child === undefined ? mount : descend(child);
  };
  return enclosing[0] && descend(enclosing[0]);
}

export function mountOfOpenFile({ fd }: { fd: number }, mounts: readonly Mount[]): Mount | undefined {
  const id = /^mnt_id:\s*(\d+)/m.exec(readHostFile(`/proc/self/fdinfo/${fd}`) ?? '')?.[1];
  return mounts.find((mount) => mount.id === id);
}

/** Resolves the symbolic links in a path, as far as they can be read. A link is followed even into an unreadable or missing directory. */
export function resolveLinks(path: string, linksLeft = LINKS_MAX): string {
  try {
    return realpathSync.native(path);
  } catch {
    // Resolve the parent first, and then follow the last part of the path if it is a link.
    const parent = dirname(resolve(path));
    if (parent === path) return path;
    const resolved = join(resolveLinks(parent, linksLeft), basename(path));
    const target = linksLeft > 0 ? readLink(resolved) : undefined;
    return target === undefined ? resolved : resolveLinks(resolve(dirname(resolved), target), linksLeft - 1);
  }
}

function readLink(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

/** Returns whether two paths are on the same file system. Without a list of mounts, all paths count as one file system. */
export function isSameFileSystem(left: string, right: string, mounts = readMounts()): boolean {
  return mountAt(resolveLinks(left), mounts)?.device === mountAt(resolveLinks(right), mounts)?.device;
}

export function isLayered({ type }: Pick<Mount, 'type'>): boolean {
  return LAYERED_TYPES.has(type);
}

/** Returns the physical disks below a partition, a volume, a RAID array or a loop device, or undefined if /sys does not show them. */
export function wholeDisksBelow(
  device: string,
  mounts: readonly Mount[],
  visited: string[] = [],
): string[] | undefined {
  // The major number 0 is that of file systems without a block device, such as NFS and tmpfs.
  if (device.startsWith('0:')) return [device];
  // Stop at a cycle. A cycle occurs when a loop device is mounted over the directory that contains its backing file.
  if (visited.includes(device)) return undefined;
  const disks = devicesBelow(device, mounts)?.map((lower) =>
    lower === undefined ? undefined : wholeDisksBelow(lower, mounts, [...visited, device]),
  );
  // A device with nothing below it is a physical disk. If any branch is unknown, the whole result is unknown.
  if (disks?.length === 0) return [device];
  return disks?.every((list) => list !== undefined) ? disks.flat() : undefined;
}

/** Returns the devices one layer below a device: none for a physical disk. An unknown device or list is undefined. */
function devicesBelow(device: string, mounts: readonly Mount[]): (string | undefined)[] | undefined {
  const folder = `/sys/dev/block/${device}`;
  const backingFile = readHostFile(`${folder}/loop/backing_file`);
  if (backingFile !== undefined) {
    const mount = mountAt(backingFile, mounts);
    return mount === undefined || isLayered(mount) ? undefined : [mount.device];
  }
  try {
    if (readHostFile(`${folder}/partition`) === undefined) {
      // A volume or a RAID array lists its members in `slaves`.
      return readdirSync(hostPath(`${folder}/slaves`)).map((name) => readHostFile(`${folder}/slaves/${name}/dev`));
    }
    // The folder of a partition is inside the folder of its disk.
    return [readFileSync(join(realpathSync(hostPath(folder)), '../dev'), 'utf8').trim()];
  } catch {
    return undefined;
  }
}
