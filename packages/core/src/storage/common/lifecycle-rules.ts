import type { LifecycleRule } from './object-store.ts';

/** Storage classes of S3 and OSS whose objects must be restored before they can be read. */
const ARCHIVES = ['GLACIER', 'DEEP_ARCHIVE', 'Archive', 'ColdArchive', 'DeepColdArchive'];

/**
 * Returns the storage class transition that affects a restore most. That is a transition to an archive class if there is one, and otherwise
 * the first transition.
 */
export function worstTransition<Transition extends { storageClass: string | undefined }>(
  transitions: readonly Transition[],
): Transition | undefined {
  return transitions.find(({ storageClass = '' }) => ARCHIVES.includes(storageClass)) ?? transitions[0];
}

type Found = { [Field in keyof LifecycleRule]: LifecycleRule[Field] | undefined };

/** Returns a bucket lifecycle rule without its undefined fields. */
export function definedOnly(found: Found & Pick<LifecycleRule, 'id' | 'prefix'>): LifecycleRule {
  const set = Object.entries(found).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(set), id: found.id, prefix: found.prefix };
}
