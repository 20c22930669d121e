import {
  KeyHash,
  REVISION_KEY_BYTES,
  scanKeyValue,
  TOMBSTONE_KEY_BYTES,
  UserKey,
  type KeyValue,
  type ObservedTime,
  type Revision,
  type RowBlock,
} from '@etcd-ops/core';
import {
  mayBeMarked,
  namesContainer,
  namesReleaseRecord,
  namesVolume,
  objectFormOf,
  type ObjectForm,
} from '@etcd-ops/kubernetes/objects';
import { CREATION_BYTES, type ChangeSummary, type KeyEvent, type KeyWrite } from './change-summary.ts';
import type { RevisionTime } from './deletion-types.ts';
import { KnownRegistries } from './known-registries.ts';
import { readObjectLife } from './object-life.ts';
import { QueueFolders } from './queue-folders.ts';
import { timeAmong } from './revision-times.ts';

/** The protobuf field tags of mvccpb.KeyValue. */
const [VERSION, VALUE, LEASE] = [0x20, 0x2a, 0x30];
/**
 * To detect the key prefixes of API servers, the scanner inspects the first 64 objects, and then every 64th object. Sampling is enough,
 * because every API server constantly writes Lease objects.
 */
const LEARN_INTERVAL = 64;
const REMEMBERED_MAX = 500_000;
/** The remembered writes take about 500 bytes each, and may use a quarter of the memory budget. */
const BUDGET_BYTES_PER_REMEMBERED = 2_000;
/** Beyond `eventsMax`, only a sample of the tombstones is kept. The sampling interval doubles after this many samples. */
const SAMPLES_PER_DOUBLING = 512;

export interface ScannerOptions {
  /**
   * Whether to keep earlier writes in memory, so that the lease or the owners of a deleted key are known. This uses more resources, and is
   * meant for callers that cannot ask the running cluster for that information.
   */
  remembers: boolean;
  /** The memory budget of the process, which limits how many writes are remembered. */
  budget?: number;
  /**
   * Limits memory use. Beyond this number of events, only a sample of the tombstones is kept. The tombstones of namespaces and CRDs are
   * always kept.
   */
  eventsMax?: number;
  /**
   * Collects the tombstones of work queues in `queueTombstones` instead of `events`, up to twice `eventsMax`. A work queue is a key folder
   * in which keys are constantly created and deleted.
   */
  setsQueuesApart?: boolean;
}

/**
 * Scans the rows, and collects the deletions into a `ChangeSummary`. Only a few bytes of an ordinary put are read. Besides tombstones, the
 * scanner collects the hashes of created keys, and "marks". A mark is a write that sets a deletionTimestamp or Helm's status
 * `uninstalling`.
 */
export class ChangeScanner {
  readonly #registries = new KnownRegistries();
  readonly #key = new UserKey();
  readonly #hash = new KeyHash();
  /** The last write of each leased key, and the first write of each Kubernetes object. */
  readonly #remembered: Map<string, KeyEvent> | undefined;
  readonly #rememberedMax: number;
  readonly #eventsMax: number;
  /** The objects for which the write that set the deletionTimestamp is already in `events`. Their later writes are skipped. */
  readonly #marked = new Set<string>();
  readonly #queues: QueueFolders | undefined;
  #events: KeyEvent[] = [];
  /** The number of events that `keep` has already accepted. */
  #keptCount = 0;
  #queueTombstones: KeyEvent[] = [];
  /** For each sampled key, how many tombstones after it were skipped. */
  #omitted = new Map<string, number>();
  /** The most recent tombstone that was kept as a sample, how many were `skipped` since, and how many to skip in all (`skips`). */
  #sample = { key: '', skipped: 0, skips: 0 };
  /** A growing buffer with `CREATION_BYTES` for each created key: its 64-bit hash, and the low 32 bits of its revision. */
  #creations = new DataView(new ArrayBuffer(0));
  #creationBytes = 0;
  #sampleCount = 0;
  #objectCount = 0;

  constructor({ remembers, budget = Infinity, eventsMax = Infinity, setsQueuesApart = false }: ScannerOptions) {
    this.#rememberedMax = Math.min(REMEMBERED_MAX, budget / BUDGET_BYTES_PER_REMEMBERED);
    this.#eventsMax = eventsMax;
    this.#queues = setsQueuesApart ? new QueueFolders() : undefined;
    this.#remembered = remembers ? new Map() : undefined;
  }

  /** Scans a range of rows. Their revisions must ascend from call to call. */
  add(block: RowBlock, fromRow: number, toRow: number): void {
    const { data, offsets } = block;
    const key = this.#key;
    for (let row = fromRow; row < toRow; row++) {
      const isTombstone = block.isTombstone(row);
      const end = offsets[row + 1]!;
      // A row is its revision, followed by a protobuf KeyValue. `find` sets `key.start` and `key.end` to the etcd key in that message.
      key.find(data, offsets[row]! + (isTombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES), end);
      if (key.start === key.end) continue;
      // A tombstone belongs to a work queue, or is kept. Beyond the limit, it is skipped or sampled, unless it is of a namespace or CRD.
      if (!isTombstone) this.#addPut(block, row, end);
      else if (this.#isQueueTombstone(block, row)) {
        this.#queueTombstones.push({ revision: block.main(row), key: this.#keyText(data) });
      } else if (this.#events.length < this.#eventsMax || namesContainer(data, key.start, key.end)) {
        this.#addTombstone(block.main(row), this.#keyText(data));
      } else if (this.#sample.skipped < this.#sample.skips) this.#sample.skipped++;
      else this.#addSample(block.main(row), this.#keyText(data));
    }
  }

  /** Drops those of the events since the last call that `fits` rejects. */
  keep(fits: (event: KeyEvent) => boolean): void {
    for (const event of this.#events.splice(this.#keptCount)) {
      if (fits(event)) this.#events.push(event);
      else this.#marked.delete(event.key);
    }
    this.#keptCount = this.#events.length;
  }

  /**
   * Returns the summary of the changes that were added since the last call.
   * @param times The times at which these changes were captured. The first entry is the last known time before them.
   */
  take(first: Revision, last: Revision, times: readonly ObservedTime[]): ChangeSummary {
    const [events, queueTombstones] = [this.#events, this.#queueTombstones];
    const timesByRevision = new Map<Revision, RevisionTime>();
    let previous: RevisionTime | undefined;
    for (const { revision } of events.concat(queueTombstones)) {
      // A remembered write can be older than `first`, and gets no time.
      const time = revision < first || timesByRevision.has(revision) ? undefined : timeAmong(times, revision);
      if (time === undefined) continue;
      // Revisions that were received together have equal times. They share one time object, to save memory.
      const isSame =
        previous?.ms === time.ms && previous.earliestMs === time.earliestMs && previous.isClose === time.isClose;
      if (previous === undefined || !isSame) previous = time;
      timesByRevision.set(revision, previous);
    }
    const creations = Buffer.from(this.#creations.buffer.slice(0, this.#creationBytes));
    // Closes the last sample, and resets the scanner for the next call.
    this.#endSample('', 0);
    const omitted = events.length < this.#eventsMax ? undefined : this.#omitted;
    this.#events = [];
    this.#keptCount = 0;
    this.#queueTombstones = [];
    this.#queues?.clear();
    this.#omitted = new Map();
    this.#sampleCount = 0;
    this.#marked.clear();
    this.#creationBytes = 0;
    const registries = this.#registries.learned;
    return {
      first,
      last,
      events,
      queueTombstones,
      times: timesByRevision,
      creations,
      registries,
      ...(omitted && { omitted }),
    };
  }

  /**
   * Returns whether a tombstone comes from a program that is consuming a work queue. Such a program deletes one key per revision, so
   * several tombstones in one revision must come from a range delete or an expired lease.
   */
  #isQueueTombstone(block: RowBlock, row: number): boolean {
    if (this.#queues === undefined || this.#queueTombstones.length >= 2 * this.#eventsMax) return false;
    const isOnlyTombstone =
      !isTombstoneInSameRevision(block, row, row - 1) && !isTombstoneInSameRevision(block, row, row + 1);
    return isOnlyTombstone && this.#queues.deleted(block.data, this.#key);
  }

  #addTombstone(revision: Revision, key: string): void {
    const rememberedWrite = this.#remembered?.get(key);
    if (rememberedWrite !== undefined) this.#events.push(rememberedWrite);
    this.#remembered?.delete(key);
    if (this.#marked.size > 0) this.#marked.delete(key);
    this.#events.push({ revision, key });
  }

  #addSample(revision: Revision, key: string): void {
    this.#addTombstone(revision, key);
    this.#endSample(key, 2 ** Math.floor(this.#sampleCount++ / SAMPLES_PER_DOUBLING));
  }

  /** Records how many tombstones the current sample stands for, and begins the next sample. */
  #endSample(next: string, skips: number): void {
    const { key, skipped } = this.#sample;
    if (skipped > 0) this.#omitted.set(key, (this.#omitted.get(key) ?? 0) + skipped);
    this.#sample = { key: next, skipped: 0, skips };
  }

  #addPut(block: RowBlock, row: number, end: number): void {
    const { data } = block;
    let at = this.#key.end;
    let isCreation = false;
    let isLeased = false;
    let form: ObjectForm | undefined;
    let isMarked = false;
    // Walks the protobuf fields after the key. Each is a tag and a varint, which for the value is its length. The lease comes last.
    while (at < end && !isLeased) {
      const tag = data[at++]!;
      let varint = 0;
      for (let scale = 1; at < end; scale *= 128) {
        const byte = data[at++]!;
        varint += (byte & 0x7f) * scale;
        if (byte < 0x80) break;
      }
      if (tag === VERSION) isCreation = varint === 1;
      else if (tag === LEASE) isLeased = true;
      else if (tag === VALUE) {
        form = objectFormOf(data, at, at + varint);
        isMarked = form !== undefined && mayBeMarked(data, at, at + varint, form);
        at += varint;
      }
    }
    // A plain key, which holds no Kubernetes object.
    if (form === undefined) {
      if (isCreation) this.#addCreation(data, block.main(row));
      // Do not count a key with a lease as an entry of a work queue. When such a key is removed, only the running cluster can show whether
      // it expired or was deleted.
      if (isCreation && !isLeased) this.#queues?.created(data, this.#key);
      if (this.#remembered !== undefined) this.#remember(block, row, isLeased);
      return;
    }
    if (++this.#objectCount <= LEARN_INTERVAL || this.#objectCount % LEARN_INTERVAL === 0) {
      this.#registries.learn(this.#keyText(data));
    }
    // Kubernetes objects with leases are events and heartbeats, which need no further tracking.
    if (isLeased) return;
    if (isCreation) this.#addCreation(data, block.main(row));
    // Any update of a Helm release record may set the status `uninstalling`.
    else isMarked ||= form !== 'encrypted' && namesReleaseRecord(data, this.#key.start, this.#key.end);
    if (form === 'encrypted') {
      // The deletionTimestamp of an encrypted namespace or CRD cannot be read, so any write after its creation may have set it.
      if (!isCreation && namesContainer(data, this.#key.start, this.#key.end)) this.#addMark(block, row, true);
    } else if (!isCreation && namesVolume(data, this.#key.start, this.#key.end)) this.#addVolumeWrite(block, row);
    else if (isMarked) this.#addMark(block, row, false);
    else if (isCreation && this.#remembered !== undefined) this.#remember(block, row, true);
  }

  /**
   * Records a write of a PersistentVolumeClaim or PersistentVolume. These writes are rare, and matter even if they set no
   * deletionTimestamp. A write may cancel a pending deletion, or make a stopping pod the owner of a claim.
   */
  #addVolumeWrite(block: RowBlock, row: number): void {
    const write = writeOf(scanKeyValue(block.value(row)));
    // A write without a readable lifecycle goes to `#addMark` too, which drops it.
    if (write.lifecycle?.isBeingDeleted !== false) return this.#addMark(block, row, false);
    if (this.#events.length >= this.#eventsMax) return;
    const key = this.#keyText(block.data);
    this.#marked.delete(key);
    this.#events.push({ revision: block.main(row), key, write });
  }

  /** Records a write that began a deletion. With `isHidden`, the value is encrypted, so the write is only a candidate. */
  #addMark(block: RowBlock, row: number, isHidden: boolean): void {
    const key = this.#keyText(block.data);
    const isNamespaceOrCrd = namesContainer(block.data, this.#key.start, this.#key.end);
    if (!isNamespaceOrCrd && (this.#marked.has(key) || this.#events.length >= this.#eventsMax)) return;
    const pair = scanKeyValue(block.value(row));
    const write = writeOf(pair);
    if (!isHidden && write.lifecycle?.isBeingDeleted !== true) return;
    this.#registries.learn(key);
    this.#remembered?.delete(key);
    this.#marked.add(key);
    this.#events.push({ revision: block.main(row), key, write, ...(isHidden && { hiddenBytes: pair.value.length }) });
  }

  /** Remembers a relevant write of a key. An irrelevant write makes the key's remembered write outdated, so that one is forgotten. */
  #remember(block: RowBlock, row: number, isRelevant: boolean): void {
    const remembered = this.#remembered!;
    if (!isRelevant && remembered.size === 0) return;
    const key = this.#keyText(block.data);
    if (!isRelevant) return void remembered.delete(key);
    if (remembered.size >= this.#rememberedMax) remembered.clear();
    remembered.set(key, { revision: block.main(row), key, write: writeOf(scanKeyValue(block.value(row))) });
  }

  #addCreation(data: Buffer, revision: Revision): void {
    const at = this.#creationBytes;
    if (at === this.#creations.byteLength) {
      this.#creations = new DataView(this.#creations.buffer.transfer(Math.max(16 * CREATION_BYTES, 2 * at)));
    }
    this.#hash.update(data, this.#key.start, this.#key.end);
    this.#creations.setUint32(at, this.#hash.high, true);
    this.#creations.setUint32(at + 4, this.#hash.low, true);
    this.#creations.setUint32(at + 8, revision >>> 0, true);
    this.#creationBytes += CREATION_BYTES;
  }

  #keyText(data: Buffer): string {
    return data.toString('latin1', this.#key.start, this.#key.end);
  }
}

/** Returns whether the row `other` is a tombstone of the same revision as `row`. */
function isTombstoneInSameRevision(block: RowBlock, row: number, other: number): boolean {
  return other >= 0 && other < block.rowCount && block.isTombstone(other) && block.main(other) === block.main(row);
}

export function isObjectValue(value: Uint8Array): boolean {
  return objectFormOf(Buffer.from(value.buffer, value.byteOffset, value.length), 0, value.length) !== undefined;
}

export function writeOf({
  createRevision,
  lease,
  value,
}: Pick<KeyValue, 'createRevision' | 'lease' | 'value'>): KeyWrite {
  return { created: createRevision, lease, lifecycle: isObjectValue(value) ? readObjectLife(value) : undefined };
}
