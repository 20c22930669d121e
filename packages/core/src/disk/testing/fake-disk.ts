import fs, { type StatsFs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const RESERVE = 'ETCD_OPS_DISK_RESERVE_BYTES';

/**
 * Lets each disk of this process report the free bytes that `freeAt` gives for a path, until the result is disposed of.
 * The reserve is that of an installation, unless `reserveBytes` sets one as a user would.
 */
export function fakeDisk(
  freeAt: (path: string) => number,
  { sizeBytes = 10_000 * 2 ** 20, reserveBytes }: { sizeBytes?: number; reserveBytes?: number } = {},
): Disposable {
  const read = (path: fs.PathLike) => ({ bsize: 1, blocks: sizeBytes, bavail: freeAt(String(path)) }) as StatsFs;
  const install = (statfsSync: unknown, statfs: unknown, reserve = ''): void => {
    Object.assign(fs, { statfsSync });
    Object.assign(fs.promises, { statfs });
    syncBuiltinESMExports();
    if (reserve === '') delete process.env[RESERVE];
    else process.env[RESERVE] = reserve;
  };
  const real = [fs.statfsSync, fs.promises.statfs, process.env[RESERVE]] as const;
  install(read, async (path: fs.PathLike) => read(path), reserveBytes?.toString());
  return { [Symbol.dispose]: () => install(...real) };
}
