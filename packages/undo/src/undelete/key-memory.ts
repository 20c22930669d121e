/** Estimates how much memory a key takes from the time that it is read until the report is printed. */
import { countValues } from '@etcd-ops/core';
import { plainValue, type DecodedKey } from './decode-key.ts';
import { withinMemory, type PlanShare } from './plan-memory.ts';
import { livePages, type ReadableStore } from './target-store.ts';
import type { LiveKey } from './undelete-types.ts';

const SAVED_KEY_BYTES = 750;
const LIVE_KEY_BYTES = 350;
/** An object also has a location, and is listed in more tables. */
const OBJECT_BYTES = 1_000;
/** A name is held as bytes and as text, and is copied for the report. */
const NAME_COPIES = 5;
/** A name that is not printable is reported with escapes such as `\x00`. */
const ESCAPED_NAME_COPIES = 20;
/** Values are packed into larger buffers, whose ends stay empty. */
const VALUE_FACTOR = 1.3;
/** What each field, list and text of a decoded object takes, apart from its characters. */
const NODE_BYTES = 40;
/** A typical object takes this multiple of its size when it is decoded and rewritten. */
export const DECODED_FACTOR = 7;

/** @param name The key as latin1 text. */
export function memoryOfName(name: string): number {
  return name.length * (/^[ -[\]-~]*$/.test(name) ? NAME_COPIES : ESCAPED_NAME_COPIES);
}

export function memoryOfSaved(name: string, one: DecodedKey): number {
  const bytes = memoryOfUnread(name, { valueBytes: one.value.length, isObject: false });
  if (one.stored === undefined) return bytes;
  // An object is also held as the decrypted and uncompressed bytes that are written back.
  const decoded = 'object' in one.stored ? countValues(one.stored.object, memoryOfNode) : 0;
  return bytes + OBJECT_BYTES + plainValue(one).length * (one.decrypted === undefined ? 1 : 2) + decoded;
}

/** Estimates the memory of a saved key whose value has not been read. */
export function memoryOfUnread(
  name: string,
  { valueBytes, isObject }: { valueBytes: number; isObject: boolean },
): number {
  const objectBytes = isObject ? OBJECT_BYTES + valueBytes * DECODED_FACTOR : 0;
  return SAVED_KEY_BYTES + memoryOfName(name) + Math.ceil(valueBytes * VALUE_FACTOR) + objectBytes;
}

export function memoryOfLive(name: string, { value }: { value: Uint8Array }): number {
  return LIVE_KEY_BYTES + 2 * name.length + Math.ceil(value.length * VALUE_FACTOR);
}

function memoryOfNode(value: unknown): number {
  return NODE_BYTES + (typeof value === 'string' ? value.length : 0);
}

/** Returns a store whose `read` reserves memory, because the current values can be much larger than those in the backups. */
export function reservingStore(store: ReadableStore, share: PlanShare | undefined): ReadableStore {
  const read: ReadableStore['read'] = (keys) =>
    withinMemory(share, async (memory) => {
      const live = new Map<string, LiveKey>();
      for await (const page of livePages(store, keys)) {
        for (const [name, current] of page) if (memory.take(memoryOfLive(name, current))) live.set(name, current);
      }
      return live;
    });
  return { read, scan: (prefix, options) => store.scan(prefix, options), names: (prefix) => store.names(prefix) };
}
