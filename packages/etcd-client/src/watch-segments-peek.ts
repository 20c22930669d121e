import { ByteReader } from './wire/byte-reader.ts';
import { emptyFacts, readFact, RESPONSE_EVENT, WatchScanner, type WatchResponseFacts } from './wire/watch-scanner.ts';

/** The metadata of a WatchResponse without its events. It identifies the watch and the last revision in the response. */
export interface WatchPeek extends WatchResponseFacts {
  /** The main revision of its last event; 0 when it has none. */
  lastMain: number;
}

/**
 * Reads the metadata and the last revision of a WatchResponse, so that `SegmentedWatch` can order responses. It skips the events by their
 * lengths, and decodes only the last event.
 * @param begun The metadata from the earlier parts of the same response.
 * @throws EtcdOpsError ETCD_FAILED if the bytes are malformed.
 */
export function peekWatchResponse(message: Buffer, begun = emptyFacts()): WatchPeek {
  const facts = { ...begun, eventCount: 0 };
  const reader = new ByteReader(message);
  let lastStart = 0;
  let lastEnd = 0;
  while (!reader.done) {
    const start = reader.position;
    const tag = reader.tag();
    if (tag === RESPONSE_EVENT) {
      reader.skipBytesField();
      facts.eventCount++;
      lastStart = start;
      lastEnd = reader.position;
    } else {
      readFact(facts, reader, tag);
    }
  }
  let lastMain = 0;
  if (lastEnd > 0) {
    // Decode only the last event. In protobuf, the bytes of that one field are a valid WatchResponse by themselves.
    new WatchScanner({
      row: (main) => {
        lastMain = main;
      },
    }).scan(message.subarray(lastStart, lastEnd));
  }
  return { ...facts, lastMain };
}
