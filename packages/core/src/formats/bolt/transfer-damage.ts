import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { readMetaPages } from './meta.ts';

/** The size of the SHA-256 that `etcdctl snapshot save` appends to the database. */
const TRAILER_BYTES = 32;
const HEAD_BYTES = 8 * 1024 * 1024;
/**
 * A file is considered to have been transferred in text mode if this many line feeds in a row each have a carriage return before them. In
 * intact binary data, only one line feed in 256 follows a carriage return.
 */
const LINE_ENDS_MIN = 8;
const COPY_AGAIN_REMEDY = {
  en: 'Nothing can be restored from this file. Copy or save the snapshot again, or use another copy.',
  zh: '该文件无法用于恢复。请重新复制或保存快照，或使用另一份副本。',
};

/**
 * Returns an error for a snapshot file that is empty, is truncated or was copied as text. Returns undefined for a complete snapshot, with
 * or without the hash that `etcdctl snapshot save` appends. It also returns undefined for a file that is not a snapshot at all. `name` is
 * the file's name in the error message.
 */
export function transferDamage(path: string, name = path): EtcdOpsError | undefined {
  const { size } = statSync(path);
  const damaged = (reason: string, remedy = COPY_AGAIN_REMEDY): EtcdOpsError =>
    new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', { message: `${name} ${reason}`, remedy, facts: { path: name } });
  if (size === 0) return damaged('is empty: the snapshot was never written into it');
  const descriptor = openSync(path, 'r');
  try {
    const buffer = Buffer.alloc(Math.min(size, HEAD_BYTES));
    const head = buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, 0));
    if (isUtf16Encoded(head)) {
      return damaged("was written as text, which happens when output is redirected with PowerShell's `>`", {
        en: 'Save the snapshot again, and pass the file name as an argument instead of redirecting the output.',
        zh: '请重新保存快照，并把文件名作为参数传入，不要重定向输出。',
      });
    }
    // A size of whole pages plus the trailer shows that no bytes were inserted.
    if (size % 512 !== TRAILER_BYTES && hasOnlyCrlf(head)) {
      return damaged(
        'was copied as text: each byte 0A in it became 0D 0A. FTP in text mode and `autocrlf` of git cause this damage',
        {
          en: "Copy the snapshot again in binary mode. If the original is lost, `perl -pe 's/\\r\\n/\\n/' <file> > <new file>` reverses the conversion. The checksum at the end of the file then shows whether the repair worked.",
          zh: "请以二进制模式重新复制。若原文件已不存在，可用 `perl -pe 's/\\r\\n/\\n/' <file> > <new file>` 还原；文件末尾的哈希可以验证结果。",
        },
      );
    }
    const databaseBytes = declaredDatabaseBytes(descriptor, path);
    if (databaseBytes === undefined || size === databaseBytes || size >= databaseBytes + TRAILER_BYTES) {
      return undefined;
    }
    const expectedBytes = databaseBytes + TRAILER_BYTES;
    return damaged(`is truncated: it has ${size} bytes, but the whole snapshot had ${expectedBytes}`);
  } finally {
    closeSync(descriptor);
  }
}

/** Detects a database that a shell redirection has re-encoded as UTF-16: a byte-order mark, and then zeros as the high bytes. */
function isUtf16Encoded(head: Buffer): boolean {
  return head.length > 64 && head[0] === 0xff && head[1] === 0xfe && head[3] === 0 && head[5] === 0;
}

function hasOnlyCrlf(head: Buffer): boolean {
  let lineEnds = 0;
  for (let at = head.indexOf(0x0a); at >= 0; at = head.indexOf(0x0a, at + 1)) {
    if (head[at - 1] !== 0x0d) return false;
    lineEnds++;
  }
  return lineEnds >= LINE_ENDS_MIN;
}

/** Returns the size of the database according to its meta page; undefined without a valid one. */
function declaredDatabaseBytes(descriptor: number, path: string): number | undefined {
  try {
    // Claim an unlimited file size, so that `readMetaPages` does not reject a truncated file.
    const { current } = readMetaPages(descriptor, Number.MAX_SAFE_INTEGER, path);
    return current.highWaterMark * current.pageSize;
  } catch (error) {
    if (isEtcdOpsError(error, 'BOLT_DAMAGED')) return undefined;
    throw error;
  }
}
