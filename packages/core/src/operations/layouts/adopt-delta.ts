import { createHash, randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Packing } from '../../repository/packing.ts';
import { encryptionOfPacking } from '../../repository/packing.ts';
import { deltaKey } from '../../repository/keys/object-key.ts';
import { putDelta } from '../../repository/put-delta.ts';
import { blaming } from '../../base/damaged-object.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { EventScanner, type KeyEvent } from './event-scanner.ts';
import { eventsToDeltas } from './events-to-deltas.ts';
import { readDeltaJson, writeNewFile } from './foreign-bytes.ts';
import type { ForeignObject } from './foreign-repository.ts';

/** Another tool's delta that exceeds this size is imported as several etcd-ops deltas, because each of those is built in memory. */
const DELTA_BYTES_TARGET = 16 * 1024 * 1024;

/** The etcd-ops repository into which the backups of another tool are imported. */
export interface AdoptTarget {
  store: ObjectStore;
  cluster: string;
  clusterId: bigint;
  packing: Packing;
  /** The directory for temporary files. */
  scratchDir: string;
  signal?: AbortSignal | undefined;
}

/** The source of the backups to import: a store, or local files. */
export type ImportSource = Pick<ObjectStore, 'stream' | 'localPath'>;

export interface AdoptedDelta {
  keys: string[];
  first: number;
  last: number;
  rows: number;
}

/**
 * Imports a delta of the earlier Go implementation of etcd-ops or of gardener's etcd-backup-restore. The delta is verified against its own
 * SHA-256, and then converted change by change. The conversion is deterministic, so importing the same delta again changes nothing.
 * @throws DamagedObjectError naming the source delta; EtcdOpsError STORE_..., CANCELLED.
 */
export async function adoptDelta(
  source: ImportSource,
  object: ForeignObject,
  { store, cluster, clusterId, packing, scratchDir, signal }: AdoptTarget,
): Promise<AdoptedDelta> {
  const path = join(scratchDir, `delta-${randomUUID()}`);
  const { first, last, timeline } = object;
  const adopted: AdoptedDelta = { keys: [], first, last, rows: 0 };
  try {
    const chunks = source.stream(object.key, signal === undefined ? {} : { signal });
    await blaming(object.key, async () => {
      // Download the delta without decompressing it, because a few compressed megabytes could expand enough to fill the disk.
      await writeNewFile(chunks, path, signal);
      // Read the whole delta once to verify its hash, so that no part of a damaged delta is stored.
      for await (const _ of readDeltaJson(path, object.codec, signal));
    });
    const identity = {
      clusterId,
      timeline,
      epoch: epochOf(object.key),
      codec: packing.codec,
      ...(packing.compressionLevel === undefined ? {} : { compressionLevel: packing.compressionLevel }),
    };
    const pieces = eventsToDeltas(readEvents(readDeltaJson(path, object.codec, signal)), {
      identity,
      first,
      last,
      bytesMax: DELTA_BYTES_TARGET,
      signal,
    });
    for (;;) {
      const { value: delta, done } = await blaming(object.key, async () => await pieces.next());
      if (done === true) return adopted;
      const { firstRevision, lastRevision, lastObservedMs, rowCount } = delta.facts;
      const range = { first: firstRevision, last: lastRevision, lastObservedMs };
      const key = deltaKey({ cluster, timeline, ...range, ...encryptionOfPacking(packing) });
      await putDelta(store, key, delta, { recipients: packing.recipients, signal });
      adopted.keys.push(key);
      adopted.rows += rowCount;
    }
  } finally {
    await rm(path, { force: true });
  }
}

async function* readEvents(json: AsyncIterable<Buffer>): AsyncGenerator<KeyEvent, void, undefined> {
  const scanner = new EventScanner();
  for await (const chunk of json) yield* scanner.push(chunk);
  yield* scanner.finish();
}

/**
 * Returns the value for the `epoch` field of an imported delta. That field normally identifies the process that captured the changes. For
 * an imported delta, it is derived from the name of the original file.
 */
function epochOf(key: string): string {
  return createHash('sha256').update(key).digest('hex').slice(0, 32);
}
