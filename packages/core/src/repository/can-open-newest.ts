import { isEtcdOpsError, type EtcdOpsError } from '../base/errors.ts';
import { fetchAll } from '../base/prefetch.ts';
import { assertOpens } from '../formats/encryption/age-source.ts';
import type { Identities } from '../formats/encryption/identities.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { storedDeltaSource } from './delta-source.ts';
import type { DeltaEntry, FullEntry, Inventory } from './inventory.ts';
import { readInventory } from './read-inventory.ts';
import { planRestore, type RestorePlan } from './planning/plan-restore.ts';

export interface NewestOpens {
  /** Whether the given private keys decrypt all objects that a restore of the newest backup needs. It is true if none is encrypted. */
  opens: boolean;
  full: string;
  /** The key of the newest delta. It is absent if nothing has changed since the full snapshot. */
  newestDelta?: string;
  encrypted: boolean;
  /** Fingerprints of the recipients for which the full snapshot is encrypted. */
  recipients: readonly string[];
  /** A description of the problem for users, which names the object and the required encryption key. */
  reason?: string;
}

/**
 * Checks whether the given identities can decrypt the newest backup. It reads only the headers of the full snapshot, and of the first and
 * last delta after it. The other deltas were written between those two, and are assumed to use the same keys.
 * @throws EtcdOpsError NO_BACKUP, STORE_FAILED, CANCELLED. A damaged header is reported in `reason`, not thrown.
 */
export async function canOpenNewest(
  store: ObjectStore,
  cluster: string,
  identities: Identities | undefined,
  options: { inventory?: Inventory | undefined; signal?: AbortSignal | undefined } = {},
): Promise<NewestOpens> {
  const inventory = options.inventory ?? (await readInventory(store, cluster, options));
  const { full, deltas } = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
  const newest = deltas.at(-1);
  const toCheck = encryptedEnds({ full, deltas });
  const facts = {
    full: full.key,
    ...(newest === undefined ? {} : { newestDelta: newest.key }),
    encrypted: toCheck.length > 0,
    recipients: full.manifest.encryption?.recipients ?? [],
  };
  try {
    await fetchAll(
      toCheck,
      (entry, signal) => assertOpens(entry.key, storedDeltaSource(store, entry, signal), identities),
      options,
    );
  } catch (error) {
    if (!isObjectProblem(error)) throw error;
    return { ...facts, opens: false, reason: error.message };
  }
  return { ...facts, opens: true };
}

/**
 * Checks that the identities can decrypt the objects of a restore plan. Damaged objects are ignored, because a restore may be able to use
 * other objects instead.
 * @throws EtcdOpsError IDENTITY_MISSING, STORE_..., CANCELLED.
 */
export async function requireIdentity(
  store: ObjectStore,
  plan: Pick<RestorePlan, 'full' | 'deltas'>,
  { identities, signal }: { identities: Identities | undefined; signal?: AbortSignal | undefined },
): Promise<void> {
  await fetchAll(encryptedEnds(plan), (entry) =>
    assertOpens(entry.key, storedDeltaSource(store, entry, signal), identities).catch((error: unknown) => {
      if (!isObjectProblem(error) || error.code === 'IDENTITY_MISSING') throw error;
    }),
  );
}

/** Returns the full snapshot, the last delta and the first delta, as far as they are encrypted. */
function encryptedEnds({ full, deltas }: Pick<RestorePlan, 'full' | 'deltas'>): (FullEntry | DeltaEntry)[] {
  return [full, ...deltas.slice(-1), ...deltas.slice(0, 1)].filter(isEncrypted);
}

function isEncrypted(entry: FullEntry | DeltaEntry): boolean {
  return 'manifest' in entry ? entry.manifest.encryption !== undefined : entry.encryption !== undefined;
}

function isObjectProblem(error: unknown): error is EtcdOpsError {
  return (
    isEtcdOpsError(error, 'IDENTITY_MISSING') ||
    isEtcdOpsError(error, 'OBJECT_DAMAGED') ||
    isEtcdOpsError(error, 'STORE_NOT_FOUND')
  );
}
