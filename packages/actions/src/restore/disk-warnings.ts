import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readDiskRoom, Warning, type DatabaseOutcome } from '@etcd-ops/core';

/** Warns about each disk that is too small for its members. An unpacked full lies beside the first one, and is gone before that is copied. */
export async function diskWarnings(
  { bytes, unpackedBytes = 0 }: Pick<DatabaseOutcome, 'bytes' | 'unpackedBytes'>,
  dataDirs: readonly string[],
): Promise<Warning[]> {
  const places = dataDirs.map((dataDir) => nearestExisting(resolve(dataDir)));
  const warnings: Warning[] = [];
  for (const onDisk of Map.groupBy(places, (path) => statSync(path).dev).values()) {
    const path = onDisk[0]!;
    const neededBytes = Math.max(bytes * onDisk.length, path === places[0] ? bytes + unpackedBytes : 0);
    const { freeBytes } = await readDiskRoom(path);
    if (neededBytes > freeBytes) warnings.push(new Warning('diskTooSmall', { path, neededBytes, freeBytes }));
  }
  return warnings;
}

function nearestExisting(path: string): string {
  return existsSync(path) ? path : nearestExisting(dirname(path));
}
