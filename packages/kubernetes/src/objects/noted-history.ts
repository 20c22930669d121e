import { containerMemoryLimit, type HistoryEntry } from '@etcd-ops/core';
import { fieldChanges, type FieldChange } from './field-changes.ts';
import { managersOf, uidOf } from './field-managers.ts';
import { objectFormOf } from './peek-object.ts';
import type { JsonObject } from './stored-object.ts';

const FIELDS_MAX = 10;
/**
 * The size limit of the cache of each object's previous value. When the limit is exceeded, the cache is cleared. The next change of each
 * object is then listed without its changed fields and field managers (`ChangeNote`).
 */
const CACHED_BYTES_MAX = 256 * 1024 * 1024;
/** In a container, the cache takes at most this share of the memory limit. */
const CACHED_MEMORY_SHARE = 1 / 8;
/** The number of etcd keys whose object's uid is remembered. The uid shows when an undelete has brought an object back. */
const UIDS_MAX = 100_000;
/** Metadata fields that change as a side effect whenever other fields change. */
const BYPRODUCTS =
  /^metadata\.(?:generation$|resourceVersion$|annotations\.kubectl\.kubernetes\.io\/last-applied-conf)/;

/** What a write did to a Kubernetes object. */
export interface ChangeNote {
  /** The field managers that made the write, such as `kubectl-edit`. */
  managers?: string[];
  /** The first `FIELDS_MAX` changed fields. For a Secret, only their paths are given. */
  fields?: FieldChange[];
  moreFields?: number;
}

export type NotedEntry = HistoryEntry & { note?: ChangeNote | undefined };

type Write = Pick<HistoryEntry, 'key' | 'put'>;

export interface NoteOptions {
  /** Yields the writes that precede the first entry of the history. They are read only if an object's previous value is needed. */
  earlier?: (() => AsyncIterable<Write> | Iterable<Write>) | undefined;
  decrypt?: ((key: Buffer, value: Uint8Array) => Uint8Array) | undefined;
}

/**
 * Annotates a history of etcd writes: each write of a readable Kubernetes object gets a note that says which client changed which fields.
 * Other entries pass through without being decoded.
 */
export async function* notedHistory(
  entries: AsyncIterable<HistoryEntry>,
  options: NoteOptions = {},
): AsyncGenerator<NotedEntry, void, undefined> {
  const lastObjects = new LastObjects(options.decrypt);
  const uids = new Map<string, string | undefined>();
  let { earlier: unreadEarlierWrites } = options;
  for await (const entry of entries) {
    const { key, put } = entry;
    // A creation has no previous value, although `fallBackOn` may have cached that of a deleted object.
    let before = put?.version === 1 ? undefined : lastObjects.get(key);
    const after = lastObjects.set(entry);
    if (after === undefined || put === undefined) {
      yield entry;
      continue;
    }
    // The key existed before this history began. Read the earlier writes, at most once.
    if (before === undefined && put.version > 1 && unreadEarlierWrites !== undefined) {
      const earlierObjects = new LastObjects(options.decrypt);
      for await (const write of unreadEarlierWrites()) earlierObjects.set(write);
      unreadEarlierWrites = undefined;
      before = earlierObjects.get(key);
      lastObjects.fallBackOn(earlierObjects);
    }
    // The type tables are loaded only when the first Kubernetes object appears, because most histories contain none.
    const { readStoredObject } = await import('./read-stored-object.ts');
    const [old, fresh] = [before, after].map((value) => {
      const stored = value && readStoredObject(value);
      return stored !== undefined && 'object' in stored ? stored.object : undefined;
    });
    const name = key.toString('latin1');
    const write = { ...entry, earlierUid: uids.get(name) };
    if (uids.size >= UIDS_MAX) uids.clear();
    uids.set(name, fresh && uidOf(fresh));
    // There is no note if the new value is unreadable, or if the previous value of an existing key is unknown.
    if (fresh === undefined || (old === undefined && put.version > 1)) yield entry;
    else yield { ...entry, note: noteOf(managersOf(old, fresh, write), old && changedFields(old, fresh)) };
  }
}

/** Returns the fields that a write changed, with metadata and status last. `BYPRODUCTS` are listed only if nothing else changed. */
export function changedFields(before: JsonObject, after: JsonObject): FieldChange[] {
  const all = fieldChanges(before, after);
  const withoutByproducts = all.filter(({ path }) => !BYPRODUCTS.test(path));
  const sortRank = ({ path }: FieldChange): number => Number(/^(?:metadata|status)\b/.test(path));
  return (withoutByproducts.length === 0 ? all : withoutByproducts)
    .toSorted((left, right) => sortRank(left) - sortRank(right))
    .map((change) =>
      // For a Secret, report only the paths of changed fields. That applies to annotations too, because they may contain a copy of its
      // data.
      after['kind'] === 'Secret' ? { path: change.path } : change,
    );
}

function noteOf(managers: string[], fields: FieldChange[] = []): ChangeNote {
  return {
    ...(managers.length === 0 ? {} : { managers }),
    ...(fields.length === 0 ? {} : { fields: fields.slice(0, FIELDS_MAX) }),
    ...(fields.length > FIELDS_MAX ? { moreFields: fields.length - FIELDS_MAX } : {}),
  };
}

/** The last value of each key that holds an object. */
class LastObjects {
  readonly #decrypt: NoteOptions['decrypt'];
  readonly #values = new Map<string, Buffer>();
  readonly #bytesMax = Math.min(CACHED_BYTES_MAX, (containerMemoryLimit() ?? Infinity) * CACHED_MEMORY_SHARE);
  #bytes = 0;

  constructor(decrypt: NoteOptions['decrypt']) {
    this.#decrypt = decrypt;
  }

  get(key: Buffer): Buffer | undefined {
    // The shortcut saves converting each key in a history without Kubernetes objects.
    return this.#values.size === 0 ? undefined : this.#values.get(key.toString('latin1'));
  }

  /** Records a write, and returns its value if that is a readable Kubernetes object. */
  set({ key, put }: Write): Buffer | undefined {
    const plain = put && (this.#decrypt?.(key, put.value) ?? put.value);
    const view = plain && Buffer.from(plain.buffer, plain.byteOffset, plain.length);
    const form = view && objectFormOf(view, 0, view.length);
    // Copy the value, because a view would keep the whole buffer around it in memory.
    const value = form === undefined || form === 'encrypted' ? undefined : Buffer.from(view!);
    if (value === undefined && this.#values.size === 0) return undefined;
    const name = key.toString('latin1');
    this.#bytes += (value?.length ?? 0) - (this.#values.get(name)?.length ?? 0);
    if (this.#bytes > this.#bytesMax) {
      this.#values.clear();
      this.#bytes = value?.length ?? 0;
    }
    if (value === undefined) this.#values.delete(name);
    else this.#values.set(name, value);
    return value;
  }

  /**
   * Fills in the keys that are missing from this cache with their values from `earlierObjects`. This also gives a key that has since been
   * deleted its old value back. That is harmless, because the next write of that key creates it, and no previous value is looked up for a
   * creation.
   */
  fallBackOn(earlierObjects: LastObjects): void {
    for (const [name, value] of earlierObjects.#values) {
      if (this.#values.has(name)) continue;
      this.#values.set(name, value);
      this.#bytes += value.length;
    }
  }
}
