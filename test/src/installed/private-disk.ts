import { execFileSync, spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { eventually, spawnGuarded, tempDir } from '@etcd-ops/test-kit';

const MOUNT = ['-Urm', 'sh', '-c', 'mount -t tmpfs -o "size=$0" none "$1" && echo mounted && shift && exec "$@"'];
/** A second user namespace drops the privileges that were needed for the mount. */
const AS_USER = ['unshare', '--map-user=1000', '--map-group=1000'];

export interface PrivateDisk extends AsyncDisposable {
  /** The path of the disk for commands that are started with `through`. Those commands do not run as root. */
  readonly path: string;
  readonly through: readonly string[];
  /** Returns the path by which other processes reach a file of the disk. */
  outside(path: string): string;
  /** Shrinks the disk, because a file that fills it would take as much memory. */
  leaveFree(bytes: number): void;
}

export function missingPrivateDisk(): string | undefined {
  const { status } = spawnSync('unshare', [...MOUNT, '1m', tmpdir(), ...AS_USER, 'nsenter', '--version']);
  return status === 0 ? undefined : 'no file system can be mounted here (unshare, mount, nsenter)';
}

/** Mounts an empty file system of this size. It is in the namespace of one process, so it cannot outlive the run. */
export async function mountPrivateDisk(bytes: number): Promise<PrivateDisk> {
  await using owned = new AsyncDisposableStack();
  const { path } = owned.use(tempDir());
  const holder = await spawnGuarded('unshare', [...MOUNT, String(bytes), path, 'sleep', 'infinity']);
  owned.defer(() => holder.kill());
  await eventually(() => {
    if (holder.log() !== 'mounted\n') throw new Error(`${path} is not mounted: ${holder.log()}`);
  });
  const outside = (file: string): string => `/proc/${holder.pid}/root${file}`;
  const enter = [`--target=${holder.pid}`, '--user', '--mount', '--preserve-credentials', `--wd=${outside(path)}`];
  const kept = owned.move();
  return {
    path,
    through: ['nsenter', ...enter, ...AS_USER],
    outside,
    leaveFree(freeBytes) {
      const { blocks, bfree, bsize } = statfsSync(outside(path));
      const size = (blocks - bfree) * bsize + freeBytes;
      // With a source, mount does not repeat the old options, whose user id is unknown in the namespace.
      execFileSync('nsenter', [...enter, 'mount', '-o', `remount,size=${size}`, 'none', path]);
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}
