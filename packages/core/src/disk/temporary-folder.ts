import { accessSync, constants } from 'node:fs';
import { freemem, tmpdir } from 'node:os';
import { readDiskSpaceSync } from './disk-space.ts';

/** The location for large temporary files if /tmp is an in-memory file system. Source: file-hierarchy(7). */
const ON_DISK = '/var/tmp';
/** If the host has less available memory than this, large temporary files should not go to an in-memory file system. */
const MEMORY_BYTES_MIN = 512 * 2 ** 20;

/** Defines where the command or service in this process keeps its temporary files. */
export interface TemporaryFolderSetting {
  /** Returns the directory. If it returns undefined, the system's temporary directory is used. */
  folder: () => string | undefined;
  /** The flags or environment variables that move all temporary files to another disk. */
  settings: readonly string[];
}

const folderSettings = new Set<TemporaryFolderSetting>();

/** Sets the temporary directory until the result is disposed. The latest setting applies, such as that of a service inside a command. */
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
 * Returns the system's temporary directory for the given content. Secrets and other small files may go to an in-memory file system.
 * Databases go to an in-memory file system in only two cases: TMPDIR points to it and the host has memory to spare, or there is no other
 * location.
 */
export function systemFolderFor(content: 'databases' | 'small files'): string {
  const folder = tmpdir();
  try {
    if (content === 'small files' || !readDiskSpaceSync(folder).isInMemory) return folder;
    // A folder other than /tmp was chosen by the user, through TMPDIR.
    if (folder !== '/tmp' && freemem() >= MEMORY_BYTES_MIN) return folder;
    // This throws if /var/tmp is missing or read-only, in which case the in-memory folder is the only choice.
    accessSync(ON_DISK, constants.W_OK);
    return readDiskSpaceSync(ON_DISK).isInMemory ? folder : ON_DISK;
  } catch {
    return folder;
  }
}
