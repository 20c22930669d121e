import { setImmediate } from 'node:timers/promises';
import { EtcdOpsError, requireMemory, type KeyRange } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/texts';

/** The limit of the table. It holds about three million keys of Kubernetes. */
const TABLE_BYTES_MAX = 256 * 1024 * 1024;
const BLOCK_KEYS = 4_096;

interface SizedKey {
  key: Buffer;
  /** The size of the key and its value. */
  bytes: number;
}

/** Consecutive keys in one buffer, because an object for each key would need several times the memory. */
interface Block {
  names: Buffer;
  /** The offset in `names` at which each key ends. */
  ends: Uint32Array;
  sizes: Uint32Array;
  lastKey: Buffer;
}

/** A table of all keys of a cluster with their sizes. */
export class KeySizes {
  readonly total = { keys: 0, bytes: 0 };
  readonly #bytesMax: number;
  readonly #blocks: Block[] = [];
  #unpacked: SizedKey[] = [];
  #tableBytes = 0;

  constructor(bytesMax = TABLE_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Adds a key that sorts after all earlier ones.
   * @throws EtcdOpsError LIMIT_EXCEEDED or MEMORY_FULL if the table becomes too large.
   */
  add(key: Uint8Array, valueBytes: number): void {
    const bytes = key.length + valueBytes;
    this.total.keys++;
    this.total.bytes += bytes;
    this.#tableBytes += key.length + 2 * Uint32Array.BYTES_PER_ELEMENT;
    if (this.#tableBytes > this.#bytesMax) throw tooManyKeys(this.#bytesMax);
    // Copy the key, because a view would keep etcd's whole response in memory.
    if (this.#unpacked.push({ key: Buffer.from(key), bytes }) === BLOCK_KEYS) this.#pack();
  }

  async *keys({ from, to }: KeyRange): AsyncGenerator<SizedKey> {
    this.#pack();
    for (const { names, ends, sizes, lastKey } of this.#blocks) {
      if (from !== undefined && lastKey.compare(from) < 0) continue;
      for (const [index, end] of ends.entries()) {
        const key = names.subarray(ends[index - 1] ?? 0, end);
        if (to !== undefined && key.compare(to) >= 0) return;
        if (from === undefined || key.compare(from) >= 0) yield { key, bytes: sizes[index]! };
      }
      // Let other requests run.
      await setImmediate();
    }
  }

  #pack(): void {
    const keys = this.#unpacked;
    if (keys.length === 0) return;
    let length = 0;
    const ends = Uint32Array.from(keys, ({ key }) => (length += key.length));
    requireMemory(length, this.#tableBytes);
    const names = Buffer.concat(keys.map(({ key }) => key));
    const lastKey = names.subarray(ends.at(-2) ?? 0);
    this.#blocks.push({ names, ends, lastKey, sizes: Uint32Array.from(keys, ({ bytes }) => bytes) });
    this.#unpacked = [];
  }
}

function tooManyKeys(bytesMax: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The running cluster cannot be measured, because the names of its keys exceed ${formatBytes(bytesMax)}`,
      zh: `运行中集群的 key 名称总大小超过 ${formatBytes(bytesMax)}，无法统计`,
    },
    remedy: { en: 'View the usage of the newest backup instead.', zh: '请改为查看最新备份的用量。' },
  });
}
