import { canOpenNewest, type Identities, type ObjectStore } from '@etcd-ops/core';
import type { BackupFacts } from './backup-facts.ts';
import { KEYLESS_MS, UNPROVEN_MS } from './health-limits.ts';

/** A restorer's access to its decryption keys and to proofs. Neither function may reject. */
export interface Prover {
  identities: () => Promise<Identities | undefined>;
  /** It is absent when proofs are switched off. */
  orderProof?: ((hasKey: boolean) => Promise<void>) | undefined;
}

/**
 * Checks whether this restorer can decrypt the backups, and updates `sealed` accordingly. Other hosts learn that only from
 * recorded proofs. So a proof is ordered if the key has arrived since the last one failed, or if no proof has recorded its
 * absence yet.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function reviewKey(
  store: ObjectStore,
  sealed: BackupFacts['sealed'],
  { cluster, prover, nowMs, signal }: { cluster: string; prover: Prover; nowMs: number; signal: AbortSignal },
): Promise<{ lacksKey: boolean; sealed: BackupFacts['sealed'] }> {
  if (sealed === undefined) return { lacksKey: false, sealed };
  const identities = await prover.identities();
  if (nowMs - sealed.decryptedMs <= UNPROVEN_MS) return { lacksKey: identities === undefined, sealed };
  const hasKey = identities !== undefined && (await canOpenNewest(store, cluster, identities, { signal })).opens;
  const isRefused = sealed.refusedMs > sealed.decryptedMs;
  const isOutdated = hasKey ? isRefused : !isRefused && nowMs - sealed.sinceMs > KEYLESS_MS;
  if (!isOutdated || prover.orderProof === undefined) return { lacksKey: !hasKey, sealed };
  await prover.orderProof(hasKey);
  return { lacksKey: !hasKey, sealed: { ...sealed, refusedMs: hasKey ? 0 : nowMs } };
}
