import { EtcdOpsError } from '../base/errors.ts';
import { fetchAll } from '../base/prefetch.ts';
import { decryptBuffer, encryptBuffer } from '../formats/encryption/age-buffer.ts';
import { AGE_HEADER_BYTES_MAX } from '../formats/encryption/age-header.ts';
import type { Identities } from '../formats/encryption/identities.ts';
import { leaseObjectKey } from './keys/object-key.ts';
import { encryptionOfPacking, type Packing } from './packing.ts';
import type { LeaseEntry } from './inventory.ts';
import { blaming } from '../base/damaged-object.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import {
  decodeLeaseObject,
  encodeLeaseObject,
  LEASE_OBJECT_BYTES_MAX,
  leaseObjectTag,
} from '../formats/lease-object/lease-object.ts';
import type { LeaseObject } from '../formats/lease-object/lease-object.ts';

/** The maximum stored size of a lease object. It includes the small overhead that encryption with age adds. */
const STORED_BYTES_MAX = LEASE_OBJECT_BYTES_MAX + LEASE_OBJECT_BYTES_MAX / 1024 + 2 * AGE_HEADER_BYTES_MAX;

/** Returns the key of a lease object. The key is derived from the content, so two writers with the same records use the same key. */
export function nameOfLeases(cluster: string, object: LeaseObject, packing: Packing): string {
  const { timeline, revision, observedMs } = object;
  const tag = leaseObjectTag(object);
  return leaseObjectKey({ cluster, timeline, revision, observedMs, tag, ...encryptionOfPacking(packing) });
}

/**
 * Uploads a lease object unless it exists. The name is derived from the content, so an existing object has the same records. It is an error
 * if an existing unencrypted object is damaged.
 * @throws EtcdOpsError OBJECT_DAMAGED, STORE_..., CANCELLED.
 */
export async function putLeases(
  store: ObjectStore,
  key: string,
  object: LeaseObject,
  { packing, signal }: { packing: Packing; signal?: AbortSignal | undefined },
): Promise<{ outcome: 'created' | 'equal'; storedBytes: number }> {
  const { codec, compressionLevel, recipients } = packing;
  const plain = encodeLeaseObject(object, codec, compressionLevel);
  const stored = recipients === undefined ? plain : await encryptBuffer(plain, recipients);
  const cancel = signal === undefined ? {} : { signal };
  if ((await store.put(key, stored, { ifAbsent: true, ...cancel })) === 'created') {
    return { outcome: 'created', storedBytes: stored.length };
  }
  // The object exists already. Check that it is intact, unless that would need the decryption key.
  if (recipients === undefined) {
    await blaming(key, async () => {
      decodeLeaseObject(await store.get(key, { bytesMax: STORED_BYTES_MAX, ...cancel }));
    });
  }
  return { outcome: 'equal', storedBytes: stored.length };
}

/** Reads and checks a lease object. Damage is thrown as a `DamagedObjectError`. */
export async function readStoredLeases(
  store: ObjectStore,
  entry: LeaseEntry,
  { identities, signal }: { identities?: Identities | undefined; signal?: AbortSignal | undefined } = {},
): Promise<LeaseObject> {
  return await blaming(entry.key, async () => {
    const cancel = signal === undefined ? {} : { signal };
    const stored = await store.get(entry.key, { bytesMax: STORED_BYTES_MAX, ...cancel });
    const plain = entry.encryption === undefined ? stored : await decryptBuffer(entry.key, stored, identities);
    const object = decodeLeaseObject(plain);
    const { timeline, revision, observedMs } = object;
    if (timeline !== entry.timeline || revision !== entry.revision || observedMs !== entry.observedMs) {
      throw new EtcdOpsError('OBJECT_DAMAGED', { message: 'its content does not match its name' });
    }
    return object;
  });
}

/** Reads several lease objects in parallel, and returns them in order. Unusable objects are passed to `onError` and skipped. */
export async function readAllLeases(
  store: ObjectStore,
  entries: readonly LeaseEntry[],
  options: {
    identities?: Identities | undefined;
    signal?: AbortSignal | undefined;
    /** Called for each unusable object. It must rethrow any error that should stop the reading. */
    onError: (entry: LeaseEntry, error: unknown) => void;
  },
): Promise<LeaseObject[]> {
  const read = (entry: LeaseEntry): Promise<LeaseObject | undefined> =>
    readStoredLeases(store, entry, options).catch((error: unknown) => {
      options.onError(entry, error);
      return undefined;
    });
  const found = await fetchAll(entries, read);
  return found.filter((object) => object !== undefined);
}
