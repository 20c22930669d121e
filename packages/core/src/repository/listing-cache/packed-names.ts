import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { ObjectInfo } from '../../storage/common/object-store.ts';

const BLOCK_OBJECTS = 256;

type Row = [key: string, bytes: number, modifiedAtMs: number];

interface Block {
  lastKey: string;
  count: number;
  packed: string;
}

/** Compresses data, and returns it as a string. A small Buffer from zlib would keep zlib's whole 16 KiB output buffer alive. */
export function pack(plain: Buffer | string): string {
  return deflateRawSync(plain, { level: 1 }).toString('latin1');
}

export function unpack(packed: string): Buffer {
  return inflateRawSync(Buffer.from(packed, 'latin1'));
}

/**
 * The listing of one folder, in key order. It is stored compressed, because a restorer service may cache the listings of a thousand
 * clusters.
 */
export class PackedNames {
  readonly #blocks: Block[] = [];

  /** Returns an upper bound of the number of objects after a key. It is too high by at most one block. */
  countAfter(after: string): number {
    return this.#blocks.reduce((sum, { lastKey, count }) => (lastKey > after ? sum + count : sum), 0);
  }

  after(after: string): ObjectInfo[] {
    const blocks = this.#blocks.filter(({ lastKey }) => lastKey > after);
    return blocks.flatMap(objectsOf).filter(({ key }) => key > after);
  }

  find(key: string): ObjectInfo | undefined {
    const block = this.#blocks.find(({ lastKey }) => lastKey >= key);
    return block && objectsOf(block).find((object) => object.key === key);
  }

  /** Returns the last objects of the folder, at least as many as fit into one block. */
  last(): ObjectInfo[] {
    return this.#blocks.slice(-2).flatMap(objectsOf);
  }

  replaceAfter(after: string, objects: readonly ObjectInfo[]): void {
    // If no block ends after the key, `findIndex` returns -1. `splice` then takes the last block, which is filled up with the new objects.
    const [first] = this.#blocks.splice(this.#blocks.findIndex(({ lastKey }) => lastKey > after));
    const all = [...(first === undefined ? [] : objectsOf(first).filter(({ key }) => key <= after)), ...objects];
    for (let start = 0; start < all.length; start += BLOCK_OBJECTS) {
      const rows = all.slice(start, start + BLOCK_OBJECTS).map((one): Row => [one.key, one.bytes, one.modifiedAtMs]);
      // The key is copied, because it may be a slice that keeps a whole page of the listing alive.
      const lastKey = Buffer.from(rows.at(-1)![0]).toString();
      this.#blocks.push({ lastKey, count: rows.length, packed: pack(JSON.stringify(rows)) });
    }
  }
}

function objectsOf({ packed }: Block): ObjectInfo[] {
  const rows = JSON.parse(unpack(packed).toString()) as Row[];
  return rows.map(([key, bytes, modifiedAtMs]) => ({ key, bytes, modifiedAtMs }));
}
