import type { FileHandle } from 'node:fs/promises';
import { paceFor } from '../disk/disk-pace.ts';

/** Fills `target` from `position` on, subject to the current job's I/O throttle. It reads fewer bytes only at the end of the file. */
export async function readFully(file: FileHandle, target: Buffer, position: number): Promise<number> {
  const pace = paceFor(file);
  let done = 0;
  while (done < target.length) {
    const length = Math.min(target.length - done, pace?.readBytes ?? Infinity);
    const read = () => file.read(target, done, length, position + done);
    const { bytesRead } = await (pace?.read(read, length) ?? read());
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  return done;
}
