import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { isUnavailable } from '../../base/unavailable-object.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { comparePositions } from '../history-position/history-position.ts';
import { inPresentFolder } from '../renamed-folder.ts';
import {
  proofKey,
  proofPrefix,
  witnessKey,
  witnessPrefix,
  type ProofEntry,
  type WitnessEntry,
} from '../keys/evidence-key.ts';
import { decodeManifest, type FullManifest } from '../full-manifest.ts';
import { isOfCluster } from '../full-of-cluster.ts';
import type { DeltaEntry, Doubt } from '../inventory.ts';
import { manifestKey, parseObjectKey } from '../keys/object-key.ts';
import { damageOf, doubtsOf } from './proof-doubts.ts';
import { decodeProofRecord, encodeProofRecord, type ProofRecord, type StoredProof } from './proof-record.ts';
import { findProvenChains, downgradeIfUnconfirmed, type ProvenChain } from './proven-chains.ts';
import { unusableRecord } from '../unusable-record.ts';
import { decodeWitness, encodeWitness, type WitnessRecord } from './witness-record.ts';
import type { ListedProof } from './proofs-of-fulls.ts';

/** A record that exists but cannot be read. */
export interface DamagedRecord {
  key: string;
  reason: string;
}

/** The stored verification results of a repository. */
export interface Proofs {
  /**
   * The newest test restore of each full snapshot, newest first, up to `CHAINS_READ_MAX`. Older versions recorded `ok` even if they had
   * compared the restore only with snapshots derived from the same backups. Such a result is changed to `open` here.
   */
  chains: StoredProof[];
  /** The failed edge proofs, and the other edge proofs in the same timelines, newest first. */
  edges: StoredProof[];
  /** The chains that passed a test restore, most recently tested first. Retention keeps the first whose full snapshot still exists. */
  provenChains: ProvenChain[];
  /** The first of `provenChains`. */
  proven?: ProvenChain;
  /** The duration of the newest test restore, whatever its verdict. */
  restoreMs?: number;
  /**
   * The time from the start of a restore until etcd accepted a write, as measured by the newest test restore that started etcd. It is
   * absent if a later test failed.
   */
  recovery?: { recoveryMs: number; measuredAt: string };
  /** All stored verification results, newest first, if there are any. */
  listed?: ListedProof[];
  damaged: DamagedRecord[];
}

type Cancellable = { signal?: AbortSignal | undefined };

/** The maximum number of test restore records to read. The records are small, but a remote store may be slow. */
const CHAINS_READ_MAX = 16;
const EDGES_READ_MAX = 200;
/**
 * The maximum number of open edge proofs to read. Without a decryption key, every full snapshot has an open one. Reading the newest checks
 * is enough to reveal a damaged delta, because each check tries to read that delta again.
 */
const OPEN_EDGES_READ_MAX = 5;

/** Lists all verification results without reading them, sorted by the timeline and revision of their snapshot, oldest first. */
export async function listProofs(
  store: ObjectStore,
  cluster: string,
  options: Cancellable = {},
): Promise<ProofEntry[]> {
  const entries: ProofEntry[] = [];
  for await (const { key } of store.list(proofPrefix(cluster), withSignal(options))) {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'proof') entries.push({ ...parsed, key });
  }
  return entries;
}

/**
 * Reads the verification results of a cluster's repository, and how long a restore takes. It needs one listing and a few small objects.
 * @throws EtcdOpsError STORE_FAILED, CANCELLED. A damaged record is reported in the result.
 */
export async function readProofs(
  store: ObjectStore,
  cluster: string,
  options: Cancellable & { readsAll?: boolean; readsOpenEdges?: boolean } = {},
): Promise<Proofs> {
  const entries = (await listProofs(store, cluster, options)).toSorted(byTimeOfProof);
  const damaged: DamagedRecord[] = [];
  // `readOne` reads each record at most once. `read` reads several, skips the unreadable ones, and lets `adjust` change a verdict.
  const requested = new Map<string, Promise<ProofRecord | undefined>>();
  const readOne = async (key: string): Promise<ProofRecord | undefined> => {
    const found = requested.get(key) ?? readProof(store, key, damaged, options);
    requested.set(key, found);
    return await found;
  };
  const read = async (wanted: readonly ProofEntry[], adjust = (one: ProofRecord) => Promise.resolve(one)) => {
    const found = await fetchAll(wanted, async ({ key }): Promise<StoredProof[]> => {
      const record = await readOne(key);
      return record === undefined ? [] : [{ key, record: await adjust(record) }];
    });
    return found.flat();
  };
  // The newest test restore of each full snapshot.
  const isOfClusterFull = clusterFullTest(store, options);
  const newestTests = newestOfEachFull(entries, 'chain').slice(0, CHAINS_READ_MAX);
  const tests = await read(newestTests, async (record) => await downgradeIfUnconfirmed(record, isOfClusterFull));
  const outcomes = tests.filter(({ record }) => record.outcome !== undefined);
  // An `outcome` describes whether the whole cluster can be recovered, not one backup. A failed outcome is therefore ignored once a newer
  // outcome exists.
  const chains = tests.filter((proof) => proof.record.outcome?.failure === undefined || proof === outcomes[0]);
  const recovery = newestRecovery(outcomes);
  const edges = await read(edgesRelevantToDoubts(entries).toSorted(byTimeOfProof));
  const provenChains = await findProvenChains(entries, newestTests, { readOne, isOfClusterFull });
  const restoreMs = chains.find(({ record }) => record.restoreMs !== undefined)?.record.restoreMs;
  // The list of all results. Its verdicts come from the records that were read above or that the options ask for, or else from the names.
  const openEdges = entries
    .filter(({ proof, verdict }) => options.readsOpenEdges === true && proof === 'edge' && verdict === 'open')
    .slice(0, OPEN_EDGES_READ_MAX);
  const loaded = await read(
    entries.filter((entry) => options.readsAll === true || requested.has(entry.key) || openEdges.includes(entry)),
    async (record) => (record.proof === 'chain' ? await downgradeIfUnconfirmed(record, isOfClusterFull) : record),
  );
  const records = new Map(loaded.map(({ key, record }) => [key, record]));
  const listed = entries.map((entry): ListedProof => {
    const record = records.get(entry.key);
    return { ...entry, record, verdict: record?.verdict ?? (requested.has(entry.key) ? 'unreadable' : entry.verdict) };
  });
  return {
    ...(listed.length > 0 && { listed }),
    chains,
    edges,
    provenChains,
    ...(provenChains[0] === undefined ? {} : { proven: provenChains[0] }),
    ...(restoreMs === undefined ? {} : { restoreMs }),
    ...(recovery === undefined ? {} : { recovery }),
    damaged: damaged.toSorted((left, right) => (left.key < right.key ? 1 : -1)),
  };
}

/** Returns the newest measured recovery time, unless a newer test has failed. */
function newestRecovery(outcomes: readonly StoredProof[]): Proofs['recovery'] {
  for (const { record } of outcomes) {
    const { recovery, failure } = record.outcome ?? {};
    if (recovery !== undefined) return { recoveryMs: recovery.recoveryMs, measuredAt: record.provedAt };
    if (failure !== undefined) break;
  }
  return undefined;
}

/**
 * Returns a function that checks whether a snapshot was taken directly from the cluster. That function reads each manifest at most once,
 * and returns false for a missing or damaged snapshot.
 */
function clusterFullTest(store: ObjectStore, options: Cancellable): (key: string) => Promise<boolean> {
  const known = new Map<string, Promise<boolean>>();
  return async (key) => {
    const found =
      known.get(key) ?? readManifest(store, key, options).then((full) => full !== undefined && isOfCluster(full));
    known.set(key, found);
    return await found;
  };
}

/** Reads the manifest of a full snapshot, given the snapshot's key. Returns undefined if the manifest is missing or damaged. */
export async function readManifest(
  store: ObjectStore,
  key: string,
  options: Cancellable = {},
): Promise<{ manifest: FullManifest } | undefined> {
  try {
    const bytes = await store.get(manifestKey(key), { bytesMax: DOCUMENT_BYTES_MAX, ...withSignal(options) });
    return { manifest: decodeManifest(bytes) };
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND') || isEtcdOpsError(error, 'MANIFEST_DAMAGED')) return undefined;
    if (isUnavailable(error) || isEtcdOpsError(error, 'LIMIT_EXCEEDED')) return undefined;
    throw error;
  }
}

/**
 * Finds the objects that are suspect because a verification failed. `keys`, `fulls` and `deltas` must hold all listed objects. Nothing is
 * read unless a verification has failed.
 */
export async function readDoubts(
  store: ObjectStore,
  keys: readonly string[],
  options: Cancellable & { damaged: DamagedRecord[]; deltas: readonly DeltaEntry[]; fulls?: readonly ObjectInfo[] },
): Promise<Doubt[]> {
  const entries = keys.flatMap((key): ProofEntry[] => {
    const parsed = parseObjectKey(key);
    return parsed?.kind === 'proof' ? [{ ...parsed, key }] : [];
  });
  const chains = newestOfEachFull(entries.toSorted(byTimeOfProof), 'chain').filter(
    ({ verdict }) => verdict === 'failed',
  );
  const records = await fetchAll(
    [...edgesRelevantToDoubts(entries), ...chains.slice(0, CHAINS_READ_MAX)],
    ({ key }, signal) => readProof(store, key, options.damaged, { signal }),
    options,
  );
  const { edge = [], chain = [] } = Object.groupBy(
    records.filter((record) => record !== undefined),
    ({ proof }) => proof,
  );
  const { deltas, fulls = [] } = options;
  return [...doubtsOf(edge, deltas), ...damageOf(chain, [...fulls, ...deltas])];
}

/**
 * Selects the edge proofs that determine which objects are suspect. It selects all failed checks, however old, because a later successful
 * check of other revisions does not clear a failure. It also selects the checks of the snapshots nearest to each failed one, because those
 * snapshots may have been compared with the same deltas.
 */
function edgesRelevantToDoubts(entries: readonly ProofEntry[]): ProofEntry[] {
  const edges = entries.filter(({ proof }) => proof === 'edge');
  const failed = edges.filter(isFailedEdge).toSorted(byTimeOfProof).slice(0, EDGES_READ_MAX);
  // The number of revisions to the nearest failed proof in the same timeline, or Infinity if there is none.
  const distance = ({ timeline, revision }: ProofEntry): number =>
    Math.min(
      ...failed.map((one) =>
        one.timeline === timeline ? Math.abs(one.revision - revision) : Number.POSITIVE_INFINITY,
      ),
    );
  const others = edges
    .filter((edge) => !isFailedEdge(edge))
    .map((edge) => ({ edge, away: distance(edge) }))
    .filter(({ away: revisionsAway }) => revisionsAway < Number.POSITIVE_INFINITY)
    .toSorted((left, right) => left.away - right.away || byTimeOfProof(left.edge, right.edge))
    .slice(0, EDGES_READ_MAX);
  return [...failed, ...others.map(({ edge }) => edge)];
}

/** Writes a verification result under a name that contains its verdict. `createdAtMs` and `revision` are those of its full snapshot. */
export async function writeProof(
  store: ObjectStore,
  record: ProofRecord,
  full: { revision: number; createdAtMs: number },
  options: Cancellable = {},
): Promise<string> {
  const { cluster, timeline, proof, verdict } = record;
  const provedAtMs = Date.parse(record.provedAt);
  const key = proofKey({ cluster, timeline, proof, verdict, provedAtMs, ...full });
  await store.put(key, encodeProofRecord(record), { ifAbsent: true, ...withSignal(options) });
  return key;
}

/** Reads the record of one entry. If the record cannot be read, it is added to `damaged` and the result is undefined. */
export async function readProof(
  store: ObjectStore,
  key: string,
  damaged: DamagedRecord[],
  options: Cancellable = {},
): Promise<ProofRecord | undefined> {
  return await readRecord(store, key, { decode: decodeProofRecord, damaged, ...options });
}

/** Lists the witnesses, sorted by timeline and then by revision. The list can start at a given revision. The records are not read. */
export async function listWitnesses(
  store: ObjectStore,
  cluster: string,
  { from, ...options }: Cancellable & { from?: { timeline: number; revision: number } } = {},
): Promise<WitnessEntry[]> {
  // The lowest possible key for that revision.
  const start = from && { after: witnessKey({ cluster, ...from, askedAtMs: 0, memberId: '0' }) };
  const entries: WitnessEntry[] = [];
  for await (const { key } of store.list(witnessPrefix(cluster), { ...start, ...withSignal(options) })) {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'witness') entries.push({ ...parsed, key });
  }
  return entries;
}

export async function readWitness(
  store: ObjectStore,
  key: string,
  damaged: DamagedRecord[],
  options: Cancellable = {},
): Promise<WitnessRecord | undefined> {
  return await readRecord(store, key, { decode: decodeWitness, damaged, ...options });
}

export async function writeWitness(
  store: ObjectStore,
  record: WitnessRecord,
  options: Cancellable = {},
): Promise<string> {
  const { cluster, timeline, revision, memberId } = record;
  const key = witnessKey({ cluster, timeline, revision, memberId, askedAtMs: Date.parse(record.askedAt) });
  await store.put(key, encodeWitness(record), { ifAbsent: true, ...withSignal(options) });
  return key;
}

async function readRecord<T extends { cluster: string; timeline: number }>(
  store: ObjectStore,
  key: string,
  options: Cancellable & { decode: (bytes: Buffer) => T; damaged: DamagedRecord[] },
): Promise<T | undefined> {
  const { decode, damaged } = options;
  try {
    const record = decode(await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...withSignal(options) }));
    const parsedKey = parseObjectKey(key);
    if (parsedKey !== undefined && 'timeline' in parsedKey && parsedKey.timeline === record.timeline) {
      // If the repository's folder was renamed, this puts the current cluster name into the record.
      return inPresentFolder(key, record);
    }
    damaged.push({ key, reason: 'its content does not match its name' });
  } catch (error) {
    // The record was deleted between the listing and this read.
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return undefined;
    damaged.push(unusableRecord(key, error));
  }
  return undefined;
}

/** Returns the newest verification of this kind for each full snapshot. `entries` must be sorted newest first. */
function newestOfEachFull(entries: readonly ProofEntry[], proof: ProofEntry['proof']): ProofEntry[] {
  const newest = new Map<string, ProofEntry>();
  for (const entry of entries) {
    if (entry.proof !== proof) continue;
    const full = `${entry.timeline}/${entry.revision}/${entry.createdAtMs}`;
    if (!newest.has(full)) newest.set(full, entry);
  }
  return [...newest.values()];
}

function isFailedEdge({ proof, verdict }: ProofEntry): boolean {
  return proof === 'edge' && verdict === 'failed';
}

/** Orders verification results newest first. If the times are equal, the snapshot with the higher revision comes first. */
function byTimeOfProof(left: ProofEntry, right: ProofEntry): number {
  return right.provedAtMs - left.provedAtMs || comparePositions(right, left);
}

function withSignal({ signal }: Cancellable): { signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}
