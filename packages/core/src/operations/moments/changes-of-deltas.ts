import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES, type Revision } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { UserKey } from '../restore/user-key.ts';
import type { KeyChange } from './changes.ts';
import { KEY_MAIN, KEY_ROWS, KEY_SIZE } from './index-format.ts';
import { keyMatcher } from './key-matcher.ts';
import type { KeyRange } from './moment.ts';
import { readDeltaRows, type DeltaSpan } from './read-delta-rows.ts';
import type { KeySelection } from './selected-moment.ts';
import { sortKeys } from './sort-keys.ts';
import { UserKeys } from './user-keys.ts';
import { findDivergenceIn } from '../../repository/planning/diverged-deltas.ts';

export interface ChangesOfDeltasOptions extends DeltaSpan {
  range?: KeyRange | undefined;
  /** Filters the keys in the range. It receives each key's bytes as latin1 text. */
  isSelected?: KeySelection['isSelected'];
}

/** The key table is first sized as if each revision changed a different key, up to this limit. It grows later if needed. */
const KEYS_EXPECTED_MAX = 500_000;
/** Whether a key existed at the revision `from`. That is derived from the key's first change after that revision. */
const ABSENT = 1;
const PRESENT = 2;
/** The protobuf tag of `create_revision` in a KeyValue (field 2, a varint). */
const CREATE_REVISION_TAG = 0x10;

/**
 * Lists the keys that changed between two revisions of one timeline, in key order. Only the deltas between the two revisions are read, and
 * no full snapshot is needed. A key's first change in those deltas shows whether the key existed at the earlier revision. It existed if
 * that change is a deletion, or a put with an earlier create revision.
 *
 * Returns undefined if the deltas do not connect the two revisions, or belong to diverged histories. The result can be iterated only once.
 * @throws EtcdOpsError DamagedObjectError, IDENTITY_MISSING, STORE_FAILED, CANCELLED.
 */
export async function changesOfDeltas(options: ChangesOfDeltasOptions): Promise<Iterable<KeyChange> | undefined> {
  const deltas = chooseDeltas(options.deltas, options.from, options.to);
  if (deltas === undefined) return undefined;
  if (await findDivergenceIn(options.store, options.deltas, options, options)) return undefined;
  const expectedKeys = Math.min(options.to - options.from, KEYS_EXPECTED_MAX);
  const changes = new ChangedKeys(keyMatcher(options.range ?? {}, options.isSelected), expectedKeys);
  await readDeltaRows(
    { ...options, deltas },
    {
      rows: (block, first, end) => {
        changes.add(block, first, end);
        // True asks for more rows.
        return true;
      },
    },
  );
  return changes.list();
}

/**
 * Tracks the net change of each key. It reuses the hash table of the key index, with a different meaning for three fields of a record.
 * KEY_ROWS is ABSENT or PRESENT (0 for a key that was not seen), KEY_MAIN is the revision of the last change, and KEY_SIZE is the stored
 * size (0 if deleted). An address counts the 4-byte `words`, so it is halved for the 8-byte `doubles`.
 */
class ChangedKeys {
  readonly #keys: UserKeys;
  readonly #userKey = new UserKey();
  readonly #matches: ReturnType<typeof keyMatcher>;

  constructor(matches: ReturnType<typeof keyMatcher>, expected: number) {
    this.#matches = matches;
    this.#keys = new UserKeys(expected);
  }

  add(block: RowBlock, first: number, end: number): void {
    const { data, offsets } = block;
    const userKey = this.#userKey;
    for (let row = first; row < end; row++) {
      const tombstone = block.isTombstone(row);
      const start = offsets[row]! + (tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES);
      userKey.find(data, start, offsets[row + 1]!);
      if (!this.#matches(data, userKey.start, userKey.end)) continue;
      const address = this.#keys.findBytes(data, userKey.start, userKey.end);
      const { doubles, words } = this.#keys;
      const main = block.main(row);
      if (words[address + KEY_ROWS] === 0) {
        const isCreation =
          !tombstone && readCreateRevision(data, { start, keyEnd: userKey.end, end: offsets[row + 1]! }) === main;
        words[address + KEY_ROWS] = isCreation ? ABSENT : PRESENT;
      }
      doubles[address / 2 + KEY_MAIN] = main;
      words[address + KEY_SIZE] = tombstone ? 0 : offsets[row + 1]! - start;
    }
  }

  /** Yields the changes one at a time, because a list would take several times the memory of the keys. */
  *list(): Generator<KeyChange, void, undefined> {
    // No more lookups follow, so the hash table's slots can be freed before sorting.
    this.#keys.forgetSlots();
    const { doubles, words } = this.#keys;
    for (const keyNumber of sortKeys(this.#keys)) {
      const address = this.#keys.addressOf(keyNumber);
      const wasThere = words[address + KEY_ROWS] === PRESENT;
      const storedBytes = words[address + KEY_SIZE]!;
      // The key was created and deleted again, so there is no net change.
      if (!wasThere && storedBytes === 0) continue;
      const change = !wasThere ? 'created' : storedBytes === 0 ? 'deleted' : 'changed';
      const revision = doubles[address / 2 + KEY_MAIN]!;
      yield { key: this.#keys.key(keyNumber), change, revision, storedBytes };
    }
  }
}

/** Reads only the create revision of a stored KeyValue. etcd writes it directly after the key. */
function readCreateRevision(
  bytes: Buffer,
  { start, keyEnd, end }: { start: number; keyEnd: number; end: number },
): Revision {
  if (bytes[keyEnd] === CREATE_REVISION_TAG) {
    // Decode the varint. If the field is not in its usual place, the full decoder below is used.
    let revision = 0;
    for (let at = keyEnd + 1, scale = 1; at < end; at++, scale *= 128) {
      revision += (bytes[at]! & 0x7f) * scale;
      if (bytes[at]! < 0x80) return revision;
    }
  }
  return scanKeyValue(bytes.subarray(start, end)).createRevision;
}
