import { canOpenNewest, type Identities, type ObjectStore } from '@etcd-ops/core';
import type { BackupFacts } from './backup-facts.ts';
import { KEYLESS_MS, UNPROVEN_MS } from '../health-limits.ts';

/** Functions of the restorer service that return its private keys (`identities`) and request a test restore. Neither may throw. */
export interface Prover {
  identities: () => Promise<Identities | undefined>;
  /** Requests a test restore. It is absent if test restores are disabled. */
  requestProof?: ((hasKey: boolean) => Promise<void>) | undefined;
}

/**
 * Checks whether this restorer service has the private key for the encrypted backups. Other hosts can learn that only from the results of
 * test restores, which are in the store. A new test restore is therefore requested whenever those results are outdated: the key has been
 * added since, or the key is missing and no result says so yet.
 *
 * `sealed` is undefined for unencrypted backups. Otherwise it holds when the backups began (`sinceMs`), when a test restore last decrypted
 * them (`decryptedMs`), and when a test restore last failed to decrypt them (`refusedMs`).
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function reviewKey(
  store: ObjectStore,
  sealed: BackupFacts['sealed'],
  { cluster, prover, nowMs, signal }: { cluster: string; prover: Prover; nowMs: number; signal: AbortSignal },
): Promise<{ lacksKey: boolean; sealed: BackupFacts['sealed'] }> {
  if (sealed === undefined) return { lacksKey: false, sealed };
  const identities = await prover.identities();
  // A missing key becomes a problem only `UNPROVEN_MS` after the last decryption (`judgeProofs`). Until then, the key is not tried.
  if (nowMs - sealed.decryptedMs <= UNPROVEN_MS) return { lacksKey: identities === undefined, sealed };
  const hasKey = identities !== undefined && (await canOpenNewest(store, cluster, identities, { signal })).opens;
  const isRefused = sealed.refusedMs > sealed.decryptedMs;
  const areResultsOutdated = hasKey ? isRefused : !isRefused && nowMs - sealed.sinceMs > KEYLESS_MS;
  if (!areResultsOutdated || prover.requestProof === undefined) return { lacksKey: !hasKey, sealed };
  await prover.requestProof(hasKey);
  // Anticipate the result of the requested test restore: it clears the failure (0) with the key, and records a new one without it.
  return { lacksKey: !hasKey, sealed: { ...sealed, refusedMs: hasKey ? 0 : nowMs } };
}
