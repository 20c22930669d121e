import { RowBlock, RowBlockBuilder, type LeaseRecord, type Revision } from '@etcd-ops/core';
import { acceptEvent, type Expectation } from './accept-event.ts';
import { decodePayload } from './event-codec.ts';
import { assertContiguous, startOf, type EventHeaders, type EventMessage } from './event-message.ts';
import { freeReceived } from './free-received.ts';
import { PartJoiner, type Skipped, type WholeEvent } from './part-joiner.ts';
import type { StoredEvent } from './stored-message.ts';

export type EventRead = EventMessage & {
  /** Stream sequence of the first part. */
  sequence: number;
  /** The stream sequence of the message's last part. A delta must not end in the middle of a message, and neither must a purge. */
  lastPartSequence: number;
  /** The random id of the `EventWriter` that published the message, as 32 hex digits. */
  epoch: string;
  /** The parsed rows. The field is absent for a `start` event, which only marks where capturing continues. */
  rows?: RowBlock;
  /** Frees the memory of a large row block at once. The rows must not be read afterwards. */
  free?: () => void;
  /** Applies to a `start` event, which announces where capturing continues. False if some changes before that point were never captured. */
  contiguous: boolean;
};

/**
 * Turns the stored NATS messages of an event stream into decoded events. It joins messages that were split into parts, skips those that
 * `acceptEvent` rejects, and drops rows that the reader already has. A `start` event has no rows, and only says at which revision the
 * following rows begin.
 */
export class EventAssembler {
  readonly #joiner = new PartJoiner();
  #expected: Expectation | undefined;

  constructor(expected?: Expectation) {
    this.#expected = expected;
  }

  get expected(): Expectation | undefined {
    return this.#expected;
  }

  /** Adds the next stored message. Returns the event that it completes, if any, and the ranges that were skipped. */
  push(stored: StoredEvent): { event?: EventRead; skipped: Skipped[] } {
    const { whole, skipped } = this.#joiner.push(stored);
    const skippedParts = skipped === undefined ? [] : [skipped];
    if (whole === undefined) return { skipped: skippedParts };
    try {
      const result = this.#accept(whole);
      return 'reason' in result ? { skipped: [...skippedParts, result] } : { event: result, skipped: skippedParts };
    } catch (error) {
      const { firstSequence, lastSequence } = whole;
      const detail = error instanceof Error ? error.message : String(error);
      return { skipped: [...skippedParts, { reason: 'invalid', firstSequence, lastSequence, detail }] };
    }
  }

  /** Decodes a complete message, and advances the expected position only if the message is valid. */
  #accept(whole: WholeEvent): EventRead | Skipped {
    const { headers, firstSequence, lastSequence } = whole;
    const verdict = acceptEvent(this.#expected, headers);
    if (verdict.verdict === 'skip') return { reason: verdict.reason, firstSequence, lastSequence };
    const position = { sequence: firstSequence, lastPartSequence: lastSequence, epoch: headers.epoch };
    if (verdict.verdict === 'reset') {
      const event = { ...startOf(headers), ...position, contiguous: verdict.contiguous };
      this.#expected = verdict.next;
      return event;
    }
    const payload = whole.payload ?? Buffer.alloc(0);
    if (payload.length !== headers.payloadBytes) {
      const detail = `${payload.length} bytes instead of ${headers.payloadBytes}`;
      return { reason: 'invalid', firstSequence, lastSequence, detail };
    }
    const { rows, leases } = decodePayload(payload);
    assertContiguous(rows, headers.first, headers.last);
    this.#expected = verdict.next;
    const free = () => freeReceived(payload);
    return { ...rowsEvent(headers, rows, leases, verdict.keepFrom), ...position, contiguous: true, free };
  }
}

/** Builds the event from the rows at or above the revision `keepFrom`. The reader already has the earlier rows. */
function rowsEvent(
  headers: EventHeaders,
  rows: RowBlock,
  leases: LeaseRecord[],
  keepFrom: Revision,
): EventMessage & { rows: RowBlock } {
  const { timeline, clusterId, last, observedMs, digest, digestRows, capture } = headers;
  const common = { kind: 'rows', timeline, clusterId, leases, observedMs, ...(capture && { capture }) } as const;
  if (headers.first >= keepFrom) {
    return { ...common, first: headers.first, last, rowBlock: rows.bytes, rows, digest, digestRows };
  }
  const clipped = rowsFrom(rows, keepFrom);
  // The reader already has every key change in this message, so keep only the lease TTLs. Also drop the message's digest, which is the hash
  // of a revision that the reader already has.
  if (last < keepFrom) {
    return {
      ...common,
      first: keepFrom,
      last: keepFrom - 1,
      rowBlock: clipped.bytes,
      rows: clipped,
      digest: null,
      digestRows: 0,
    };
  }
  return { ...common, first: keepFrom, last, rowBlock: clipped.bytes, rows: clipped, digest, digestRows };
}

function rowsFrom(rows: RowBlock, revision: Revision): RowBlock {
  const builder = new RowBlockBuilder();
  for (let row = rows.firstRowAbove(revision - 1); row < rows.rowCount; row++) {
    builder.appendEncoded(rows.key(row), rows.value(row));
  }
  return RowBlock.parse(builder.take());
}
