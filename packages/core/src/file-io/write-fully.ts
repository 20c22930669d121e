import type { FileHandle } from 'node:fs/promises';

/** Writes all of `bytes` at `position`; a single system call may write only part of them. */
export async function writeFully(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await file.write(bytes, done, bytes.length - done, position + done);
    done += bytesWritten;
  }
}

/** Like `writeFully`, for consecutive parts, which are usually written with a single system call. */
export async function writePartsFully(file: FileHandle, parts: readonly Buffer[], position: number): Promise<void> {
  let { bytesWritten: written } = await file.writev(parts, position);
  for (const part of parts) {
    if (written < part.length) await writeFully(file, part.subarray(written), position + written);
    written = Math.max(0, written - part.length);
    position += part.length;
  }
}
