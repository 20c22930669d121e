import { accessSync, constants } from 'node:fs';
import { freemem, tmpdir } from 'node:os';
import { readDiskSpaceSync } from './disk-space.ts';

/** The place for large temporary files where /tmp is memory. Source: file-hierarchy(7). */
const ON_DISK = '/var/tmp';
/** A host with less available memory can spare none for files. */
const MEMORY_BYTES_MIN = 512 * 2 ** 20;

/** Says where the command or service of this process keeps its temporary files. */
export interface TemporaryFolderSetting {
  /** If it returns undefined, the system's folder is used. */
  folder: () => string | undefined;
  /** The flags or environment variables that move all temporary files to another disk. */
  settings: readonly string[];
}

const folderSettings = new Set<TemporaryFolderSetting>();

/** Sets the folder until the result is disposed of. The newest setting wins, such as that of a service within a command. */
export function useTemporaryFolder(setting: TemporaryFolderSetting): Disposable {
  folderSettings.add(setting);
  return { [Symbol.dispose]: () => void folderSettings.delete(setting) };
}

export function temporarySettings(): readonly string[] {
  return [...folderSettings].at(-1)?.settings ?? ['TMPDIR'];
}

export function temporaryFolder(): string {
  return [...folderSettings].at(-1)?.folder() ?? systemFolderFor('databases');
}

/**
 * Returns the system's temporary folder. Secrets and other small files may lie in memory. Databases do so only if
 * TMPDIR asks for it and the host has memory to spare, or if there is no other place.
 */
export function systemFolderFor(content: 'databases' | 'small files'): string {
  const folder = tmpdir();
  try {
    if (content === 'small files' || !readDiskSpaceSync(folder).isInMemory) return folder;
    if (folder !== '/tmp' && freemem() >= MEMORY_BYTES_MIN) return folder;
    accessSync(ON_DISK, constants.W_OK);
    return readDiskSpaceSync(ON_DISK).isInMemory ? folder : ON_DISK;
  } catch {
    return folder;
  }
}
