import { KeyHash, type KeySpan } from '@etcd-ops/core';

const SLASH = 0x2f;
/**
 * To detect a work queue, each deleted key is paired with an earlier key creation in the same folder. This is the maximum number of
 * unpaired creations that are counted. Without this limit, a folder that is filled once and then emptied would look like a queue.
 */
const UNPAIRED_MAX = 100;
/** A folder is treated as a work queue once this many key deletions in it have each been paired with an earlier key creation. */
const PAIRED_MIN = 200;
const FOLDERS_MAX = 1_000;

interface Folder {
  /** The number of key creations in the folder that have not yet been paired with a deletion. */
  ahead: number;
  /** The number of deletions that have been paired with a creation. */
  matched: number;
}

/**
 * Recognises work queues: folders (a key up to its last slash) in which keys are created as fast as they are deleted. Such deletions are
 * routine and raise no alarm. This class is called for every change, so for speed it hashes the bytes of keys and allocates no strings.
 */
export class QueueFolders {
  readonly #hash = new KeyHash();
  readonly #folders = new Map<number, Folder>();

  /** Records the creation of a key. */
  created(data: Uint8Array, key: KeySpan): void {
    const id = this.#folderId(data, key);
    if (id === undefined) return;
    const folder = this.#folders.get(id);
    if (folder !== undefined) folder.ahead = Math.min(folder.ahead + 1, UNPAIRED_MAX);
    else if (this.#folders.size < FOLDERS_MAX) this.#folders.set(id, { ahead: 1, matched: 0 });
  }

  /**
   * Records the deletion of a key. Returns true if the key's folder is a work queue, and an earlier key creation there can be paired with
   * this deletion.
   */
  deleted(data: Uint8Array, key: KeySpan): boolean {
    const id = this.#folders.size === 0 ? undefined : this.#folderId(data, key);
    const folder = id === undefined ? undefined : this.#folders.get(id);
    if (folder === undefined || folder.ahead === 0) return false;
    folder.ahead--;
    return ++folder.matched > PAIRED_MIN;
  }

  clear(): void {
    this.#folders.clear();
  }

  /** Hashes the key's folder to 30 bits, which V8 stores without an allocation. Returns undefined for a key without a folder. */
  #folderId(data: Uint8Array, { start, end }: KeySpan): number | undefined {
    let lastSlash = end - 1;
    while (lastSlash >= start && data[lastSlash] !== SLASH) lastSlash--;
    if (lastSlash < start) return undefined;
    this.#hash.update(data, start, lastSlash);
    return this.#hash.low >>> 2;
  }
}
