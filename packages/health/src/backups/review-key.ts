import { canOpenNewest, type Identities, type ObjectStore } from '@etcd-ops/core';
import type { BackupFacts } from './backup-facts.ts';
import { KEYLESS_MS, UNPROVEN_MS } from '../health-limits.ts';

/** The restorer service's private keys (`identities`), and its way to request a proof, which is a test restore. Neither may reject. */
export interface Prover {
  identities: () => Promise<Identities | undefined>;
  /** It is absent when proofs are switched off. */
  orderProof?: ((hasKey: boolean) => Promise<void>) | undefined;
}

/**
 * Checks whether this restorer has the key for the encrypted backups. Other hosts learn that only from the proofs recorded in the store, so
 * a new proof is requested if those are outdated: the key has arrived since, or its absence is not recorded yet.
 * `sealed` is undefined for unencrypted backups. Otherwise it says when the backups began (`sinceMs`), when a proof last decrypted them
 * (`decryptedMs`), and when one last could not (`refusedMs`).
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
