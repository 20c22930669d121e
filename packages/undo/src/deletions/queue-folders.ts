import { KeyHash, type KeySpan } from '@etcd-ops/core';

const SLASH = 0x2f;
/**
 * To detect a work queue, each deleted key is paired with an earlier key creation in the same folder. This is the maximum number of
 * unpaired creations that are counted. Without this limit, a folder that is filled once and then emptied would look like a queue.
 */
const AHEAD_MAX = 100;
/** A folder is treated as a work queue once this many key deletions in it have each been paired with an earlier key creation. */
const MATCHED_MIN = 200;
const FOLDERS_MAX = 1_000;

interface Folder {
  /** The number of key creations in the folder that have not yet been paired with a deletion. */
  ahead: number;
  matched: number;
}

/**
 * Recognises work queues: folders (a key up to its last slash) in which keys are created as fast as they are deleted. Such deletions are
 * routine and raise no alarm. This class is called for every change, so for speed it hashes the bytes of keys and allocates no strings.
 */
export class QueueFolders {
  readonly #hash = new KeyHash();
  readonly #folders = new Map<number, Folder>();

  created(data: Uint8Array, key: KeySpan): void {
    const id = this.#idOf(data, key);
    if (id === undefined) return;
    const folder = this.#folders.get(id);
    if (folder !== undefined) folder.ahead = Math.min(folder.ahead + 1, AHEAD_MAX);
    else if (this.#folders.size < FOLDERS_MAX) this.#folders.set(id, { ahead: 1, matched: 0 });
  }

  /**
   * Records the deletion of a key. Returns true if the key's folder is a work queue, and an earlier key creation there can be paired with
   * this deletion.
   */
  deleted(data: Uint8Array, key: KeySpan): boolean {
    const id = this.#folders.size === 0 ? undefined : this.#idOf(data, key);
    const folder = id === undefined ? undefined : this.#folders.get(id);
    if (folder === undefined || folder.ahead === 0) return false;
    folder.ahead--;
    return ++folder.matched > MATCHED_MIN;
  }

  clear(): void {
    this.#folders.clear();
  }

  /** Hashes the key's folder to 30 bits, which V8 stores without an allocation. Returns undefined for a key without a folder. */
  #idOf(data: Uint8Array, { start, end }: KeySpan): number | undefined {
    let last = end - 1;
    while (last >= start && data[last] !== SLASH) last--;
    if (last < start) return undefined;
    this.#hash.update(data, start, last);
    return this.#hash.low >>> 2;
  }
}
