import { readdir, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Simulates a power failure that loses acknowledged but unsynced data. It truncates the newest block file of each given stream, while
 * nats-server is stopped. Returns the number of streams that lost data.
 */
export async function cutTail(
  storeDir: string,
  bytes: number,
  isChosen: (stream: string) => boolean = () => true,
  account = '$G',
): Promise<number> {
  const streams = join(storeDir, 'jetstream', account, 'streams');
  let cut = 0;
  for (const name of (await readdir(streams)).filter(isChosen)) {
    const newest = await newestBlock(join(streams, name, 'msgs'));
    if (newest === undefined) continue;
    const { size } = await stat(newest);
    if (size === 0) continue;
    await truncate(newest, Math.max(0, size - bytes));
    cut++;
  }
  return cut;
}

async function newestBlock(directory: string): Promise<string | undefined> {
  const names = (await readdir(directory).catch(() => [])).filter((name) => name.endsWith('.blk'));
  const newest = names.toSorted((left, right) => Number.parseInt(left, 10) - Number.parseInt(right, 10)).at(-1);
  return newest === undefined ? undefined : join(directory, newest);
}
