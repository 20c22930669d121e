import type { ClusterSpec } from '@etcd-ops/bus';
import {
  isEtcdOpsError,
  lazily,
  openStore,
  openStoredDelta,
  readInventory,
  rowsOfFulls,
  type Identities,
  type ObjectStore,
  type OpenDeltaOptions,
  type RowBlock,
  type TimelineInventory,
} from '@etcd-ops/core';
import { compareDigests } from './compare-digests.ts';
import { readRuns, rowsFrom, rowsOfRun, type Row, type Run, type Stream } from './read-backlog.ts';

export interface BacklogComparison {
  /** The cluster whose captured changes are compared. Its store is opened only if some of them are not recorded as uploaded. */
  cluster: ClusterSpec;
  /** Loads the keys for encrypted backups. */
  identities?: (() => Promise<Identities | undefined>) | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * What a comparison can show, from the worst result to the best:
 * - `differs`: the backups have other changes at one of the backlog's revisions.
 * - `unknown`: nothing shows whether the backups contain the backlog.
 * - `same-digest`: the backups have the backlog's revisions, and a digest shows the same changes in the last of them.
 * - `same-rows`: the backups contain every change of the backlog, as their rows or a digest of all these changes show.
 */
const MATCHES_WORST_FIRST = ['differs', 'unknown', 'same-digest', 'same-rows'] as const;
export type BacklogMatch = (typeof MATCHES_WORST_FIRST)[number];

/** A larger full snapshot is not downloaded for a comparison, because a daemon that is about to become active waits for the result. */
const FULL_BYTES_MAX = 1024 ** 3;
/** The exit code of all errors that report damaged data. */
const EXIT_DAMAGED = 4;

/**
 * Compares the backlog with the backups. Comparing revision numbers is not enough, because a restored etcd reuses revision numbers for
 * different changes. `error` is the reason why the changes themselves could not be read from the backups.
 * @throws EtcdOpsError BUS_..., STORE_..., DELTA_DAMAGED, OBJECT_DAMAGED, CANCELLED.
 */
export async function compareBacklog(
  stream: Stream,
  options: BacklogComparison,
): Promise<{ match: BacklogMatch; error?: unknown }> {
  const { cluster, signal } = options;
  // A run is a range of consecutive revisions in the backlog that comes from one history of etcd.
  const { runs, hasUnreadMessages } = await readRuns(stream);
  await using closing = new AsyncDisposableStack();
  const readBackups = lazily(async () => {
    const store = closing.use(await openStore(cluster.store));
    return { store, inventory: await readInventory(store, cluster.name, { signal }) };
  });
  // The worst result of all runs counts. Unreadable messages rule out a certain match.
  const matches = new Set<BacklogMatch>([hasUnreadMessages ? 'unknown' : 'same-rows']);
  let failure: { error: unknown } | undefined;
  for (const run of runs) {
    const { store, inventory } = await readBackups();
    const timeline = inventory.timelines.find((one) => one.timeline === run.timeline);
    const compare = async (): Promise<BacklogMatch | undefined> => {
      if (timeline === undefined) return 'unknown';
      const stored = readStoredRows(store, timeline, run, { identities: await options.identities?.(), signal });
      return await compareRows(rowsOfRun(stream, run), stored);
    };
    // Undefined means that the rows gave no answer, so the digests are compared instead.
    const byRows = await compare().catch((error: unknown) => {
      if (signal?.aborted === true) throw error;
      failure = { error };
      // A digest says nothing about whether a damaged backup can still be restored.
      return isDamage(error) ? 'unknown' : undefined;
    });
    matches.add(byRows ?? (await compareDigests(stream, run, { store, timeline: timeline!, spec: cluster })));
  }
  return { match: MATCHES_WORST_FIRST.find((match) => matches.has(match))!, ...failure };
}

export function isDamage(error: unknown): boolean {
  return isEtcdOpsError(error) && error.exitCode === EXIT_DAMAGED;
}

/** Returns undefined if the stored rows end too early. */
async function compareRows(
  backlogRows: AsyncIterable<Row>,
  stored: AsyncGenerator<Row>,
): Promise<BacklogMatch | undefined> {
  await using _closing = stored;
  for await (const [key, value] of backlogRows) {
    const next = await stored.next();
    if (next.done === true) return undefined;
    // A row is a pair of key and value.
    if (!next.value[0].equals(key) || !next.value[1].equals(value)) return 'differs';
  }
  return 'same-rows';
}

/**
 * Yields the rows in the backups, from the first revision of the run up to the first missing revision. A full snapshot is read only for
 * revisions that no delta has, as after `recover quorum`.
 */
async function* readStoredRows(
  store: ObjectStore,
  { deltas, fulls }: TimelineInventory,
  run: Run,
  options: OpenDeltaOptions,
): AsyncGenerator<Row> {
  for (let next = run.first; ;) {
    const fromRevision = next;
    const delta = deltas.find(({ first, last }) => first <= fromRevision && fromRevision <= last);
    const full = fulls.find(
      ({ revision, manifest }) => manifest.compactRevision < fromRevision && fromRevision <= revision,
    );
    if (delta !== undefined) {
      const reader = await openStoredDelta(store, delta, options);
      yield* rowsSince(fromRevision, reader.rowBlocks({ fromRevision, signal: options.signal }));
      next = delta.last + 1;
    } else if (full !== undefined && full.manifest.plainBytes <= FULL_BYTES_MAX) {
      for await (const blocks of rowsOfFulls(store, [full], options)) yield* rowsSince(fromRevision, blocks);
      next = full.revision + 1;
    } else return;
  }
}

async function* rowsSince(revision: number, blocks: AsyncIterable<RowBlock> | Iterable<RowBlock>): AsyncGenerator<Row> {
  for await (const block of blocks) yield* rowsFrom(block, revision);
}
