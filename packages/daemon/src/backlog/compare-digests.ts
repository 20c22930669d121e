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
import { compareHistory, EtcdCluster, type HistoryOutcome } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { compareStoredEnd } from '@etcd-ops/writer';
import { digestInRun, type Run, type Stream } from './read-backlog.ts';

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
    const backlogDigest = await digestInRun(stream, run, revision);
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
): Promise<'same-digest' | 'differs' | 'unknown'> {
  const matching = await checkRecordedDigests(stream, run, backups);
  if (matching === 'differs') return 'differs';
  const ranges = rangesOf(backups.timeline);
  // The backups must have all revisions of the run.
  const range = ranges.find(({ from, to }) => from <= run.first && run.last <= to);
  if (range === undefined) return 'unknown';
  if (matching.includes(run.last)) return 'same-digest';
  // etcd can stand in only for the newest range of the backups.
  if (range !== ranges.at(-1)) return 'unknown';
  const digest = (await digestInRun(stream, run, run.last))!;
  const outcome = await askEtcd({ ...run, digest }, backups, stream.signal).catch((error: unknown) => {
    if (stream.signal?.aborted === true || !isEtcdOpsError(error)) throw error;
    return 'unknown' as const;
  });
  return ({ same: 'same-digest', other: 'differs', unknown: 'unknown' } as const)[outcome];
}

/**
 * Compares the last revision of a run with etcd, if the backups record no digest of that revision. etcd stands for the backups only if its
 * history has the digest with which the backups end.
 */
async function askEtcd(
  { timeline, last, digest }: Run & { digest: string },
  { store, spec }: { store: ObjectStore; spec: ClusterSpec },
  callerSignal: AbortSignal | undefined,
): Promise<HistoryOutcome> {
  const signal = AbortSignal.any([responseTimeout(ETCD_TIMEOUT_MS), ...(callerSignal ? [callerSignal] : [])]);
  await using etcd = await EtcdCluster.connect(etcdAccess(spec), { signal });
  const { member } = await etcd.chooseForWatch({ signal });
  const end = await compareStoredEnd(store, spec, { member, signal });
  if (end?.rows !== 'same' || end.timeline !== timeline) return 'unknown';
  const outcome = await compareHistory(member, { revision: last, digest }, { signal, timeoutMs: ETCD_TIMEOUT_MS });
  // A compaction at exactly this revision may have removed the revision's tombstones, so the difference may not be a real one.
  return outcome === 'other' && (await member.readAt(last - 1)) !== 'ok' ? 'unknown' : outcome;
}
