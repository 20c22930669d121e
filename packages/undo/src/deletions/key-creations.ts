import { KeyHash, KeyTable, type Revision } from '@etcd-ops/core';
import { CREATION_BYTES, type ChangeSummary } from './change-summary.ts';

/** The keys created from revision `first` on. Each entry of `creations` is a 64-bit key hash and the low 32 bits of a revision. */
type Created = Pick<ChangeSummary, 'first' | 'creations'>;

/** Returns the hash under which `creations` lists a key, as 16 hex digits. */
export function hashOfKey(key: string): string {
  const hash = new KeyHash();
  hash.update(Buffer.from(key, 'latin1'), 0, key.length);
  return [hash.high, hash.low].map((half) => half.toString(16).padStart(8, '0')).join('');
}

/** Filters a list of key hashes (from `hashOfKey`), and returns those whose keys were created after the revision `after`. */
export function createdAmong(hashes: readonly string[], summary: Created, after: Revision): Set<string> {
  const found = revisionsOf(hashes, [summary], (text, hash) => {
    hash.high = Number.parseInt(text.slice(0, 8), 16);
    hash.low = Number.parseInt(text.slice(8), 16);
  });
  return new Set([...found].flatMap(([hash, revisions]) => (revisions.some((one) => one > after) ? [hash] : [])));
}

/**
 * Returns the revisions at which each key was created, according to the summaries. The result omits a key if the summaries record no
 * creation of it.
 */
export function creationsOf(keys: readonly string[], summaries: readonly Created[]): Map<string, Revision[]> {
  if (summaries.every(({ creations }) => creations.length === 0)) return new Map();
  // All keys are converted to bytes at once, and then hashed in order.
  const bytes = Buffer.from(keys.join(''), 'latin1');
  let start = 0;
  return revisionsOf(keys, summaries, (key, hash) => {
    hash.update(bytes, start, start + key.length);
    start += key.length;
  });
}

function revisionsOf(
  names: readonly string[],
  summaries: readonly Created[],
  setHash: (name: string, hash: KeyHash) => void,
): Map<string, Revision[]> {
  const found = new Map<string, Revision[]>();
  if (names.length === 0) return found;
  const [wanted, hash] = [new KeyTable(), new KeyHash()];
  for (const [index, name] of names.entries()) {
    setHash(name, hash);
    if (wanted.find(hash) === -1) wanted.insert(hash, index);
  }
  for (const { first, creations } of summaries) {
    const view = new DataView(creations.buffer, creations.byteOffset, creations.length);
    for (let at = 0; at < creations.length; at += CREATION_BYTES) {
      hash.high = view.getUint32(at, true);
      hash.low = view.getUint32(at + 4, true);
      const slot = wanted.find(hash);
      if (slot === -1) continue;
      const name = names[wanted.value(slot)]!;
      // Only the low 32 bits are stored, so the revision is rebuilt from its distance to `first`.
      const revision = first + ((view.getUint32(at + 8, true) - first) >>> 0);
      if (found.get(name)?.push(revision) === undefined) found.set(name, [revision]);
    }
  }
  return found;
}
