import { constants } from 'node:fs';
import { link, open, rename, unlink, type FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { readFully } from '../../file-io/read-fully.ts';
import { isNotThere, systemErrorCode } from '../common/local-errors.ts';

/** An object opened for reading. */
export interface OpenObject extends AsyncDisposable {
  file: FileHandle;
  bytes: number;
}

/** @throws EtcdOpsError STORE_NOT_FOUND when the path is not an ordinary file, STORE_FAILED when it is a symbolic link. */
export async function openObject(path: string, key: string): Promise<OpenObject> {
  const file = await openNoFollow(path, key);
  try {
    const found = await file.stat();
    if (!found.isFile()) throw notFound(key);
    return { file, bytes: found.size, [Symbol.asyncDispose]: async () => await file.close() };
  } catch (error) {
    await file.close();
    throw error;
  }
}

export function notFound(key: string): EtcdOpsError {
  return new EtcdOpsError('STORE_NOT_FOUND', { message: `The object ${key} does not exist` });
}

async function openNoFollow(path: string, key: string): Promise<FileHandle> {
  try {
    return await open(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  } catch (error) {
    if (isNotThere(error)) throw notFound(key);
    if (systemErrorCode(error) !== 'ELOOP') throw error;
    throw new EtcdOpsError('STORE_FAILED', {
      message: `The object ${key} is a symbolic link, which is not followed`,
      cause: error,
    });
  }
}

/** Fills `target` from `position` on. */
export async function readObject(file: FileHandle, target: Buffer, position: number, key: string): Promise<void> {
  if ((await readFully(file, target, position)) < target.length) {
    throw new EtcdOpsError('STORE_FAILED', { message: `The object ${key} became shorter while it was read` });
  }
}

/** Renames a synced file into place, replacing an existing one. */
export async function replaceFile(temporary: string, target: string): Promise<'created'> {
  await rename(temporary, target);
  await syncDirectory(dirname(target));
  return 'created';
}

/**
 * Gives a temporary file its final name, unless that name already exists. It uses link(2), which fails for an existing name. That is the
 * only atomic way to create a complete file without overwriting another.
 */
export async function linkIfAbsent(temporary: string, target: string): Promise<'created' | 'exists'> {
  try {
    await link(temporary, target);
    return 'created';
  } catch (error) {
    const code = systemErrorCode(error);
    if (code === 'EEXIST') return 'exists';
    if (!['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'].includes(code)) throw error;
    throw new EtcdOpsError('STORE_FAILED', {
      message: `The file system of ${dirname(target)} has no hard links, which a conditional write needs`,
      remedy: {
        en: 'Put the bucket on a file system with hard links (ext4, xfs, btrfs, zfs, NFS), or use an object store.',
        zh: '请把 bucket 放在支持硬链接的文件系统上（ext4、xfs、btrfs、zfs、NFS），或使用对象存储。',
      },
      cause: error,
    });
  } finally {
    // Sync the directory even if the file already existed. The process that created the file may not have synced the directory yet, and the
    // caller relies on the file being durable.
    await syncDirectory(dirname(target));
  }
}

/** Moves a synced file into place; returns false when it is on another device and must be copied. */
export async function renameOnDevice(from: string, to: string): Promise<boolean> {
  try {
    await rename(from, to);
    await syncDirectory(dirname(to));
    await syncDirectory(dirname(resolve(from)));
    return true;
  } catch (error) {
    if (systemErrorCode(error) === 'EXDEV') return false;
    throw error;
  }
}

/** Deletes a file. Returns false if the file did not exist. */
export async function unlinkIfThere(path: string): Promise<boolean> {
  try {
    await unlink(path);
    return true;
  } catch (error) {
    if (isNotThere(error)) return false;
    throw error;
  }
}
