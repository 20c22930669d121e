import { execFile, execFileSync } from 'node:child_process';
import { openSync, readFileSync, statfsSync } from 'node:fs';
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { DiskJob } from './disk-server.ts';

const SECTOR_BYTES = 512;
/** The usual default of Linux. */
const READ_AHEAD_KB = 128;

export interface SlowDisk extends AsyncDisposable {
  path: string;
  /** Flushes pending writes at full speed, and then limits the disk to this many MB/s. 0 means no limit. */
  limit(megabytes: number): Promise<void>;
  writtenBytes(): number;
  usedBytes(): number;
}

export async function run(program: string, ...words: string[]): Promise<string> {
  return (await promisify(execFile)(program, words)).stdout.trim();
}

/** Mounts an ext4 whose device is as slow as wanted. The limits of cgroup v1 would miss the kernel's own writeback. */
export async function mountSlowDisk(directory: string, bytes: number): Promise<SlowDisk> {
  const [backing, image, path] = [join(directory, 'backing'), join(directory, 'image'), join(directory, 'disk')];
  await Promise.all([writeFile(backing, ''), writeFile(image, ''), mkdir(path)]);
  await truncate(backing, bytes - (bytes % 4096));
  await run('mkfs.ext4', '-q', '-m0', '-Tlargefile', '-Elazy_itable_init=0', backing);
  await using stack = new AsyncDisposableStack();
  const job: DiskJob = {
    channel: openSync('/dev/fuse', 'r+'),
    backing,
    rate: new Int32Array(new SharedArrayBuffer(4)),
  };
  const options = 'fd=3,rootmode=100000,user_id=0,group_id=0,allow_other';
  execFileSync('mount', ['-inc', '-t', 'fuse', '-o', options, 'bench', image], {
    stdio: ['ignore', 'inherit', 'inherit', job.channel],
  });
  new Worker(new URL('./disk-server.ts', import.meta.url), { workerData: job }).unref();
  stack.defer(async () => void (await run('umount', '--lazy', image)));
  await run('mount', '-t', 'ext4', '-o', 'loop', image, path);
  stack.defer(async () => void (await run('umount', '--lazy', path)));
  const device = basename(await run('findmnt', '-no', 'SOURCE', path));
  // A loop device may read megabytes ahead. Its setting outlives the mount.
  const readAhead = `/sys/block/${device}/queue/read_ahead_kb`;
  const before = readFileSync(readAhead);
  await writeFile(readAhead, String(READ_AHEAD_KB));
  stack.defer(() => writeFile(readAhead, before));
  const mounted = stack.move();
  return {
    path,
    async limit(megabytes) {
      Atomics.store(job.rate, 0, 0);
      await run('sync', '--file-system', path);
      Atomics.store(job.rate, 0, megabytes);
    },
    writtenBytes: () => Number(readFileSync(`/sys/block/${device}/stat`, 'utf8').trim().split(/\s+/)[6]) * SECTOR_BYTES,
    usedBytes() {
      const { blocks, bfree, bsize } = statfsSync(path);
      return (blocks - bfree) * bsize;
    },
    [Symbol.asyncDispose]: () => mounted.disposeAsync(),
  };
}
