import { KeyHash, type KeySpan } from '@etcd-ops/core';

const SLASH = 0x2f;
/**
 * The maximum number of creations in a folder that can be waiting to be matched with deletions. Without this limit, a folder that is first
 * filled and then emptied would count as a queue.
 */
const AHEAD_MAX = 100;
/** A folder counts as a queue once this many of its deletions were matched by creations. */
const MATCHED_MIN = 200;
const FOLDERS_MAX = 1_000;

interface Folder {
  /** The number of creations that are not yet matched by a deletion. */
  ahead: number;
  matched: number;
}

/**
 * Recognises work queues: folders (a key up to its last slash) in which keys are created as fast as they are deleted. Such deletions are
 * routine and raise no alarm. It runs for every row, so it hashes bytes and allocates no strings.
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

  /** Records a deletion. Returns whether the key was in a queue folder and the deletion is matched by a creation. */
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
