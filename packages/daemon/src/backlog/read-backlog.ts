/** Reads a daemon's backlog from its event stream, for the comparisons with the backups. */
import {
  isAlarming,
  positionKey,
  positions,
  readEvents,
  readStreamFiles,
  streamFacts,
  type Bus,
  type EventRead,
} from '@etcd-ops/bus';
import { EtcdOpsError, RevisionDigest, type RowBlock } from '@etcd-ops/core';

/** The last revision that a daemon has recorded as uploaded. */
export interface Uploaded {
  timeline: number;
  revision: number;
}

/** An event stream that was set aside. */
export interface StreamFiles {
  path: string;
  uploaded: Uploaded | undefined;
}

export type Stream = ({ bus: Bus } | { files: StreamFiles }) & {
  cluster: string;
  signal?: AbortSignal | undefined;
};

/** Consecutive revisions that were captured without a `start` event between them, and so come from one history of etcd. */
export interface Run {
  timeline: number;
  first: number;
  last: number;
  /** The stream sequence of the run's first message. An earlier run may have the same revisions. */
  sequence?: number;
}

export type Row = [key: Buffer, value: Buffer];

/** Yields all events of the stream. `onUnread` is called if damaged or unknown messages are skipped. */
export async function* readStream(stream: Stream, onUnread?: () => void): AsyncGenerator<EventRead> {
  const { cluster, signal } = stream;
  if ('files' in stream) {
    for await (const found of readStreamFiles(stream.files.path)) {
      signal?.throwIfAborted();
      if (found instanceof EtcdOpsError || found.cluster !== cluster) onUnread?.();
      else yield found.event;
    }
    return;
  }
  const { bus } = stream;
  const facts = await streamFacts(bus, cluster);
  yield* readEvents(bus, cluster, {
    from: facts.firstSequence,
    to: facts.lastSequence,
    facts,
    onSkipped: (skipped) => {
      if (isAlarming(skipped)) onUnread?.();
    },
    ...(signal && { signal }),
  });
}

export async function readUploaded(stream: Stream): Promise<Uploaded | undefined> {
  if ('files' in stream) return stream.files.uploaded;
  const position = (await positions(stream.bus).get(positionKey(stream.cluster)))?.value;
  return position && { timeline: position.timeline, revision: position.revision };
}

/** Returns the revisions that are not recorded as uploaded, and whether the stream also has messages that cannot be read. */
export async function readRuns(stream: Stream): Promise<{ runs: Run[]; hasUnreadMessages: boolean }> {
  const uploaded = (await readUploaded(stream)) ?? { timeline: 0, revision: 0 };
  const runs: Run[] = [];
  let run: Run | undefined;
  let hasUnreadMessages = false;
  for await (const { timeline, sequence, rows } of readStream(stream, () => (hasUnreadMessages = true))) {
    // A `start` event has no rows, and ends the current run.
    if (rows === undefined) run = undefined;
    if (rows === undefined || timeline < uploaded.timeline) continue;
    // Skip the rows that have been uploaded.
    const firstNewRow = rows.firstRowAbove(timeline === uploaded.timeline ? uploaded.revision : 0);
    if (firstNewRow === rows.rowCount) continue;
    if (run === undefined) runs.push((run = { timeline, first: rows.main(firstNewRow), last: 0, sequence }));
    run.last = rows.main(rows.rowCount - 1);
  }
  return { runs, hasUnreadMessages };
}

/** Yields the rows of a run. It reads the stream from its beginning. */
export async function* rowsOfRun(stream: Stream, run: Run): AsyncGenerator<Row> {
  for await (const event of readStream(stream)) {
    if (event.kind !== 'rows' || event.timeline !== run.timeline || event.sequence < (run.sequence ?? 0)) continue;
    yield* rowsFrom(event.rows!, run.first, run.last);
    if (event.last >= run.last) return;
  }
}

/** Returns the digest of all rows of a run, or undefined if the stream has none. */
export async function digestOfRows(stream: Stream, run: Run): Promise<string | undefined> {
  const digest = new RevisionDigest();
  for await (const row of rowsOfRun(stream, run)) digest.update(...row);
  return digest.rowCount === 0 ? undefined : digest.hex();
}

/** Yields the rows of the revisions `first` to `last`. */
export function* rowsFrom(block: RowBlock, first: number, last = Number.MAX_SAFE_INTEGER): Generator<Row> {
  const end = block.firstRowAbove(last);
  for (let row = block.firstRowAbove(first - 1); row < end; row++) yield [block.key(row), block.value(row)];
}
