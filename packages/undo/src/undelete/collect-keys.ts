import { asBuffer, EtcdOpsError, type KeyRange, type KeyValue, type Moment } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import { isBeingDeleted, isUninstalling } from '@etcd-ops/kubernetes/objects';
import { relatedKeys } from './collect-related.ts';
import type { PlanShare } from './plan-memory.ts';
import { decodeKey, plainValue, type DecodedKey, type KeyRole } from './decode-key.ts';
import { nameOfKey } from './undelete-types.ts';

/** The maximum total size of the selected keys and values, which are all held in memory. */
const PAST_BYTES_MAX = 1024 ** 3;
/**
 * Measured values for estimating memory use. Each key adds a fixed number of bytes, and a decoded object takes a multiple of its stored
 * size.
 */
const MEMORY_BYTES_PER_KEY = 300;
const OBJECT_MEMORY_FACTOR = 3;

/** Read access to the keys of a cluster at one revision of its backups. */
export type ReadableMoment = Pick<Moment, 'get' | 'range' | 'versions'>;

export interface RangeSelection {
  ranges: readonly KeyRange[];
  /** Filters the keys in the ranges; gets the key's bytes as latin1 text. */
  isSelected: (key: string) => boolean;
  registryPrefixes: readonly string[];
}

interface CollectOptions {
  /** A memory budget, for a process that also serves other requests. */
  memory?: Pick<PlanShare, 'take'> | undefined;
  encryption?: EncryptionConfig | undefined;
  /**
   * If true, an object that was waiting for its finalizers is read as it was at that point in time. By default, its last version from
   * before the deletion began is read.
   */
  keepsDeleting?: boolean | undefined;
  /**
   * If true, the PersistentVolumeClaims of the selected workloads are not added to the selection. Exported manifests and copied objects do
   * not need those claims, because they do not reuse the original disks.
   */
  isCopy?: boolean | undefined;
}

/**
 * Reads the selected keys at a point in time, and the objects related to them. Each object is read as it was before its deletion began.
 * @throws EtcdOpsError LIMIT_EXCEEDED or PLANS_BUSY when they do not fit into memory.
 */
export async function collectKeys(
  moment: ReadableMoment,
  selection: RangeSelection,
  { memory, encryption, keepsDeleting = false, isCopy = false }: CollectOptions = {},
): Promise<DecodedKey[]> {
  const { ranges, isSelected, registryPrefixes } = selection;
  const saved = new Map<string, DecodedKey>();
  let bytes = 0;
  const decode = ({ key, value, modRevision, createRevision, lease }: KeyValue): DecodedKey =>
    decodeKey(
      { key: asBuffer(key), value: asBuffer(value), modRevision, createRevision, lease },
      registryPrefixes,
      encryption,
    );
  const add = async (found: KeyValue, role?: KeyRole): Promise<void> => {
    const one = decode(found);
    // Count the uncompressed size, because a compressed object is kept in memory and written back uncompressed.
    // `stored` is undefined for a plain key.
    const valueBytes = (one.stored === undefined ? one.value : plainValue(one)).length;
    bytes += found.key.length + valueBytes;
    if (bytes > PAST_BYTES_MAX) throw tooLargeError();
    const valueMemory = valueBytes * (one.stored === undefined ? 1 : OBJECT_MEMORY_FACTOR);
    memory?.take(MEMORY_BYTES_PER_KEY + found.key.length + valueMemory);
    const keepsThisVersion = keepsDeleting && one.stored !== undefined && isBeingDeleted(one.stored);
    const version = keepsThisVersion ? one : await versionBeforeDeletion(one, moment, decode);
    saved.set(nameOfKey(found.key), role === undefined ? version : { ...version, role });
  };
  for (const range of ranges) {
    for await (const found of moment.range(range)) if (isSelected(nameOfKey(found.key))) await add(found);
  }
  const objects = [...saved.values()].filter((one) => one.location !== undefined);
  for await (const [found, role] of relatedKeys(objects, {
    moment,
    registryPrefixes,
    read: decode,
    withClaims: !isCopy,
  })) {
    if (!saved.has(nameOfKey(found.key))) await add(found, role);
  }
  return [...saved.values()];
}

/**
 * Returns the version of an object from before its deletion began. An object that was waiting for finalizers would be deleted again as soon
 * as it is restored.
 */
async function versionBeforeDeletion(
  saved: DecodedKey,
  moment: ReadableMoment,
  read: (found: KeyValue) => DecodedKey,
): Promise<DecodedKey> {
  if (!hasDeletionBegun(saved)) return saved;
  for await (const { put } of moment.versions(saved.key)) {
    // Stop going backwards at a tombstone. Any version before the tombstone belongs to an earlier object with the same name.
    if (put === undefined) break;
    const older = read(put);
    if (!hasDeletionBegun(older)) return older;
  }
  return saved;
}

function hasDeletionBegun({ stored }: DecodedKey): boolean {
  return stored !== undefined && (isBeingDeleted(stored) || isUninstalling(stored));
}

function tooLargeError(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The selected keys are together larger than ${PAST_BYTES_MAX / 1024 ** 3} GiB`,
      zh: `所选的 key 超过 ${PAST_BYTES_MAX / 1024 ** 3} GiB`,
    },
    remedy: {
      en: 'Restore the keys in several smaller selections: by namespace, kind or prefix.',
      zh: '请按命名空间、类型或前缀分批恢复。',
    },
  });
}
