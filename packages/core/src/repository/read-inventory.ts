import { isEtcdOpsError } from '../base/errors.ts';
import { fetchAll } from '../base/prefetch.ts';
import { isUnavailable } from '../base/unavailable-object.ts';
import { DELTA_BYTES_MIN } from '../formats/delta/delta-format.ts';
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';
import { DOCUMENT_BYTES_MAX } from '../base/checked-json.ts';
import { decodeManifest, type FullManifest } from './full-manifest.ts';
import { displacedFolder } from './keys/displaced-key.ts';
import { fullId, type HostFilesKeyFacts } from './keys/host-files-key.ts';
import {
  clusterPrefix,
  manifestKey,
  parseObjectKey,
  type DeltaKeyFacts,
  type FullKeyFacts,
  type LeaseObjectKeyFacts,
} from './keys/object-key.ts';
import { noticesNumber } from './keys/notices-key.ts';
import { listPromises, readPromise } from './promise-record.ts';
import { lostSpans } from './planning/promised.ts';
import { readDoubts } from './proofs/read-proofs.ts';
import { readListedRecords } from './read-retention-records.ts';
import { currentWriters, type ListedWriter } from './writers/read-writers.ts';
import { formerName } from './renamed-folder.ts';
import { decodeTimelineRecord } from './repository-records.ts';
import type { SummaryEntry } from './keys/summary-key.ts';
import type {
  DamagedEntry,
  HostFilesEntry,
  IncompleteEntry,
  Inventory,
  TimelineInventory,
  UnavailableFull,
} from './inventory.ts';
import { unusableRecord } from './unusable-record.ts';
import { isStandbyKey } from './writers/writer-record.ts';
import { isReceiptKey, isReceivedReceipt } from './copy-receipt.ts';

/** The full snapshots, manifests and archives of host files in a listing. */
interface ListedHostFiles {
  hostFiles: readonly HostFilesEntry[];
  /** The full snapshots by key. */
  fulls: ReadonlyMap<string, FullKeyFacts>;
  /** The manifests by the key of their snapshot. */
  manifests: ReadonlyMap<string, ObjectInfo>;
}

type FullObject = ObjectInfo & FullKeyFacts;

interface Listing {
  fulls: Map<string, FullObject>;
  manifests: Map<string, ObjectInfo>;
  deltas: (ObjectInfo & DeltaKeyFacts)[];
  leases: (ObjectInfo & LeaseObjectKeyFacts)[];
  hostFiles: HostFilesEntry[];
  timelineRecords: Map<number, string>;
  proofs: string[];
  promises: string[];
  retentionRecords: ObjectInfo[];
  writers: ListedWriter[];
  standbys: ObjectInfo[];
  summaries: SummaryEntry[];
  foreign: string[];
  displaced: Set<string>;
  receivedAtMs?: number;
}

/**
 * Lists a cluster's folder and reads its manifests. A damaged or unknown object is reported in the result rather than thrown, because one
 * bad object must not hide the good ones. For an empty folder, the result lists no backups.
 *
 * `onListed` is called for every object. If it is given, the folders `witness` and `facts` are listed too. They are otherwise skipped,
 * because they grow by hundreds of objects a day.
 */
export async function readInventory(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal | undefined; onListed?: (found: ObjectInfo) => void } = {},
): Promise<Inventory> {
  const { signal, onListed } = options;
  const listing = await listCluster(store, cluster, signal, onListed);
  const builder = new InventoryBuilder(cluster, listing.foreign);
  const damagedRecords: DamagedEntry[] = [];
  // Read all records in parallel. The last two jobs return nothing, and add what they read to the builder.
  const [doubts, retention, promise] = await Promise.all([
    readDoubts(store, listing.proofs, {
      signal,
      damaged: damagedRecords,
      deltas: listing.deltas,
      fulls: [...listing.fulls.values()],
    }),
    readListedRecords(store, listing.retentionRecords, { signal }),
    readPromise(store, listing.promises, signal),
    fetchAll(
      [...listing.timelineRecords],
      ([timeline, key], ahead) => builder.addTimelineRecord(timeline, key, () => readDocument(store, key, ahead)),
      { signal },
    ),
    fetchAll(
      builder.addPairs(listing),
      (pair, ahead) => builder.addFull(pair, () => readDocument(store, manifestKey(pair.key), ahead)),
      { signal },
    ),
  ]);
  for (const delta of listing.deltas) builder.addDelta(delta);
  for (const leases of listing.leases) builder.addLeases(leases);
  damagedRecords.push(
    ...retention.damaged.map(({ key, reason, isUnavailable: wasRefused }) => ({
      key,
      reason,
      ...(wasRefused && { isUnavailable: wasRefused }),
    })),
  );
  const unavailable = builder.unavailableFulls(listing);
  const found = builder.finish();
  const strayHostFiles = attachHostFiles(found.timelines, listing);
  const result: Inventory = {
    ...found,
    retention,
    ...(promise && { promise }),
    ...(listing.displaced.size > 0 && { displaced: [...listing.displaced] }),
    ...(unavailable.length > 0 && { unavailable }),
    ...(listing.writers.length > 0 && { writers: listing.writers }),
    ...(listing.standbys.length > 0 && { standbys: listing.standbys }),
    ...(listing.receivedAtMs !== undefined && { receivedAtMs: listing.receivedAtMs }),
    ...(listing.summaries.length === 0 ? {} : { summaries: listing.summaries }),
    damaged: [...found.damaged, ...damagedRecords].toSorted(compareKeys),
    ...(strayHostFiles.length === 0 ? {} : { strayHostFiles }),
    ...(doubts.length === 0 ? {} : { doubts }),
  };
  if (promise === undefined || lostSpans(result).length === 0) return result;
  // The apparent gap may come from an outdated promise. Garbage collection writes a new one, and then deletes backups. If it runs without
  // a grace period, it may have done both while this function was reading the repository.
  const keys = await listPromises(store, cluster, signal);
  return keys.at(-1) === promise.keys.at(-1)
    ? result
    : { ...result, promise: (await readPromise(store, keys, signal)) ?? promise };
}

/** Lists a cluster's folder, and sorts the objects by kind. It reads no object. */
export async function listCluster(
  store: ObjectStore,
  cluster: string,
  signal: AbortSignal | undefined,
  onListed?: (found: ObjectInfo) => void,
): Promise<Listing> {
  const listing: Listing = {
    fulls: new Map(),
    manifests: new Map(),
    deltas: [],
    leases: [],
    hostFiles: [],
    timelineRecords: new Map(),
    proofs: [],
    promises: [],
    retentionRecords: [],
    writers: [],
    standbys: [],
    summaries: [],
    foreign: [],
    displaced: new Set(),
  };
  const isIgnored = onListed === undefined ? isWitnessOrFacts : undefined;
  for await (const found of store.list(clusterPrefix(cluster), {
    isIgnored,
    readsAll: true,
    ...(signal && { signal }),
  })) {
    onListed?.(found);
    const parsed = parseObjectKey(found.key);
    if (parsed === undefined && isReceivedReceipt(found)) {
      listing.receivedAtMs = Math.max(listing.receivedAtMs ?? 0, found.modifiedAtMs);
    } else if (parsed === undefined) addUnparsed(listing, found.key);
    else if (parsed.kind === 'full') listing.fulls.set(found.key, { ...found, ...parsed });
    else if (parsed.kind === 'manifest') listing.manifests.set(parsed.fullKey, found);
    else if (parsed.kind === 'delta') listing.deltas.push({ ...found, ...parsed });
    else if (parsed.kind === 'leases') listing.leases.push({ ...found, ...parsed });
    else if (parsed.kind === 'host-files') listing.hostFiles.push(hostFilesEntry(found, parsed));
    else if (parsed.kind === 'proof') listing.proofs.push(found.key);
    else if (parsed.kind === 'promise') listing.promises.push(found.key);
    else if (['pin', 'hold', 'mark'].includes(parsed.kind)) listing.retentionRecords.push(found);
    else if (parsed.kind === 'writer') listing[isStandbyKey(found.key) ? 'standbys' : 'writers'].push(found);
    else if (parsed.kind === 'summary') listing.summaries.push({ ...parsed, key: found.key, bytes: found.bytes });
    else if (parsed.kind === 'timeline') listing.timelineRecords.set(parsed.timeline, found.key);
  }
  return { ...listing, writers: currentWriters(listing.writers) };
}

/** Sorts a key that `parseObjectKey` does not know. Notices and receipts are ours too, so they are not foreign. */
function addUnparsed({ displaced, foreign }: Listing, key: string): void {
  const folder = displacedFolder(key);
  if (folder !== undefined) displaced.add(folder);
  else if (noticesNumber(key) === undefined && !isReceiptKey(key)) foreign.push(key);
}

function isWitnessOrFacts(key: string): boolean {
  const kind = key.endsWith('.json') ? parseObjectKey(key)?.kind : undefined;
  return kind === 'witness' || kind === 'facts';
}

async function readDocument(store: ObjectStore, key: string, signal: AbortSignal): Promise<Buffer> {
  return await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, signal });
}

class InventoryBuilder {
  readonly #cluster: string;
  readonly #timelines = new Map<number, TimelineInventory>();
  readonly #foreign: string[];
  readonly #incomplete: IncompleteEntry[] = [];
  readonly #damaged: DamagedEntry[] = [];
  /** The store's errors for objects that it refuses to return, by key. */
  readonly #refusals = new Map<string, Error>();
  /** Full snapshots whose manifests name another cluster, because the folder was renamed or they were copied into the wrong folder. */
  readonly #fullsWithOtherName: { full: FullObject; manifest: FullManifest }[] = [];

  constructor(cluster: string, foreign: string[]) {
    this.#cluster = cluster;
    this.#foreign = foreign;
  }

  /** Records the incomplete full snapshots, and returns the complete ones. */
  addPairs({ fulls, manifests }: Listing): FullObject[] {
    for (const [key, found] of manifests) {
      if (!fulls.has(key)) {
        this.#incomplete.push({
          key: found.key,
          missing: 'data',
          bytes: found.bytes,
          modifiedAtMs: found.modifiedAtMs,
        });
      }
    }
    const pairs: FullObject[] = [];
    for (const full of fulls.values()) {
      if (manifests.has(full.key)) pairs.push(full);
      else {
        this.#incomplete.push({
          key: full.key,
          missing: 'manifest',
          bytes: full.bytes,
          modifiedAtMs: full.modifiedAtMs,
        });
      }
    }
    return pairs;
  }

  /** Adds a full snapshot if its manifest matches its name and size, and otherwise records the damage. */
  async addFull(full: FullObject, read: () => Promise<Buffer>): Promise<void> {
    const manifest = await this.#tryDecode(manifestKey(full.key), async () => decodeManifest(await read()));
    if (manifest === undefined) return;
    const { key, bytes } = full;
    if (
      (['timeline', 'revision', 'codec'] as const).some((name) => manifest[name] !== full[name]) ||
      manifest.encryption?.format !== full.encryption
    ) {
      this.#damaged.push({ key: manifestKey(key), reason: 'the manifest belongs to another full snapshot' });
    } else if (manifest.storedBytes !== bytes) {
      this.#damaged.push({ key, reason: `it has ${bytes} bytes, but its manifest records ${manifest.storedBytes}` });
    } else if (manifest.cluster === full.cluster) this.#addUsableFull(full, manifest);
    else this.#fullsWithOtherName.push({ full, manifest });
  }

  #addUsableFull(
    { key, timeline, revision, createdAtMs, bytes, modifiedAtMs }: FullObject,
    manifest: FullManifest,
  ): void {
    this.#getOrAddTimeline(timeline).fulls.push({
      key,
      timeline,
      revision,
      createdAtMs,
      bytes,
      modifiedAtMs,
      manifest,
    });
  }

  /** Adds the full snapshots of a renamed folder under its current name, and returns the former name. Stray ones count as damaged. */
  #adoptRenamedFulls(): string | undefined {
    if (this.#fullsWithOtherName.length === 0) return undefined;
    const own = [...this.#timelines.values()].flatMap(({ fulls }) => fulls);
    const all = [...own, ...this.#fullsWithOtherName.map(({ full, manifest }) => ({ ...full, manifest }))];
    const named = all.map(({ timeline, createdAtMs, manifest }) => {
      const { cluster, cause } = manifest;
      return { cluster, timeline, createdAtMs, cause };
    });
    const former = formerName(this.#cluster, named, (timeline) => {
      const startedAt = this.#timelines.get(timeline)?.record?.startedAt;
      return startedAt === undefined ? undefined : Date.parse(startedAt);
    });
    for (const { full, manifest } of this.#fullsWithOtherName) {
      if (former !== undefined) this.#addUsableFull(full, { ...manifest, cluster: this.#cluster });
      else {
        const reason = `it is a backup of ${manifest.cluster}, but is in the repository of ${this.#cluster}`;
        this.#damaged.push({ key: manifestKey(full.key), reason });
      }
    }
    return former;
  }

  async addTimelineRecord(timeline: number, key: string, read: () => Promise<Buffer>): Promise<void> {
    const record = await this.#tryDecode(key, async () => decodeTimelineRecord(await read()));
    if (record === undefined) return;
    if (record.timeline === timeline) this.#getOrAddTimeline(timeline).record = record;
    else {
      this.#damaged.push({
        key,
        reason: `it describes the timeline ${record.timeline}, but is stored under timeline ${timeline}`,
      });
    }
  }

  addDelta(found: ObjectInfo & DeltaKeyFacts): void {
    const { key, timeline, first, last, lastObservedMs, bytes, modifiedAtMs, encryption } = found;
    if (bytes < DELTA_BYTES_MIN) {
      this.#damaged.push({ key, reason: `${bytes} bytes are too few for a delta` });
      return;
    }
    const entry = { key, timeline, first, last, lastObservedMs, bytes, modifiedAtMs };
    this.#getOrAddTimeline(timeline).deltas.push(encryption === undefined ? entry : { ...entry, encryption });
  }

  addLeases(found: ObjectInfo & LeaseObjectKeyFacts): void {
    const { key, timeline, revision, observedMs, bytes, modifiedAtMs, encryption } = found;
    const entry = { key, timeline, revision, observedMs, bytes, modifiedAtMs };
    const own = this.#getOrAddTimeline(timeline);
    (own.leases ??= []).push(encryption === undefined ? entry : { ...entry, encryption });
  }

  /**
   * Returns the full snapshots whose manifests the store refuses to return.
   * @throws EtcdOpsError of the store, if the newest manifest could not be read. Every daemon and most restores need that manifest.
   */
  unavailableFulls({ fulls, manifests }: Listing): UnavailableFull[] {
    const [refusal] = this.#refusals.values();
    if (refusal === undefined) return [];
    const complete = [...fulls.values()].filter(({ key }) => manifests.has(key)).sort(compareKeys);
    // The refused object is a timeline record, and there is no full snapshot to go on with.
    if (complete.length === 0) throw refusal;
    return complete.flatMap((full) => {
      const error = this.#refusals.get(manifestKey(full.key));
      if (error !== undefined && full === complete.at(-1)) throw error;
      return error === undefined ? [] : { ...full, error };
    });
  }

  finish(): Inventory {
    const formerCluster = this.#adoptRenamedFulls();
    const timelines = [...this.#timelines.values()].sort((left, right) => left.timeline - right.timeline);
    for (const { fulls, deltas, leases } of timelines) {
      leases?.sort(
        (left, right) =>
          left.revision - right.revision || left.observedMs - right.observedMs || compareKeys(left, right),
      );
      fulls.sort(
        (left, right) =>
          left.revision - right.revision || left.createdAtMs - right.createdAtMs || compareKeys(left, right),
      );
      deltas.sort((left, right) => left.first - right.first || left.last - right.last || compareKeys(left, right));
    }
    this.#incomplete.sort(compareKeys);
    this.#damaged.sort(compareKeys);
    return {
      cluster: this.#cluster,
      timelines,
      foreign: this.#foreign,
      incomplete: this.#incomplete,
      damaged: this.#damaged,
      ...(formerCluster === undefined ? {} : { formerCluster }),
    };
  }

  /** Returns undefined if the object was removed since the listing, or is damaged. Damage is added to the inventory. */
  async #tryDecode<T>(key: string, decode: () => Promise<T>): Promise<T | undefined> {
    try {
      return await decode();
    } catch (error) {
      // The garbage collector deleted the object between the listing and this read.
      if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return undefined;
      this.#damaged.push(unusableRecord(key, error));
      if (isUnavailable(error)) this.#refusals.set(key, error);
      return undefined;
    }
  }

  #getOrAddTimeline(timeline: number): TimelineInventory {
    const known = this.#timelines.get(timeline);
    if (known !== undefined) return known;
    const added: TimelineInventory = { timeline, fulls: [], deltas: [] };
    this.#timelines.set(timeline, added);
    return added;
  }
}

export function compareKeys(left: { key: string }, right: { key: string }): number {
  return left.key < right.key ? -1 : left.key > right.key ? 1 : 0;
}

function hostFilesEntry({ key, bytes, modifiedAtMs }: ObjectInfo, facts: HostFilesKeyFacts): HostFilesEntry {
  const { cluster, timeline, revision, createdAtMs, host, changedAtMs } = facts;
  return {
    key,
    bytes,
    modifiedAtMs,
    cluster,
    timeline,
    revision,
    createdAtMs,
    host,
    ...(changedAtMs !== undefined && { changedAtMs }),
  };
}

/**
 * Attaches archives of host files to their full snapshots, and returns the archives whose snapshot no longer exists. An archive next to a
 * damaged or incomplete snapshot is neither attached nor returned, so it is kept as long as any part of that snapshot exists.
 */
function attachHostFiles(timelines: readonly TimelineInventory[], listed: ListedHostFiles): HostFilesEntry[] {
  if (listed.hostFiles.length === 0) return [];
  const usable = new Map(timelines.flatMap(({ fulls }) => fulls).map((full) => [fullId(full), full]));
  const present = new Set([...listed.fulls.values()].map(fullId));
  for (const key of listed.manifests.keys()) {
    const parsed = parseObjectKey(key);
    if (parsed?.kind === 'full') present.add(fullId(parsed));
  }
  // This filter also attaches each archive to its snapshot.
  return listed.hostFiles.filter((entry) => {
    const full = usable.get(fullId(entry));
    if (full !== undefined) (full.hostFiles ??= []).push(entry);
    return full === undefined && !present.has(fullId(entry));
  });
}
