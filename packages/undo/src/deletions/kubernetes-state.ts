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
import type { KubernetesState } from './replay-objects.ts';

/**
 * The number of bytes that are read from the start of a database to detect Kubernetes objects. That is enough, because the database is
 * sorted by revision. Kubernetes creates its namespaces and roles first and seldom changes them, so they are near the start.
 */
const PROBED_BYTES = 2 * 1024 ** 2;
/** The download limit for inspecting Kubernetes objects while a restore is planned. It applies to the full snapshot and to the deltas. */
const PLAN_BYTES_MAX = 64 * 1024 ** 2;
const NAMESPACES = Buffer.from('/namespaces/');
/** The maximum distance in bytes between the key and the value in a stored KeyValue. Only four numbers and their tags lie between them. */
const VALUE_HEAD_BYTES = 48;

interface StateOptions {
  /**
   * Whether to collect the encryption provider and key name of each object, which requires reading every stored value. If false, the
   * result's `forms` field is incomplete.
   */
  withForms: boolean;
  signal?: AbortSignal | undefined;
}

interface PlanOptions extends StateOptions {
  identities?: Identities | undefined;
  bytesMax?: number;
  scratchDir?: string | undefined;
  /**
   * A previously computed Kubernetes state, at a revision that the deltas of the planned restore cover. If it is given, only the changes
   * after that revision are read and applied to it.
   */
  earlier?: { state: KubernetesState; revision: number } | undefined;
}

/** Reads the Kubernetes state from a database. If the database has no Kubernetes objects, only its first rows are read. */
export async function stateInDatabase(path: string, { withForms, signal }: StateOptions): Promise<KubernetesState> {
  using file = BoltFile.open(path);
  if (!beginsWithObjects(file)) return emptyState();
  return await replay({ ...emptyState(), hasObjects: true }, wantedRows(file, withForms), Infinity, signal);
}

/**
 * Reads the Kubernetes state that a planned restore would produce, without running the restore. For large backups, it reads only the newest
 * deltas. That still finds a terminating namespace, because Kubernetes updates the namespace while emptying it. Only a namespace that has
 * been stuck for a long time is missed.
 * @throws EtcdOpsError IDENTITY_MISSING, DamagedObjectError, STORE_FAILED, CANCELLED.
 */
export async function stateInPlan(
  store: ObjectStore,
  { full, revision, ...plan }: Pick<RestorePlan, 'full' | 'deltas' | 'revision'>,
  { withForms, earlier, bytesMax = PLAN_BYTES_MAX, ...options }: PlanOptions,
): Promise<KubernetesState> {
  const { signal } = options;
  const fromRevision = (earlier ?? full).revision + 1;
  const deltas = plan.deltas.filter(({ last }) => last >= fromRevision);
  let bytes = 0;
  // Takes the newest deltas that fit into the limit, and always at least one.
  const newest = deltas.toReversed().filter((delta, index) => (bytes += delta.bytes) <= bytesMax || index === 0);
  const isLocalFile = isStoredPlain(full) && store.localPath?.(full.key) !== undefined;
  const readsFull = earlier === undefined && (isLocalFile || full.manifest.plainBytes <= bytesMax);
  await using fetched = readsFull ? await fileOfFull(store, full, options) : undefined;
  using file = fetched && BoltFile.open(fetched.path);
  // The state is complete only if it starts from a complete state or the full snapshot, and no delta was left out.
  const isWhole = (earlier?.state.isWhole ?? readsFull) && newest.length === deltas.length;
  // If the full snapshot has no Kubernetes objects, the cluster does not run Kubernetes. An empty snapshot is an exception, because it may
  // have been taken before Kubernetes wrote its first object.
  if (file !== undefined && full.revision > 1 && !beginsWithObjects(file)) return emptyState();
  async function* rows(): AsyncGenerator<RowBlock> {
    if (file !== undefined && isWhole) yield* wantedRows(file, withForms);
    for await (const { reader } of fetchDeltas({ ...options, store, deltas: newest.toReversed() })) {
      yield* reader.rowBlocks({ fromRevision, toRevision: revision, signal });
    }
  }
  return await replay({ ...emptyState(), ...(isWhole && earlier?.state), isWhole }, rows(), revision, signal);
}

function emptyState(): KubernetesState {
  return { terminating: new Map(), forms: new Map(), hasObjects: false, isWhole: true };
}

async function replay(
  state: KubernetesState,
  rows: AsyncIterable<RowBlock> | Iterable<RowBlock>,
  to: number,
  signal: AbortSignal | undefined,
): Promise<KubernetesState> {
  // The module is loaded on demand, because its table of all kinds would slow down every other restore.
  const { replayObjects } = await import('./replay-objects.ts');
  await replayObjects(state, rows, to, signal);
  return state;
}

/**
 * Yields only the database rows that may affect the `KubernetesState`. The restore of a Kubernetes cluster waits for this scan, so all
 * other rows are skipped without being copied.
 */
function wantedRows(file: BoltFile, withForms: boolean): Iterable<RowBlock> {
  const key = new UserKey();
  const encryptedKeys = new Set<string>();
  const isWanted = (bytes: Buffer, start: number, end: number): boolean => {
    key.find(bytes, start, end);
    // Wanted are Secrets, and every row of a key from its first encrypted value on. Such a value begins with `k8s:enc:`.
    if (withForms) {
      const head = bytes.toString('latin1', key.start, Math.min(end, key.end + VALUE_HEAD_BYTES));
      const name = head.slice(0, key.end - key.start);
      if (head.includes('k8s:enc:', name.length)) encryptedKeys.add(name);
      if (encryptedKeys.has(name) || name.includes('/secrets/')) return true;
    }
    // Namespaces are wanted too. Goes back to the key's last slash, and tests whether `/namespaces/` ends there.
    let nameStart = key.end;
    while (nameStart > key.start && bytes[nameStart - 1] !== NAMESPACES[0]) nameStart--;
    const from = nameStart - NAMESPACES.length;
    return from >= key.start && compareBytes(bytes, from, nameStart, NAMESPACES, 0, NAMESPACES.length) === 0;
  };
  return rowsAbove(file, 0, { isWanted });
}

/** Returns whether the first rows of a database contain a Namespace object. The start of a value is enough to recognise one. */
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
