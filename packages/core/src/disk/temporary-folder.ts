import { accessSync, constants } from 'node:fs';
import { freemem, tmpdir } from 'node:os';
import { readDiskSpaceSync } from './disk-space.ts';

/** The place for large temporary files where /tmp is memory. Source: file-hierarchy(7). */
const ON_DISK = '/var/tmp';
/** A host with less available memory can spare none for files. */
const MEMORY_BYTES_MIN = 512 * 2 ** 20;

/** Where the program in this process wants its temporary files. */
export interface TemporaryPlace {
  /** Without an answer, the system's folder is taken. */
  folder: () => string | undefined;
  /** The flags or variables with which its user moves all of them to another disk. */
  settings: readonly string[];
}

const places = new Set<TemporaryPlace>();

/** Sets the place until the result is disposed of. The newest counts, as that of a service within a command does. */
export function useTemporaryPlace(place: TemporaryPlace): Disposable {
  places.add(place);
  return { [Symbol.dispose]: () => void places.delete(place) };
}

export function temporarySettings(): readonly string[] {
  return [...places].at(-1)?.settings ?? ['TMPDIR'];
}

export function temporaryFolder(): string {
  return [...places].at(-1)?.folder() ?? systemFolderFor('databases');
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
