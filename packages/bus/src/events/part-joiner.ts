import { isEtcdOpsError } from '@etcd-ops/core';
import type { SkipReason } from './accept-event.ts';
import { decodeHeaders } from './event-codec.ts';
import type { EventHeaders } from './event-message.ts';
import { freeReceived } from './free-received.ts';
import type { StoredEvent } from './stored-message.ts';

/** An event whose parts have all been read. It has the headers, the stream sequences and the joined payload. */
export interface WholeEvent {
  headers: EventHeaders;
  firstSequence: number;
  lastSequence: number;
  payload?: Buffer;
}

export interface Skipped {
  reason: SkipReason;
  firstSequence: number;
  lastSequence: number;
  detail?: string;
}

/**
 * Reassembles events that were split into several parts to fit the server's size limit. An event is accepted only if all its parts are
 * consecutive. A writer that is replaced or disconnected may leave an event unfinished. The next writer then publishes the whole event
 * again.
 */
export class PartJoiner {
  readonly #trimmedBelow: number;
  /** The parts that have been read of an unfinished event. `next` is the stream sequence of its next part. */
  #unfinished: { headers: EventHeaders; firstSequence: number; next: number; payloads: Buffer[] } | undefined;

  /**
   * `trimmedBelow` is the first sequence that is still in the stream. After a purge, the stream may begin with the last part of a
   * multi-part message whose earlier parts are gone. If `trimmedBelow` is set, that incomplete message is still accepted. Its payload is
   * incomplete, so set the option only if you need nothing but the headers.
   */
  constructor(options: { trimmedBelow?: number } = {}) {
    this.#trimmedBelow = options.trimmedBelow ?? 0;
  }

  /**
   * Adds the next stored message. Returns the event that it completes, if any, and the parts that had to be skipped.
   * @throws EtcdOpsError BUS_VERSION_UNKNOWN
   */
  push(stored: StoredEvent): { whole?: WholeEvent; skipped?: Skipped } {
    let headers: EventHeaders;
    try {
      headers = decodeHeaders(stored.headers);
    } catch (error) {
      // This message has a newer format. Skipping it would lose its rows, so fail, and leave the stream to a newer version of etcd-ops.
      if (isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) throw error;
      this.#unfinished = undefined;
      const detail = error instanceof Error ? error.message : String(error);
      const { sequence } = stored;
      return { skipped: { reason: 'invalid', firstSequence: sequence, lastSequence: sequence, detail } };
    }
    const payloads = stored.payload === undefined ? [] : [stored.payload];
    const open = this.#unfinished;
    if (open !== undefined && isNextPart(open, headers, stored.sequence)) {
      open.payloads.push(...payloads);
      open.next++;
      return headers.part === headers.parts ? this.#finish(stored.sequence) : {};
    }
    // The message does not continue the unfinished event, so that event is skipped, and a new one must begin with its first part.
    const unfinished = this.end();
    const skipped = unfinished === undefined ? {} : { skipped: unfinished };
    const isFirstInStream = stored.sequence === this.#trimmedBelow;
    if (headers.part !== 1 && !isFirstInStream) {
      return {
        skipped: {
          reason: 'incomplete',
          firstSequence: unfinished?.firstSequence ?? stored.sequence,
          lastSequence: stored.sequence,
        },
      };
    }
    // For an event whose first parts were purged, this is the sequence that its first part had.
    const firstSequence = stored.sequence - headers.part + 1;
    this.#unfinished = { headers, firstSequence, next: stored.sequence + 1, payloads };
    return headers.part === headers.parts ? { ...this.#finish(stored.sequence), ...skipped } : skipped;
  }

  /** Discards the parts of an incomplete message, if there are any. */
  end(): Skipped | undefined {
    const group = this.#unfinished;
    this.#unfinished = undefined;
    if (group === undefined) return undefined;
    return { reason: 'incomplete', firstSequence: group.firstSequence, lastSequence: group.next - 1 };
  }

  #finish(lastSequence: number): { whole: WholeEvent } {
    const { headers, firstSequence, payloads } = this.#unfinished!;
    this.#unfinished = undefined;
    const payload = payloads.length === 1 ? payloads[0]! : joinReceived(payloads);
    return { whole: { headers, firstSequence, lastSequence, ...(payloads.length === 0 ? {} : { payload }) } };
  }
}

/** Joins the parts and frees their memory, since nothing else refers to them. */
function joinReceived(payloads: Buffer[]): Buffer {
  const payload = Buffer.concat(payloads);
  for (const part of payloads) freeReceived(part);
  return payload;
}

function isNextPart(
  group: { headers: EventHeaders; firstSequence: number; next: number },
  part: EventHeaders,
  sequence: number,
): boolean {
  const { headers } = group;
  return (
    sequence === group.next &&
    part.part === sequence - group.firstSequence + 1 &&
    part.parts === headers.parts &&
    part.epoch === headers.epoch &&
    part.first === headers.first &&
    part.last === headers.last
  );
}
