import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readFreeSpace, Warning, type DatabaseOutcome } from '@etcd-ops/core';

/**
 * Warns about each disk that does not have enough free space for the data directories to be restored on it. Each directory needs `bytes`.
 * The disk of the first directory also needs `unpackedBytes` for the decompressed snapshot, which is deleted before the other directories
 * are written.
 */
export async function diskWarnings(
  { bytes, unpackedBytes = 0 }: Pick<DatabaseOutcome, 'bytes' | 'unpackedBytes'>,
  dataDirs: readonly string[],
): Promise<Warning[]> {
  const paths = dataDirs.map((dataDir) => nearestExisting(resolve(dataDir)));
  const warnings: Warning[] = [];
  for (const onDisk of Map.groupBy(paths, (path) => statSync(path).dev).values()) {
    const path = onDisk[0]!;
    const neededBytes = Math.max(bytes * onDisk.length, path === paths[0] ? bytes + unpackedBytes : 0);
    const { freeBytes } = await readFreeSpace(path);
    if (neededBytes > freeBytes) warnings.push(new Warning('diskTooSmall', { path, neededBytes, freeBytes }));
  }
  return warnings;
}

export function nearestExisting(path: string): string {
  return existsSync(path) ? path : nearestExisting(dirname(path));
}
