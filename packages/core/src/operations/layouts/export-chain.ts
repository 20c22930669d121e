import { createHash } from 'node:crypto';
import { pipeline, Readable } from 'node:stream';
import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import { compressBlock } from '../../formats/codec/compress-block.ts';
import { compressStream, decompressStream } from '../../formats/codec/codec-stream.ts';
import type { ObservedTime } from '../../formats/delta/delta-format.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { packedBytesMax } from '../../repository/packing.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { requireOneHistory } from '../../repository/histories/plan-one-history.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { DeltaEntry, FullEntry, TimelineInventory } from '../../repository/inventory.ts';
import { blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { fetchDeltas } from '../restore/fetch-deltas.ts';
import { encodeEvent } from './event-encoder.ts';
import type { ForeignRepository } from './foreign-repository.ts';
import { foreignPath, type ForeignLayout } from './snapshot-name.ts';

/**
 * The target size of an exported delta. The Go etcd-ops and gardener parse a whole delta in memory, and their own deltas have up to this
 * size.
 */
const EXPORT_DELTA_BYTES = 10 * 1024 * 1024;
export const EXPORT_CODECS = ['none', 'gzip', 'zlib'] as const;
export type ExportCodec = (typeof EXPORT_CODECS)[number];

/** One full snapshot and the deltas that follow it. */
export interface ExportLink {
  full: FullEntry;
  /** Whether the full snapshot has to be written. It is false if the other backup tool's repository already has the snapshot. */
  writesFull: boolean;
  /** The last revision in the deltas after this full snapshot, or the snapshot's own revision if there are no deltas. */
  to: number;
  /** The last revision that the other backup tool's repository already has. */
  reached: number;
}

/**
 * Plans the export of one timeline to the repository of another backup tool (the Go etcd-ops or gardener). Returns one `ExportLink` for
 * each full snapshot, with the revisions to write as deltas after that snapshot. Backups that the target already has are skipped.
 * @throws EtcdOpsError TARGET_OCCUPIED if the target has later revisions than the source, which means that it holds a different history.
 */
export function planExport(
  { fulls, deltas }: TimelineInventory,
  options: { upTo: number; onlyNewest: boolean; target: ForeignRepository | undefined },
): ExportLink[] {
  const { upTo, onlyNewest, target } = options;
  const targetTimelines = target?.inventory.timelines ?? [];
  const coverage = new DeltaCoverage(deltas);
  const usable = newestPerRevision(fulls.filter(({ revision }) => revision <= upTo));
  const exportEnd = Math.min(upTo, Math.max(...usable.map(({ revision }) => coverage.reachFrom(revision))));
  const targetEnd = Math.max(
    0,
    ...targetTimelines.flatMap((timeline) => [
      ...timeline.fulls.map((full) => full.revision),
      ...timeline.deltas.map(({ last }) => last),
    ]),
  );
  const sourceEnd = Math.max(...fulls.map(({ revision }) => coverage.reachFrom(revision)));
  if (targetEnd > sourceEnd) {
    throw new EtcdOpsError('TARGET_OCCUPIED', {
      message: {
        en: `The target already contains revision ${targetEnd}, but the backup history (timeline) to export ends at revision ${sourceEnd}`,
        zh: `目标中已有 revision ${targetEnd}，而该时间线止于 ${sourceEnd}`,
      },
      remedy: {
        en: 'The target contains backups of another cluster or timeline. Export into an empty directory.',
        zh: '目标中是另一个集群或时间线的备份。请导出到空目录。',
      },
    });
  }
  const targetCoverage = new DeltaCoverage(
    targetTimelines
      .flatMap((timeline) => timeline.deltas)
      .toSorted((left, right) => left.first - right.first || left.last - right.last),
  );
  // The deltas of a full snapshot end at the next full snapshot, or earlier at a gap.
  const links = usable.map((full, index) => {
    const nextRevision = usable[index + 1]?.revision ?? exportEnd;
    const to = Math.max(full.revision, Math.min(nextRevision, coverage.reachFrom(full.revision)));
    const isInTarget = targetTimelines.some((timeline) =>
      timeline.fulls.some(({ revision }) => revision === full.revision),
    );
    return { full, writesFull: !isInTarget, to, reached: Math.min(to, targetCoverage.reachFrom(full.revision)) };
  });
  return onlyNewest ? links.slice(-1) : links;
}

export interface ExportOptions {
  source: ObjectStore;
  timeline: TimelineInventory;
  target: ObjectStore;
  /** The cluster's folder, as the other tool names it. */
  folder: string;
  layout: ForeignLayout;
  codec: ExportCodec;
  deltaBytesMax?: number;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  onRevision?: (revision: number) => void;
}

export interface ExportReport {
  keys: string[];
  fulls: number;
  deltas: number;
  bytes: number;
}

/**
 * Writes the planned backups in the format of the other tool, each full snapshot before its deltas. Names and content depend only on the
 * exported data, not on the clock, so an interrupted export can be resumed.
 * @throws DamagedObjectError naming a source object; EtcdOpsError PROOF_FAILED for diverged histories, IDENTITY_MISSING, STORE_...,
 * CANCELLED.
 */
export async function exportChain(links: readonly ExportLink[], options: ExportOptions): Promise<ExportReport> {
  const report: ExportReport = { keys: [], fulls: 0, deltas: 0, bytes: 0 };
  const { source, timeline } = options;
  // Check all chains for diverged histories before anything is written.
  for (const { full, to } of links) {
    const chain = {
      full,
      timeline: full.timeline,
      revision: to,
      deltas: chooseDeltas(timeline.deltas, full.revision, to)!,
    };
    await requireOneHistory(source, { cluster: full.manifest.cluster, timelines: [timeline] }, chain, options);
  }
  for (const link of links) {
    if (link.writesFull) {
      const key = await exportFull(link.full, options, report);
      report.keys.push(key);
      report.fulls++;
    }
    await exportDeltas(link, options, report);
  }
  return report;
}

/** Keeps only the newest of several full snapshots of one revision. */
function newestPerRevision(fulls: readonly FullEntry[]): FullEntry[] {
  return fulls.filter((full, index) => fulls[index + 1]?.revision !== full.revision);
}

async function exportFull(full: FullEntry, options: ExportOptions, report: ExportReport): Promise<string> {
  const { source, target, folder, layout, codec, identities, signal } = options;
  const { manifest, revision: last } = full;
  const createdSeconds = Math.floor(reachedMsOf(full) / 1000);
  const path = foreignPath(layout, { kind: 'full', first: 0, last, createdSeconds, codec, isFinal: false });
  const stored = Readable.from(source.stream(full.key, signal === undefined ? {} : { signal }));
  const decompress = decompressStream(manifest.codec, { plainBytesMax: manifest.plainBytes });
  const plain: AsyncIterable<Buffer> =
    manifest.encryption === undefined
      ? pipeline(stored, decompress, ignoreError)
      : pipeline(stored, decryptStage(full.key, identities), decompress, ignoreError);
  async function* verifiedChunks(): AsyncGenerator<Buffer> {
    const hash = createHash('sha256');
    for await (const chunk of plain) {
      hash.update(chunk);
      yield chunk;
    }
    if (hash.digest('hex') === manifest.plainSha256) return;
    throw new DamagedObjectError('OBJECT_DAMAGED', full.key, { rule: 'its SHA-256 does not match its manifest' });
  }
  const key = `${folder}/${path}`;
  const compressionLevel = 6;
  const packed: AsyncIterable<Buffer> = pipeline(verifiedChunks, compressStream(codec, compressionLevel), ignoreError);
  report.bytes += await blaming(full.key, async () => {
    return await target.putStream(key, packed, {
      bytesMax: packedBytesMax(manifest.plainBytes),
      ...(signal && { signal }),
    });
  });
  return key;
}

/** An empty pipeline callback. The reader at the end of the pipeline receives the error instead. */
function ignoreError(): void {}

async function exportDeltas(link: ExportLink, options: ExportOptions, report: ExportReport): Promise<void> {
  const { full, to, reached } = link;
  if (reached >= to) return;
  const { source, timeline, identities, signal, onRevision, deltaBytesMax = EXPORT_DELTA_BYTES } = options;
  const yielder = new Yielder({ signal });
  const writer = new DeltaWriter(options, report, { after: reached, observedMs: reachedMsOf(full) });
  const deltas = chooseDeltas(timeline.deltas, reached, to)!;
  for await (const { entry, reader } of fetchDeltas({ store: source, deltas, identities, signal })) {
    await blaming(entry.key, async () => {
      requireSameHistory(entry, reader.facts, full);
      const times = new RevisionTimes(await reader.times(), reachedMsOf(full));
      for await (const block of reader.rowBlocks({ fromRevision: writer.last + 1, toRevision: to, signal })) {
        for (let row = block.firstRowAbove(writer.clip(entry)); row < block.firstRowAbove(to); row++) {
          const main = block.main(row);
          // Start a new object only between two revisions.
          if (main !== writer.last && writer.bytes >= deltaBytesMax) await writer.flush();
          const isTombstone = block.isTombstone(row);
          writer.add({ main, isTombstone, value: block.value(row), observedMs: times.at(main) });
        }
        onRevision?.(writer.last);
        await yielder.tick(block.bytes.length);
      }
    });
  }
  await writer.flush();
}

function requireSameHistory(
  entry: DeltaEntry,
  facts: { clusterId: bigint; timeline: number },
  { manifest }: FullEntry,
): void {
  if (facts.timeline === entry.timeline && facts.clusterId.toString(16) === manifest.clusterId) return;
  throw new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule: 'it belongs to another cluster or timeline' });
}

/** Looks up when a revision was captured. If the revision has no recorded time, the time of the next revision that has one is used. */
class RevisionTimes {
  readonly #times: readonly ObservedTime[];
  readonly #fallbackMs: number;
  #next = 0;

  constructor(times: readonly ObservedTime[], otherwiseMs: number) {
    this.#times = times;
    this.#fallbackMs = otherwiseMs;
  }

  /** Returns the time of a revision. The calls must be in ascending order of revisions. */
  at(revision: number): number {
    while (this.#next < this.#times.length - 1 && this.#times[this.#next]!.revision < revision) this.#next++;
    return this.#times[this.#next]?.observedMs ?? this.#fallbackMs;
  }
}

/** Collects events and writes them as one object: the JSON and its SHA-256, compressed together. */
class DeltaWriter {
  readonly #options: ExportOptions;
  readonly #report: ExportReport;
  #events: string[] = [];
  #first: number;
  #observedMs: number;
  #entry: DeltaEntry | undefined;
  #exportedBeforeEntry: number;
  /** Revision of the event added last. */
  last: number;
  /** Size of the events not yet written. */
  bytes = 0;

  constructor(options: ExportOptions, report: ExportReport, start: { after: number; observedMs: number }) {
    this.#options = options;
    this.#report = report;
    this.#first = start.after + 1;
    this.#exportedBeforeEntry = start.after;
    this.last = start.after;
    this.#observedMs = start.observedMs;
  }

  /**
   * Returns the last revision that had already been exported before the source delta `entry` was begun. The caller skips that delta's
   * changes up to this revision. The value stays the same for all blocks of `entry`, because one revision may span several blocks, and none
   * of them may be skipped.
   */
  clip(entry: DeltaEntry): number {
    if (entry !== this.#entry) this.#exportedBeforeEntry = this.last;
    this.#entry = entry;
    return this.#exportedBeforeEntry;
  }

  add(row: { main: number; isTombstone: boolean; value: Uint8Array; observedMs: number }): void {
    // The exported times never decrease.
    this.#observedMs = Math.max(this.#observedMs, row.observedMs);
    const event = encodeEvent({ ...row, observedMs: this.#observedMs });
    this.#events.push(event);
    // One more byte is for the comma.
    this.bytes += event.length + 1;
    this.last = row.main;
  }

  async flush(): Promise<void> {
    if (this.#events.length === 0) return;
    const { target, folder, layout, codec, signal } = this.#options;
    const json = Buffer.from(`[${this.#events.join(',')}]`, 'latin1');
    const hashed = Buffer.concat([json, createHash('sha256').update(json).digest()]);
    const createdSeconds = Math.floor(this.#observedMs / 1000);
    const name = { kind: 'delta' as const, first: this.#first, last: this.last, createdSeconds, codec, isFinal: false };
    const key = `${folder}/${foreignPath(layout, name)}`;
    const compressionLevel = 6;
    const packed = compressBlock(codec, hashed, compressionLevel);
    await target.put(key, packed, { ifAbsent: true, ...(signal === undefined ? {} : { signal }) });
    this.#report.keys.push(key);
    this.#report.deltas++;
    this.#report.bytes += packed.length;
    this.#events = [];
    this.bytes = 0;
    this.#first = this.last + 1;
  }
}
