import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import type { LocalStore } from '@etcd-ops/core';
import {
  BoltFile,
  compressBlock,
  DeltaEncoder,
  deltaKey,
  encodeManifest,
  fullKey,
  manifestKey,
  PauseRecords,
  readLeases,
  readStoreInfo,
  rowsAbove,
  type Codec,
  type LeaseRecord,
} from '@etcd-ops/core';

export const CLUSTER = 'prod';
const TIMELINE = 1;
const CLUSTER_ID = 0xabcdef0123456789n;

/** Stores an etcd snapshot as a full snapshot with its manifest. Returns the snapshot's revision. */
export async function putFull(
  store: LocalStore,
  snapshot: string,
  options: { etcdVersion: string; codec?: Codec; clusterId?: bigint },
): Promise<number> {
  const { codec = 'none', etcdVersion, clusterId = CLUSTER_ID } = options;
  const plain = await readFile(snapshot);
  const stored = compressBlock(codec, plain);
  using file = BoltFile.open(snapshot);
  const info = readStoreInfo(file);
  const createdAtMs = Math.round((await stat(snapshot)).mtimeMs);
  const key = fullKey({ cluster: CLUSTER, timeline: TIMELINE, revision: info.revision, createdAtMs, codec });
  await store.put(key, stored);
  const at = new Date(createdAtMs).toISOString();
  const manifest = encodeManifest({
    version: 1,
    kind: 'full',
    cluster: CLUSTER,
    timeline: TIMELINE,
    revision: info.revision,
    compactRevision: info.compactRevision,
    lastRevisionDigest: info.lastRevisionDigest,
    lastRevisionRows: info.lastRevisionRows,
    clusterId: clusterId.toString(16),
    memberId: '1',
    etcdVersion,
    createdAt: at,
    finishedAt: at,
    codec,
    plainBytes: plain.length,
    plainSha256: sha256(plain),
    storedBytes: stored.length,
    storedSha256: sha256(stored),
    cause: 'schedule',
  });
  await store.put(manifestKey(key), manifest);
  return info.revision;
}

/**
 * Stores the rows of a snapshot above `after` as deltas of about `revisionsEach` revisions. Each begins `overlap` revisions before the end
 * of the previous one. The lease records are those in the snapshot, as queried at its end.
 */
export async function putDeltas(
  store: LocalStore,
  snapshot: string,
  options: {
    after: number;
    revisionsEach: number;
    overlap?: number;
    leaseRecords?: boolean | readonly LeaseRecord[];
    codec?: Codec;
    /** When a revision was seen. */
    timeOf?: (revision: number) => number;
    /** When the capture was last current before a revision. With this option, the deltas record pauses. */
    currentBefore?: (revision: number) => number;
  },
): Promise<string[]> {
  const { after, revisionsEach, overlap = 0, leaseRecords = true, codec = 'none' } = options;
  const { timeOf = (last: number) => 1_700_000_000_000 + last } = options;
  using file = BoltFile.open(snapshot);
  const { revision } = readStoreInfo(file);
  const leases: LeaseRecord[] = [...readLeases(file)].map(([id, { ttlSeconds }]) => ({
    id,
    grantedTtlSeconds: ttlSeconds,
    askedAtRevision: revision,
    source: 'file',
  }));
  const keys: string[] = [];
  for (let first = after + 1; first <= revision; first += revisionsEach) {
    const last = Math.min(revision, first + revisionsEach - 1);
    const from = Math.max(1, first - overlap);
    const encoder = new DeltaEncoder({ clusterId: CLUSTER_ID, timeline: TIMELINE, epoch: 'ab'.repeat(16), codec });
    for (const block of rowsAbove(file, from - 1, { upTo: last })) encoder.addRows(block);
    if (typeof leaseRecords === 'object') encoder.addLeases(leaseRecords);
    else if (leaseRecords && last === revision) encoder.addLeases(leases);
    if (options.timeOf === undefined) encoder.addTime(last, timeOf(last));
    else for (let seen = from; seen <= last; seen++) encoder.addTime(seen, timeOf(seen));
    const pauses = new PauseRecords();
    for (let seen = from; options.currentBefore !== undefined && seen <= last; seen++) {
      pauses.add(seen, { revision: seen, observedMs: timeOf(seen) }, { currentMs: options.currentBefore(seen) });
    }
    encoder.addLeases(pauses.take());
    const { bytes } = encoder.finish();
    const key = deltaKey({
      cluster: CLUSTER,
      timeline: TIMELINE,
      first: from,
      last,
      lastObservedMs: timeOf(last),
    });
    await store.put(key, bytes);
    keys.push(key);
  }
  return keys;
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
