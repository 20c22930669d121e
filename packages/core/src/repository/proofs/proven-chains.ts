import { fetchAll } from '../../base/prefetch.ts';
import type { ProofEntry } from '../keys/evidence-key.ts';
import type { ProofRecord, StoredProof } from './proof-record.ts';

/** A chain whose test restore had the same HashKV as a later snapshot of the cluster, a running member, or a witness. */
export interface ProvenChain extends StoredProof {
  /** The highest revision that a hash from the cluster confirmed. The backups may continue after it. */
  provenTo: number;
}

/** Returns whether a full snapshot exists, and its manifest shows that it came from a member of the cluster. */
type IsClusterFull = (fullKey: string) => Promise<boolean>;

/** The maximum number of test restore records to read for each full snapshot, newest first. */
const PROOFS_READ_MAX = 5;

/**
 * Finds the chains that passed a test restore. For each full snapshot, the newest conclusive test decides. An open proof does not cancel an
 * earlier result, because it found the backups intact and only had no hash to compare with.
 * @param entries All verification results, newest first.
 * @param fulls One entry for each full snapshot to examine.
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
    const conclusive = entries.filter(
      (one) => one.proof === 'chain' && isSameFull(one, full) && one.verdict !== 'open',
    );
    for (const { key, verdict } of conclusive.slice(0, PROOFS_READ_MAX)) {
      // A failure hides all older results. A record that is unreadable or unconfirmed falls back to the next older one.
      if (verdict === 'failed') break;
      const record = await readOne(key);
      const provenTo = record === undefined ? undefined : await findProvenEnd(record, isOfClusterFull);
      if (provenTo !== undefined) return [{ key, record: record!, provenTo }];
    }
    return [];
  });
  return found.flat().toSorted((left, right) => Date.parse(right.record.provedAt) - Date.parse(left.record.provedAt));
}

/** Changes the verdict of a test restore from `ok` to `open`, unless the restored data was compared with data from the cluster. */
export async function downgradeIfUnconfirmed(
  record: ProofRecord,
  isOfClusterFull: IsClusterFull,
): Promise<ProofRecord> {
  if (record.verdict !== 'ok' || (await findProvenEnd(record, isOfClusterFull)) !== undefined) return record;
  const problem = 'The restored data was compared only with a snapshot derived from the backups, not with etcd';
  return { ...record, verdict: 'open', problem };
}

/**
 * Returns the highest revision of a test restore that a hash from the cluster confirmed, or undefined. Older versions of etcd-ops did not
 * record this revision, so it is derived from their comparisons. Those comparisons are checked again, because older versions could mistake
 * a snapshot built from other backups for one taken from etcd.
 */
async function findProvenEnd(
  { verdict, provenTo, comparisons = [] }: ProofRecord,
  isOfClusterFull: IsClusterFull,
): Promise<number | undefined> {
  if (verdict !== 'ok') return undefined;
  if (provenTo !== undefined) return provenTo;
  let highest: number | undefined;
  for (const { with: hashSource, key, revision, outcome } of comparisons) {
    if (outcome !== 'equal' || revision <= (highest ?? 0)) continue;
    if (hashSource !== 'full' || (key !== undefined && (await isOfClusterFull(key)))) highest = revision;
  }
  return highest;
}

function isSameFull(left: ProofEntry, right: ProofEntry): boolean {
  return left.timeline === right.timeline && left.revision === right.revision && left.createdAtMs === right.createdAtMs;
}
