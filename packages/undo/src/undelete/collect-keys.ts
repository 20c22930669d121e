import { asBuffer, keyAfter, type KeyRange, type KeyValue, type Moment } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import { isBeingDeleted, isUninstalling, locateIn } from '@etcd-ops/kubernetes/objects';
import { relatedKeys } from './collect-related.ts';
import { memoryOfSaved, memoryOfUnread } from './key-memory.ts';
import { withinMemory, type PlanShare } from './plan-memory.ts';
import { decodeKey, type DecodedKey, type KeyRole } from './decode-key.ts';
import { nameOfKey } from './undelete-types.ts';

/** Read access to the keys of a cluster at one revision of its backups. */
export type ReadableMoment = Pick<Moment, 'get' | 'range' | 'versions'> & Partial<Pick<Moment, 'keys'>>;

export interface RangeSelection {
  ranges: readonly KeyRange[];
  /** Filters the keys in the ranges; gets the key's bytes as latin1 text. */
  isSelected: (key: string) => boolean;
  registryPrefixes: readonly string[];
}

interface CollectOptions {
  memory?: PlanShare | undefined;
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
  options: CollectOptions = {},
): Promise<DecodedKey[]> {
  return await withinMemory(options.memory, (memory) => collect(moment, selection, { ...options, memory }));
}

async function collect(
  moment: ReadableMoment,
  selection: RangeSelection,
  { memory, encryption, keepsDeleting = false, isCopy = false }: CollectOptions & { memory: PlanShare },
): Promise<DecodedKey[]> {
  const { ranges, isSelected, registryPrefixes } = selection;
  const saved = new Map<string, DecodedKey>();
  const decode = ({ key, value, modRevision, createRevision, lease }: KeyValue): DecodedKey =>
    decodeKey(
      { key: asBuffer(key), value: asBuffer(value), modRevision, createRevision, lease },
      registryPrefixes,
      encryption,
    );
  const add = async (found: KeyValue, role?: KeyRole): Promise<void> => {
    const one = decode(found);
    const name = nameOfKey(found.key);
    if (!memory.take(memoryOfSaved(name, one))) return;
    const keepsThisVersion = keepsDeleting && one.stored !== undefined && isBeingDeleted(one.stored);
    const version = keepsThisVersion ? one : await versionBeforeDeletion(one, moment, decode);
    saved.set(name, role === undefined ? version : { ...version, role });
  };
  for (const range of ranges) {
    for await (const found of moment.range(range)) {
      if (isSelected(nameOfKey(found.key))) await add(found);
      if (!memory.isOver || moment.keys === undefined) continue;
      // The request will be refused, so the other keys are counted without their values. etcd does not report the size of a value.
      for await (const { key, storedBytes } of moment.keys({ from: keyAfter(asBuffer(found.key)), to: range.to })) {
        const name = nameOfKey(key);
        if (!isSelected(name)) continue;
        const valueBytes = storedBytes === 0 ? found.value.length : storedBytes - key.length;
        memory.take(memoryOfUnread(name, { valueBytes, isObject: locateIn(name, registryPrefixes) !== undefined }));
      }
      break;
    }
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
