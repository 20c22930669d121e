import { readMemberIds } from '../../formats/datadir/member-ids.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import type { Bucket } from '../../formats/bolt/bucket.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { rewriteStoreBuckets, type BucketEntry } from '../../formats/datadir/store-buckets.ts';
import { replacePasswords } from '../../formats/datadir/user-passwords.ts';
import { encodeKeyValue } from '../../formats/mvcc/encode-key-value.ts';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import { encodeLeaseRow, readLeases, type StoredLease } from '../../formats/mvcc/leases.ts';
import { leasesOfLiveKeys } from '../../formats/mvcc/live-leases.ts';
import { encodeRevisionKey, type Revision } from '../../formats/rows/revision.ts';
import { readStoreInfo, ROW_BUCKET, type StoreInfo } from '../../formats/mvcc/store-info.ts';
import type { AppendedDeltas } from './append-deltas.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import { planLeases, type LeasePlan } from './lease-plan.ts';
import { ChainLeases } from './chain-leases.ts';
import { readLeaseHints } from './lease-hints.ts';
import type { RestoreOptions, RestoreSettings } from './restore-options.ts';
import { Warning } from '../../base/warnings.ts';

const SCHEDULED_COMPACT = 'scheduledCompactRev';

export interface FullFacts {
  info: StoreInfo;
  memberIds: string[];
  /** Leases in the full snapshot. */
  leases: Map<bigint, StoredLease>;
  /** Collects the lease TTLs that were recorded after the full snapshot. */
  chainLeases: ChainLeases;
  /** The leases of the keys that exist at the planned revision. They are collected only if later rows are removed from the snapshot. */
  referencedLeases: Map<bigint, Revision>;
}

/** Reads the revision, leases and other metadata of a fetched full snapshot, and checks them against its manifest and the plan. */
export async function readFullFacts(file: BoltFile, options: RestoreOptions): Promise<FullFacts> {
  const { full, revision, cutFull } = options.plan;
  const info = readStoreInfo(file);
  const { manifest } = full;
  if (info.revision !== manifest.revision || info.compactRevision !== manifest.compactRevision) {
    const rule = `it is at revision ${info.revision}, compacted at ${info.compactRevision}, but its manifest says revision ${manifest.revision}, compacted at ${manifest.compactRevision}`;
    throw new DamagedObjectError('OBJECT_DAMAGED', full.key, { rule });
  }
  const isFullNewer = revision < info.revision;
  if (revision < info.compactRevision || isFullNewer !== cutFull) {
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: `The restore needs revision ${revision}, which cannot be restored from ${full.key}`,
    });
  }
  const leases = readLeases(file);
  const liveLeases = cutFull ? await leasesOfLiveKeys(file, revision, { signal: options.signal }) : [];
  const chainLeases = new ChainLeases(options, leases);
  return {
    info,
    memberIds: readMemberIds(file),
    leases,
    chainLeases,
    referencedLeases: new Map([...liveLeases].map((id) => [id, revision])),
  };
}

/** Writes the leases and the new cluster membership into the restored database. */
export async function writeStoreBuckets(
  writer: BoltWriter,
  facts: FullFacts,
  appended: AppendedDeltas,
  options: RestoreOptions,
  settings: RestoreSettings,
): Promise<{ leases: LeasePlan; warnings: Warning[] }> {
  const { revision } = options.plan;
  await facts.chainLeases.finish();
  const { leaseIndex, warnings } = facts.chainLeases;
  const input = {
    leaseIndex,
    base: new Map([...facts.leases].map(([id, { ttlSeconds }]) => [id, ttlSeconds])),
    referenced: appended.referencedLeases,
    unknownTtlSeconds: settings.leaseUnknownTtlSeconds,
  };
  let leases = planLeases(input);
  // Search further backups for the missing TTLs. The new records go into `leaseIndex`, which `input` refers to, so plan again.
  if (leases.unknown.length > 0) {
    const { leaseDeltas = [], leaseObjects = [] } = options;
    const sources = { deltas: leaseDeltas, leases: leaseObjects };
    const hints = await readLeaseHints(options.store, sources, new Set(leases.unknown), options);
    warnings.push(...hints.warnings);
    leaseIndex.add(hints.records.filter(isUsefulHint(revision)));
    leases = planLeases(input);
  }
  const rows = leaseRows(leases, facts, settings);
  const source = { bucketEntries: (name: string) => storedEntries(writer, name, settings.bumpedRevision) };
  rewriteStoreBuckets(source, writer, {
    membership: settings.membership,
    target: settings.target,
    leases: rows,
  });
  if (options.passwordHashes !== undefined) replacePasswords(source, writer, options.passwordHashes);
  if (settings.leases === 'drop' && leases.ttlSeconds.size > 0) {
    warnings.push(new Warning('leasesDropped', { count: leases.ttlSeconds.size }));
  } else if (leases.unknown.length > 0) warnings.push(unknownTtlWarning(leases.unknown.length, settings));
  return { leases, warnings };
}

/** Writes the caller's extra keys (`lastKeys`) in one new revision after the restored one. */
export function writeLastKeys(
  writer: BoltWriter,
  { lastKeys, plan }: RestoreOptions,
  { membership, leases: mode }: RestoreSettings,
  leases: LeasePlan,
): void {
  if (lastKeys === undefined) return;
  const revision = plan.revision + 1;
  const edge = writer.rightEdge(ROW_BUCKET);
  const restored = { clusterId: membership.clusterId, leases: mode === 'drop' ? undefined : leases.ttlSeconds };
  for (const [sub, { key, value }] of lastKeys(restored).entries()) {
    const row = { key, value, createRevision: revision, modRevision: revision, version: 1, lease: 0n };
    edge.append(encodeRevisionKey(revision, sub), encodeKeyValue(row));
  }
  edge.finish();
}

function unknownTtlWarning(count: number, { leaseUnknownTtlSeconds: seconds }: RestoreSettings): Warning {
  return new Warning('leaseTtlsUnknown', { count, seconds });
}

function leaseRows(leases: LeasePlan, facts: FullFacts, settings: RestoreSettings): BucketEntry[] {
  if (settings.leases === 'drop') return [];
  return [...leases.ttlSeconds].map(([id, ttlSeconds]) => {
    const stored = facts.leases.get(id);
    // Keep the remaining TTL from the snapshot's lease checkpoint only if the granted TTL is unchanged. If a delta records a different TTL,
    // the checkpoint is outdated or belongs to an earlier lease with the same ID.
    const keepsRemainingTtl = settings.leases === 'keep' && stored?.ttlSeconds === ttlSeconds;
    return encodeLeaseRow(id, ttlSeconds, keepsRemainingTtl ? stored.remainingTtlSeconds : 0);
  });
}

/** Returns the entries of a bucket. For a revision bump, `meta` also gets a scheduled compaction, which etcd runs at startup. */
function storedEntries(writer: BoltWriter, name: string, bumped: Revision | undefined): BucketEntry[] {
  const entries = readEntries(writer.bucket(name));
  if (name !== 'meta' || bumped === undefined) return entries;
  const others = entries.filter(({ key }) => Buffer.from(key).toString('latin1') !== SCHEDULED_COMPACT);
  return [...others, { key: Buffer.from(SCHEDULED_COMPACT), value: encodeRevisionKey(bumped) }];
}

/** Reads the finished file back, checks that it has the planned revisions and the raft index of the new WAL, and returns its size. */
export function checkDatabase(
  { path, lower }: { path: string; lower?: LowerFile | undefined },
  compactRevision: Revision,
  options: RestoreOptions,
  settings: RestoreSettings,
): number {
  using file = BoltFile.open(path, { lower });
  const info = readStoreInfo(file);
  const { bumpedRevision } = settings;
  // The extra keys take one more revision.
  const revision = bumpedRevision ?? options.plan.revision + (options.lastKeys === undefined ? 0 : 1);
  // The raft log of a new cluster has one entry per member, so the raft index equals the number of members.
  const expected = [revision, bumpedRevision ?? compactRevision, settings.membership.members.length];
  const found = [info.revision, info.compactRevision, Number(info.consistentIndex)];
  if (found.some((value, index) => value !== expected[index])) {
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `The revision, compact revision and raft index of the restored database are ${found.join(', ')}, but should be ${expected.join(', ')}`,
      remedy: {
        en: 'No files were left behind. This is a bug in etcd-ops: please report it, and include the output of `restore --plan`.',
        zh: '未留下任何文件。这是 etcd-ops 的缺陷，请连同恢复计划一起报告。',
      },
    });
  }
  return file.fileBytes;
}

function readEntries(bucket: Bucket | undefined): BucketEntry[] {
  const entries: BucketEntry[] = [];
  const cursor = bucket?.cursor();
  if (cursor === undefined) return entries;
  for (let found = cursor.first(); found; found = cursor.next()) {
    entries.push({ key: Buffer.from(cursor.key), value: Buffer.from(cursor.value) });
  }
  return entries;
}

/**
 * Returns a filter that accepts a lease record if the record has a TTL, or was made after `revision`. An earlier record without a TTL only
 * shows that a previous lease with the same ID had ended. It says nothing about the lease that is in use at `revision`.
 */
function isUsefulHint(revision: Revision): (record: LeaseRecord) => boolean {
  return (record) => record.grantedTtlSeconds > 0 || record.askedAtRevision > revision;
}
