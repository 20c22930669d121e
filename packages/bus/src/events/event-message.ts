import { EtcdOpsError, type Capture, type RowBlock, type LeaseRecord, type Revision } from '@etcd-ops/core';

/**
 * The changes captured from etcd in the complete revisions `first` to `last`. If the event has no rows and carries only lease TTLs, `first`
 * equals `last` + 1.
 */
export interface RowsEvent {
  kind: 'rows';
  timeline: number;
  clusterId: bigint;
  first: Revision;
  last: Revision;
  rowBlock: Buffer;
  leases: LeaseRecord[];
  /** Time at which the watcher received the last row, ms since the epoch. */
  observedMs: number;
  /** What the watcher knows about a pause before these rows. Versions up to 0.11 do not send it. */
  capture?: Capture;
  /** The `RevisionDigest` of the rows in revision `last`, or null if the digest is unknown. */
  digest: string | null;
  digestRows: number;
  /**
   * The revision up to which all lease TTLs have been captured. If a key was written with a lease at or before this revision, the lease's
   * TTL is in this message or an earlier message. The field is absent if the revision is unknown. When capturing resumes after this
   * message, etcd is asked again for the TTLs of the leases that later revisions use.
   */
  leasesAskedTo?: Revision;
}

export const START_CAUSES = ['first', 'fork', 'gap', 'resume', 'caught-up'] as const;
export type StartCause = (typeof START_CAUSES)[number];

/**
 * A marker in the event stream, which announces that the following rows begin at `revision` + 1. The rows before the marker ended at
 * revision `after`. The marker has one of these causes:
 * - `first`: nothing was captured before.
 * - `fork`: etcd's history has diverged, for example after a restore, so a new timeline begins.
 * - `gap`: etcd compacted the revisions (after, revision] before they were captured.
 * - `resume`: NATS lost the stream or its newest messages, so rows continue after the last uploaded revision.
 * - `caught-up`: the rows of (after, revision] were extracted from a full snapshot and are in the repository, so nothing is missing.
 */
export interface StartEvent {
  kind: 'start';
  timeline: number;
  clusterId: bigint;
  revision: Revision;
  digest: string | null;
  cause: StartCause;
  after?: Revision;
  compacted?: Revision;
  observedMs: number;
  leasesAskedTo?: Revision;
}

export type EventMessage = RowsEvent | StartEvent;

/** The headers of an event message. They are enough for `acceptEvent` to decide whether readers accept the message. */
export interface EventHeaders {
  kind: EventMessage['kind'];
  /** Random ID of the `EventWriter` that published the message, as 32 hex digits. Each newly opened `EventWriter` gets a new ID. */
  epoch: string;
  timeline: number;
  clusterId: bigint;
  /** The first revision in the message. A start event has no rows, so its `first` is its revision plus 1. */
  first: Revision;
  /** The last captured revision, including this message. For a start event, this is the event's revision. */
  last: Revision;
  rowCount: number;
  leaseCount: number;
  digest: string | null;
  digestRows: number;
  observedMs: number;
  capture?: Capture;
  cause?: StartCause;
  after?: Revision;
  compacted?: Revision;
  leasesAskedTo?: Revision;
  /** A large event is split into several NATS messages, called parts. This is the number of this part, counted from 1. */
  part: number;
  parts: number;
  /** Payload bytes of all parts together. */
  payloadBytes: number;
}

export function headersOf(message: EventMessage, epoch: string, payloadBytes: number, parts: number): EventHeaders {
  const { kind, timeline, clusterId, digest, observedMs } = message;
  const leasesAsked = message.leasesAskedTo === undefined ? {} : { leasesAskedTo: message.leasesAskedTo };
  const common = { epoch, timeline, clusterId, digest, observedMs, part: 1, parts, payloadBytes, ...leasesAsked };
  if (message.kind === 'rows') {
    const { first, last, digestRows, capture } = message;
    // A row block begins with its number of rows.
    const counts = { rowCount: message.rowBlock.readUInt32LE(0), leaseCount: message.leases.length };
    return { kind, ...common, ...counts, first, last, digestRows, ...(capture && { capture }) };
  }
  return {
    kind,
    ...common,
    first: message.revision + 1,
    last: message.revision,
    digestRows: 0,
    rowCount: 0,
    leaseCount: 0,
    cause: message.cause,
    ...(message.after === undefined ? {} : { after: message.after }),
    ...(message.compacted === undefined ? {} : { compacted: message.compacted }),
  };
}

export function startOf(headers: EventHeaders): StartEvent {
  if (headers.cause === undefined) throw invalid('a start message has no cause');
  return {
    kind: 'start',
    timeline: headers.timeline,
    clusterId: headers.clusterId,
    revision: headers.last,
    digest: headers.digest,
    cause: headers.cause,
    observedMs: headers.observedMs,
    ...(headers.after === undefined ? {} : { after: headers.after }),
    ...(headers.compacted === undefined ? {} : { compacted: headers.compacted }),
  };
}

/** Checks that the rows are whole revisions, contiguous from `first` to `last`. A missing revision would otherwise be lost unnoticed. */
export function assertContiguous(rows: RowBlock, first: Revision, last: Revision): void {
  if (rows.rowCount === 0) {
    if (first !== last + 1) throw invalid(`it has no rows for the revisions ${first} to ${last}`);
    return;
  }
  let expected = first;
  for (let row = 0; row < rows.rowCount; row++) {
    // A row has the same revision as the row before it, or the next one. The first row must have the revision `first`.
    const actual = rows.main(row);
    if (actual === expected) continue;
    if (actual !== expected + 1 || row === 0) throw invalid(`row ${row} has the revision ${actual} after ${expected}`);
    expected = actual;
  }
  if (expected !== last) throw invalid(`its rows end at revision ${expected} instead of ${last}`);
}

export function invalid(rule: string): EtcdOpsError {
  return new EtcdOpsError('BUS_MESSAGE_INVALID', { message: `Event message: ${rule}` });
}
