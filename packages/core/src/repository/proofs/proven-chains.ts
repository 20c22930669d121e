import { fetchAll } from '../../base/prefetch.ts';
import type { ProofEntry } from '../keys/evidence-key.ts';
import type { ProofRecord, StoredProof } from './proof-record.ts';

/**
 * A chain (a full and its deltas) whose trial restore had the same HashKV as the cluster. The cluster's hash came from a later snapshot, a
 * running member, or a witness, which is a stored HashKV response. A proof is the stored result of such a check.
 */
export interface ProvenChain extends StoredProof {
  /** Last confirmed revision; the chain may continue after it. */
  provenTo: number;
}

/** Returns whether a full exists whose manifest shows that it came from a member of the cluster. */
type IsClusterFull = (fullKey: string) => Promise<boolean>;

/** Maximum number of proofs to read per full, newest first. */
const PROOFS_READ_MAX = 5;

/**
 * Finds what is proven about each full: the result of its newest chain proof that decided anything. An `open` proof revokes nothing,
 * because it found the chain intact and only had no hash to compare with.
 * @param entries all proofs, newest first.
 * @param fulls one entry of each full to look at.
 */
export async function findProvenChains(
  entries: readonly ProofEntry[],
  fulls: readonly ProofEntry[],
  {
    readOne,
    isOfClusterFull,
  }: { readOne: (key: string) => Promise<ProofRecord | undefined>; isOfClusterFull: IsClusterFull },
): Promise<ProvenChain[]> {
  const found = await fetchAll(fulls, async (full): Promise<ProvenChain[]> => {
    const decided = entries.filter((one) => one.proof === 'chain' && isSameFull(one, full) && one.verdict !== 'open');
    for (const { key, verdict } of decided.slice(0, PROOFS_READ_MAX)) {
      if (verdict === 'failed') break;
      const record = await readOne(key);
      const provenTo = record === undefined ? undefined : await findProvenEnd(record, isOfClusterFull);
      if (provenTo !== undefined) return [{ key, record: record!, provenTo }];
    }
    return [];
  });
  return found.flat().toSorted((left, right) => Date.parse(right.record.provedAt) - Date.parse(left.record.provedAt));
}

/** Returns the record; changes it to `open` if it says `ok` without a comparison with anything from the cluster. */
export async function downgradeIfUnconfirmed(
  record: ProofRecord,
  isOfClusterFull: IsClusterFull,
): Promise<ProofRecord> {
  if (record.verdict !== 'ok' || (await findProvenEnd(record, isOfClusterFull)) !== undefined) return record;
  const problem = 'It was compared only with a state computed from backups, which proves nothing about them';
  return { ...record, verdict: 'open', problem };
}

/**
 * The last revision of a chain that the cluster confirmed; undefined: none. Older records do not contain it, and may have mistaken derived
 * fulls for fulls from the cluster.
 */
async function findProvenEnd(
  { verdict, provenTo, comparisons = [] }: ProofRecord,
  isOfClusterFull: IsClusterFull,
): Promise<number | undefined> {
  if (verdict !== 'ok') return undefined;
  if (provenTo !== undefined) return provenTo;
  let highest: number | undefined;
  for (const { with: other, key, revision, outcome } of comparisons) {
    if (outcome !== 'equal' || revision <= (highest ?? 0)) continue;
    if (other !== 'full' || (key !== undefined && (await isOfClusterFull(key)))) highest = revision;
  }
  return highest;
}

function isSameFull(left: ProofEntry, right: ProofEntry): boolean {
  return left.timeline === right.timeline && left.revision === right.revision && left.createdAtMs === right.createdAtMs;
}
