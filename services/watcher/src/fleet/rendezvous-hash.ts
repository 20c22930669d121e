const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/**
 * Ranks watcher names for a key by rendezvous hashing, and returns how many of the `others` rank before `own`. All watchers that know the
 * same names compute the same ranking. Each watcher ranks first for an equal share of the keys. When a watcher leaves, only the keys for
 * which it ranked first move to other watchers.
 */
export function rankOf(key: string, own: string, others: Iterable<string>): number {
  const score = scoreOf(key, own);
  let rank = 0;
  for (const other of others) {
    const otherScore = scoreOf(key, other);
    if (otherScore > score || (otherScore === score && other > own)) rank++;
  }
  return rank;
}

/** Computes an FNV-1a hash with a final mixing step, so that names that differ only in their last letters get unrelated scores. */
function scoreOf(key: string, name: string): number {
  let hash = fnv1a(fnv1a(FNV_OFFSET, name), key);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

function fnv1a(start: number, text: string): number {
  let hash = start;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return hash;
}
