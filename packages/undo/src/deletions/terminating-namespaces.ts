import {
  BoltFile,
  compareBytes,
  fetchDeltas,
  fileOfFull,
  isStoredPlain,
  REVISION_KEY_BYTES,
  rowsAbove,
  scanKeyValue,
  UserKey,
  type Identities,
  type ObjectStore,
  type RestorePlan,
  type RowBlock,
} from '@etcd-ops/core';
import { isStoredNamespace } from '@etcd-ops/kubernetes/objects';

/** Kubernetes creates its namespaces and roles first and seldom changes them, so they are among the oldest rows. */
const PROBED_BYTES = 2 * 1024 ** 2;
/** The most that a plan fetches of a full, and of deltas. */
const PLAN_BYTES_MAX = 64 * 1024 ** 2;
const NAMESPACES = Buffer.from('/namespaces/');

/** Returns the Kubernetes namespaces that are being deleted in a database. Reads only the first rows of one that is not of Kubernetes. */
export async function terminatingNamespaces(path: string, signal?: AbortSignal): Promise<string[]> {
  using file = BoltFile.open(path);
  return beginsWithObjects(file) ? await terminatingIn(namespaceRows(file), Infinity, signal) : [];
}

/**
 * Finds terminating namespaces for a restore that is only planned. For large backups it reads only the newest deltas. Kubernetes updates a
 * namespace while it empties it, so only one that has been stuck for long is missed.
 * @throws EtcdOpsError IDENTITY_MISSING, DamagedObjectError, STORE_FAILED, CANCELLED.
 */
export async function terminatingInPlan(
  store: ObjectStore,
  { full, deltas, revision }: RestorePlan,
  options: { identities?: Identities | undefined; signal?: AbortSignal | undefined },
): Promise<string[]> {
  const { signal } = options;
  let bytes = 0;
  const newest = deltas.toReversed().filter((delta, index) => (bytes += delta.bytes) <= PLAN_BYTES_MAX || index === 0);
  const isLocalFile = isStoredPlain(full) && store.localPath?.(full.key) !== undefined;
  const readsFull = isLocalFile || full.manifest.plainBytes <= PLAN_BYTES_MAX;
  await using fetched = readsFull ? await fileOfFull(store, full, options) : undefined;
  using file = fetched && BoltFile.open(fetched.path);
  const hasAllRows = file !== undefined && newest.length === deltas.length;
  // The first full of a new cluster may be older than its first object.
  if (file !== undefined && full.revision > 1 && !beginsWithObjects(file)) return [];
  async function* rows(): AsyncGenerator<RowBlock> {
    if (hasAllRows) yield* namespaceRows(file);
    for await (const { reader } of fetchDeltas({ ...options, store, deltas: newest.toReversed() })) {
      yield* reader.rowBlocks({ fromRevision: full.revision + 1, toRevision: revision, signal });
    }
  }
  return await terminatingIn(rows(), revision, signal);
}

async function terminatingIn(
  rows: AsyncIterable<RowBlock> | Iterable<RowBlock>,
  to: number,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  // Loaded only now: the table of all kinds would slow down every other restore.
  const { markedNamespaces } = await import('./marked-namespaces.ts');
  return markedNamespaces(rows, to, signal);
}

/** The rows that may be of namespaces. The others are not copied, because the restore of a Kubernetes cluster waits for this. */
function namespaceRows(file: BoltFile): Iterable<RowBlock> {
  const key = new UserKey();
  const isWanted = (bytes: Buffer, start: number, end: number): boolean => {
    key.find(bytes, start, end);
    let nameStart = key.end;
    while (nameStart > key.start && bytes[nameStart - 1] !== NAMESPACES[0]) nameStart--;
    const from = nameStart - NAMESPACES.length;
    return from >= key.start && compareBytes(bytes, from, nameStart, NAMESPACES, 0, NAMESPACES.length) === 0;
  };
  return rowsAbove(file, 0, { isWanted });
}

function beginsWithObjects(file: BoltFile): boolean {
  const [block] = rowsAbove(file, 0, { blockBytes: PROBED_BYTES });
  if (block === undefined) return false;
  for (let row = 0; row < block.rowCount; row++) {
    if (block.isTombstone(row)) continue;
    const { value } = scanKeyValue(
      block.data.subarray(block.offsets[row]! + REVISION_KEY_BYTES, block.offsets[row + 1]),
    );
    if (isStoredNamespace(value.subarray(0, 256))) return true;
  }
  return false;
}
