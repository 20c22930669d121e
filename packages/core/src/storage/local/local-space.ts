import { evictCaches } from '../../disk/cache-folders.ts';
import { judgeWrite, withReserve } from '../../disk/disk-reserve.ts';
import { readDiskSpace } from '../../disk/disk-space.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import type { Remedy } from '../../base/remedy/remedy.ts';
import { describeShortage } from '../../disk/describe-shortage.ts';
import { currentPurpose } from '../../disk/work-purpose.ts';

/** A stream checks the free space again after this many bytes, because other processes write to the disk, too. */
const POLL_BYTES = 16 * 1024 * 1024;
const ADVICE: Remedy = (say) => ({
  en: `Free up disk space, or shorten the retention (${say.command('gc', 'plan')}).`,
  zh: `请释放磁盘空间，或缩短保留期（${say.command('gc', 'plan')}）。`,
});

interface Target {
  key: string;
  folder: string;
}

/**
 * Checks that the next `bytes` of an object fit on the disk, and returns how much more would fit after them. `writtenBytes` is the part of
 * the object that is already on the disk.
 * @throws EtcdOpsError STORE_FAILED if the bytes do not fit.
 */
export async function requireObjectSpace({ key, folder }: Target, bytes: number, writtenBytes = 0): Promise<number> {
  let space = await readDiskSpace(folder);
  const missingBytes = bytes + withReserve(space, folder).reserveBytes - space.freeBytes;
  if (evictCaches(folder, missingBytes)) space = await readDiskSpace(folder);
  const write = {
    folder,
    bytes,
    kind: 'stored',
    purpose: currentPurpose(),
    existingBytes: () => writtenBytes,
  } as const;
  const { leftBytes, shortage } = judgeWrite(space, write);
  if (shortage === undefined) return leftBytes;
  const details = describeShortage(folder, shortage, ADVICE);
  throw new EtcdOpsError('STORE_FAILED', { ...details, facts: { ...details.facts, key } });
}

/** Passes on the chunks of an object, and throws before a chunk that does not fit on the disk. */
export async function* withinFreeSpace(chunks: AsyncIterable<Uint8Array>, target: Target): AsyncGenerator<Uint8Array> {
  let bytesUntilCheck = 0;
  let writtenBytes = 0;
  for await (const chunk of chunks) {
    bytesUntilCheck -= chunk.length;
    if (bytesUntilCheck < 0) {
      bytesUntilCheck = Math.min(await requireObjectSpace(target, chunk.length, writtenBytes), POLL_BYTES);
    }
    writtenBytes += chunk.length;
    yield chunk;
  }
}
