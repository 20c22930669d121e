/**
 * Compares a backlog with the digests that deltas and full snapshots record of their last revision. This needs no decryption key. A `Run`
 * is a range of consecutive revisions in the backlog.
 */
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  digestFits,
  isEtcdOpsError,
  rangesOf,
  readDeltaEnd,
  responseTimeout,
  type ObjectStore,
  type TimelineInventory,
} from '@etcd-ops/core';
import { compareHistory, EtcdCluster } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { compareStoredEnd } from '@etcd-ops/writer';
import { digestOfRows, type Run, type Stream } from './read-backlog.ts';

interface Backups {
  store: ObjectStore;
  timeline: TimelineInventory;
}

/** The total timeout for the requests to etcd. It is short, because a daemon that is about to become active waits for the result. */
const ETCD_TIMEOUT_MS = 10_000;

/**
 * Compares a run with the last delta and the last full snapshot that end within it. Returns the revisions whose digests match, unless one
 * differs.
 * @throws EtcdOpsError BUS_..., STORE_..., DELTA_DAMAGED, OBJECT_DAMAGED, CANCELLED.
 */
export async function checkRecordedDigests(
  stream: Stream,
  run: Run,
  { store, timeline }: Backups,
): Promise<number[] | 'differs'> {
  const isInRun = (revision: number): boolean => run.first <= revision && revision <= run.last;
  const delta = timeline.deltas.findLast(({ last }) => isInRun(last));
  const full = timeline.fulls.findLast(
    ({ revision, manifest }) => isInRun(revision) && manifest.lastRevisionDigest !== null,
  );
  const recorded: [revision: number, digest: string][] = [];
  if (delta) recorded.push([delta.last, (await readDeltaEnd(store, delta, stream.signal)).lastRevisionDigest]);
  if (full) recorded.push([full.revision, full.manifest.lastRevisionDigest!]);
  const matching: number[] = [];
  for (const [revision, digest] of recorded) {
    const backlogDigest = await digestOfRows(stream, { ...run, first: revision, last: revision });
    if (backlogDigest === undefined) continue;
    if (!digestFits(digest, backlogDigest)) return 'differs';
    matching.push(revision);
  }
  return matching;
}

/** Returns what digests show about a run whose changes cannot be read from the backups. */
export async function compareDigests(
  stream: Stream,
  run: Run,
  backups: Backups & { spec: ClusterSpec },
): Promise<'same-rows' | 'same-digest' | 'differs' | 'unknown'> {
  const matching = await checkRecordedDigests(stream, run, backups);
  if (matching === 'differs') return 'differs';
  const ranges = rangesOf(backups.timeline);
  // The backups must have all revisions of the run.
  const range = ranges.find(({ from, to }) => from <= run.first && run.last <= to);
  if (range === undefined) return 'unknown';
  const byRecords = matching.includes(run.last) ? 'same-digest' : 'unknown';
  if (byRecords === 'same-digest' && run.first === run.last) return 'same-rows';
  // etcd can stand in only for the newest range of the backups.
  if (range !== ranges.at(-1)) return byRecords;
  const byEtcd = await askEtcd(stream, run, backups).catch((error: unknown) => {
    if (stream.signal?.aborted === true || !isEtcdOpsError(error)) throw error;
    return 'unknown' as const;
  });
  return byEtcd === 'unknown' ? byRecords : byEtcd;
}

/**
 * Compares a run with etcd, because the backups record digests of only a few revisions. etcd stands for the backups only if its history has
 * the digest with which the backups end.
 */
async function askEtcd(
  stream: Stream,
  run: Run,
  { store, spec }: { store: ObjectStore; spec: ClusterSpec },
): Promise<'same-rows' | 'same-digest' | 'differs' | 'unknown'> {
  const digests = new Map<number, string>();
  for (const first of new Set([run.first, run.last])) {
    digests.set(first, (await digestOfRows(stream, { ...run, first }))!);
  }
  const signal = AbortSignal.any([responseTimeout(ETCD_TIMEOUT_MS), ...(stream.signal ? [stream.signal] : [])]);
  await using etcd = await EtcdCluster.connect(etcdAccess(spec), { signal });
  const { member } = await etcd.chooseForWatch({ signal });
  const end = await compareStoredEnd(store, spec, { member, signal });
  if (end?.rows !== 'same' || end.timeline !== run.timeline) return 'unknown';
  // The whole run is compared first. If etcd has compacted its beginning, the last revision may still be there.
  for (const [first, digest] of digests) {
    const outcome = await compareHistory(
      member,
      { first, revision: run.last, digest },
      { signal, timeoutMs: ETCD_TIMEOUT_MS },
    );
    if (outcome === 'same') return first === run.first ? 'same-rows' : 'same-digest';
    // A compaction at exactly this revision may have removed the revision's tombstones, so the difference may not be a real one.
    if (outcome === 'other' && (await member.readAt(first - 1)) === 'ok') return 'differs';
  }
  return 'unknown';
}
