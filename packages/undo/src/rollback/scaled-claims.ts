import { claimKeysOf, fieldAt, locateIn, referencesOf } from '@etcd-ops/kubernetes/objects';
import { openValue } from '../undelete/decode-key.ts';
import type { ReadableStore } from '../undelete/target-store.ts';
import type { UndeleteOptions } from '../undelete/undelete-types.ts';
import type { Removal, RollbackStep } from './rollback-types.ts';

/** Returns the PersistentVolumeClaims that Kubernetes would delete if a rollback scaled down a StatefulSet with `whenScaled: Delete`. */
export async function claimsLostByScaling(
  { key, object, value, today }: RollbackStep,
  store: ReadableStore,
  { encryption, registryPrefixes }: UndeleteOptions,
): Promise<Removal[]> {
  if (object?.kind !== 'StatefulSet' || value === undefined || today === undefined) return [];
  const [now, afterwards] = [openValue(key, today.value, encryption).stored, openValue(key, value, encryption).stored];
  if (!('object' in now && 'object' in afterwards)) return [];
  if (fieldAt(afterwards.object, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenScaled') !== 'Delete') return [];
  const staying = new Set([
    ...claimKeysOf(object, afterwards.object),
    ...referencesOf(object, now.object).map((one) => one.key),
  ]);
  const surplus = claimKeysOf(object, now.object).filter((name) => !staying.has(name));
  const live = await store.read(surplus.map((name) => Buffer.from(name, 'latin1')));
  return [...live].map(([name, claim]) => ({
    key: Buffer.from(name, 'latin1'),
    object: locateIn(name, registryPrefixes),
    today: claim,
    guard: 'claims',
    goesWith: key,
  }));
}
