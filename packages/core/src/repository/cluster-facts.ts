import { DOCUMENT_BYTES_MAX } from '../base/checked-json.ts';
import { fetchAll } from '../base/prefetch.ts';
import { isUnavailable } from '../base/unavailable-object.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { rangesOf } from './planning/coverage.ts';
import { decodeFacts, parseFactsKey, type FactsEntry, type FactsRecord } from './facts-record.ts';
import { isOfCluster } from './full-of-cluster.ts';
import type { FullEntry, Inventory, TimelineInventory } from './inventory.ts';
import { digits, REVISION_DIGITS } from './keys/key-digits.ts';
import { timelinePrefix } from './keys/object-key.ts';
import { isMissingOrDamaged } from './unusable-record.ts';

/** How a member was configured. An absent field is unknown, not etcd's default. */
export interface MemberSettings {
  quotaBytes?: number;
  /** `--quota-backend-bytes` was negative. */
  isQuotaOff?: true;
  /** Tuning flags of etcd, without dashes, with their values as on a command line. */
  settings?: Record<string, string>;
}

/** The compaction, size and settings of the cluster's database at one revision. An absent field is unknown. */
export interface ClusterFacts extends MemberSettings {
  /** The cluster was compacted at least up to this revision. It is -1 if no compaction was seen. */
  compactRevision?: number;
  /** The cluster was compacted at most up to this revision. It equals `compactRevision` if no compaction ran between two samples. */
  compactRevisionMax?: number;
  /** The size of the member's database file. It is sampled before and after the revision, and the smaller value is used. */
  dbSizeBytes?: number;
}

interface Sample {
  revision: number;
  atMs: number;
  compactRevision: number;
  databaseBytes: number;
  quotaBytes: number | undefined;
  /** Whether a later sample exists. It is false for a full snapshot from a version of etcd-ops that did not sample members. */
  isFollowed: boolean;
}

/** Caches the list of facts records for each inventory, so that a restore runs with the same records as it was planned with. */
// `position` is the timeline and revision of the last call.
const listingCache = new WeakMap<Inventory, { position: string; entries: FactsEntry[] }>();

/**
 * Returns the compact revision, database size and quota that the cluster had at a revision. The values come from the nearest manifests and
 * facts records. Backups of older versions and of other tools have no facts records. A damaged or missing record is skipped, because a
 * restore is exact without it.
 */
export async function readClusterFacts(
  store: ObjectStore,
  inventory: Inventory,
  { timeline, revision }: { timeline: number; revision: number },
  { signal }: { signal?: AbortSignal | undefined } = {},
): Promise<ClusterFacts> {
  const fulls = inventory.timelines.find((found) => found.timeline === timeline)?.fulls ?? [];
  const [position, known] = [`${timeline} ${revision}`, listingCache.get(inventory)];
  const entries =
    known?.position === position
      ? known.entries
      : await listAround(store, { cluster: inventory.cluster, timeline, revision, fulls, signal });
  listingCache.set(inventory, { position, entries });
  const records = await fetchAll(entries, ({ key }, ahead) => readRecord(store, key, ahead), { signal });
  const samples = [
    ...records.flatMap((record) => (record === undefined ? [] : samplesOfRecord(record))),
    ...fulls.filter(isOfCluster).map(sampleOfFull),
  ].toSorted((left, right) => left.revision - right.revision || left.atMs - right.atMs);
  const before = samples.findLast((sample) => sample.revision <= revision);
  const after = samples.find((sample) => sample.revision > revision);
  const member = nearestMember(fulls, revision);
  const settings = member?.flags === undefined ? {} : { settings: member.flags };
  // If the member was not sampled from then on, a compaction or growth may have gone unseen, so only its settings are known.
  if (before?.isFollowed !== true) return { ...describeQuota(member?.quotaBytes), ...settings };
  // The next sample limits the compact revision from above, unless it shows a compaction beyond the requested revision.
  const nextSample = before.revision === revision ? before : after;
  const hasUpperBound = nextSample !== undefined && nextSample.compactRevision <= revision;
  return {
    compactRevision: before.compactRevision,
    ...(hasUpperBound ? { compactRevisionMax: Math.max(nextSample.compactRevision, before.compactRevision) } : {}),
    dbSizeBytes: Math.min(before.databaseBytes, nextSample?.databaseBytes ?? Infinity),
    ...describeQuota(before.quotaBytes ?? member?.quotaBytes),
    ...settings,
  };
}

interface FactsFolder {
  cluster: string;
  timeline: number;
  signal?: AbortSignal | undefined;
}

/** Lists the facts records in one timeline. The list starts at revision `from`, and ends with the first record that begins after `to`. */
export async function listFacts(
  store: ObjectStore,
  { cluster, timeline, signal }: FactsFolder,
  { from = 0, to = Infinity } = {},
): Promise<FactsEntry[]> {
  const folder = `${timelinePrefix(cluster, timeline)}facts/`;
  const after = folder + digits(from, REVISION_DIGITS);
  const entries: FactsEntry[] = [];
  for await (const { key } of store.list(folder, { after, ...(signal && { signal }) })) {
    const parsed = parseFactsKey(key);
    if (parsed === undefined) continue;
    entries.push({ ...parsed, key });
    if (parsed.first > to) break;
  }
  return entries;
}

/**
 * Lists the facts records around a revision. A store cannot list backwards, so the listing starts at the revision of the second-last full
 * snapshot before it. If that range has no record, all records of this timeline are listed.
 */
async function listAround(
  store: ObjectStore,
  { revision, fulls, ...folder }: FactsFolder & { revision: number; fulls: readonly FullEntry[] },
): Promise<FactsEntry[]> {
  const from = fulls.filter((full) => full.revision <= revision).at(-2)?.revision ?? 0;
  const near = await listFacts(store, folder, { from, to: revision });
  const isEnough = from === 0 || near.some(({ last }) => last < revision);
  const facts = isEnough ? near : await listFacts(store, folder, { to: revision });
  return factsAround(facts, { timeline: folder.timeline, from: revision, to: revision });
}

/** Returns the facts records that may be needed to restore the backups of this timeline. */
export function factsOfRestorable(facts: readonly FactsEntry[], timeline: TimelineInventory): FactsEntry[] {
  return [...new Set(rangesOf(timeline).flatMap((range) => factsAround(facts, range)))];
}

/** Returns the records that have samples between the revisions `from` and `to`, and the nearest record on either side. */
function factsAround(
  facts: readonly FactsEntry[],
  { timeline, from, to }: { timeline: number; from: number; to: number },
): FactsEntry[] {
  // The records are in key order, which sorts them by their first revision.
  const own = facts.filter((entry) => entry.timeline === timeline);
  const before = own.findLast(({ last }) => last < from);
  const after = own.find(({ first }) => first > to);
  return own.filter((entry) => entry === before || entry === after || (entry.last >= from && entry.first <= to));
}

/** Converts a stored quota, where -1 means that the quota is disabled, to member settings. */
export function describeQuota(stored: number | undefined): Pick<MemberSettings, 'quotaBytes' | 'isQuotaOff'> {
  if (stored === undefined) return {};
  return stored < 0 ? { isQuotaOff: true } : { quotaBytes: stored };
}

/** Converts a quota to the form in which manifests and facts records store it. */
export function storedQuota({ quotaBytes, isQuotaOff }: MemberSettings): { quotaBytes?: number } {
  if (isQuotaOff === true) return { quotaBytes: -1 };
  return quotaBytes === undefined ? {} : { quotaBytes };
}

/** Returns the member settings of the last full snapshot at or before `revision` that records them, or else of the first that does. */
function nearestMember(fulls: readonly FullEntry[], revision: number): FullEntry['manifest']['member'] {
  const known = fulls.filter(({ manifest }) => manifest.member !== undefined);
  return (known.findLast((full) => full.revision <= revision) ?? known[0])?.manifest.member;
}

function samplesOfRecord({ samples, quotaBytes }: FactsRecord): Sample[] {
  return samples.map(({ at, ...sample }) => ({ ...sample, atMs: Date.parse(at), quotaBytes, isFollowed: true }));
}

function sampleOfFull({ revision, createdAtMs, manifest }: FullEntry): Sample {
  const { compactRevision, plainBytes, member } = manifest;
  return {
    revision,
    atMs: createdAtMs,
    compactRevision,
    databaseBytes: plainBytes,
    quotaBytes: member?.quotaBytes,
    isFollowed: member !== undefined,
  };
}

async function readRecord(
  store: ObjectStore,
  key: string,
  signal: AbortSignal | undefined,
): Promise<FactsRecord | undefined> {
  try {
    return decodeFacts(await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) }));
  } catch (error) {
    if (isUnavailable(error) || isMissingOrDamaged(error)) return undefined;
    throw error;
  }
}
