import { carryHostFiles, EtcdOpsError, type FullManifest, type Packing, type RestorePlan } from '@etcd-ops/core';
import { buildCompacted, buildInterim, type BuildOptions, type BuiltStore } from './build-compacted.ts';
import { refuseDoubts } from './refuse-doubts.ts';
import { storeFull } from './store-full.ts';

export interface StoreCompactedOptions extends BuildOptions {
  packing: Packing;
  /** See `interim` in the manifest. */
  isInterim?: boolean;
  /** A time at which the cluster is known to have had this state. The caller sets it if the source backups may have later timestamps. */
  reachedByMs?: number | undefined;
}

export interface CompactedFull extends Pick<BuiltStore, 'plan' | 'report'> {
  key: string;
  manifest: FullManifest;
}

/**
 * Combines a chain into a new full snapshot. It restores the chain in a temporary directory, compacts the database, writes a file without
 * free pages, verifies that file and uploads it. Nothing is deleted.
 * @throws EtcdOpsError of restore, compaction and the store; PROOF_FAILED if a source object has failed verification; USAGE if encrypted
 * backups would be stored unencrypted.
 */
export async function storeCompacted(options: StoreCompactedOptions): Promise<CompactedFull> {
  const { built, ...stored } = await buildAndStore(options, buildCompacted);
  return { ...stored, plan: built.plan, report: built.report };
}

/** Works like `storeCompacted`, but builds an interim full snapshot, which needs fewer writes to disk. */
export async function storeInterim(options: StoreCompactedOptions): Promise<Pick<CompactedFull, 'key' | 'manifest'>> {
  return await buildAndStore({ ...options, isInterim: true }, buildInterim);
}

async function buildAndStore<Built extends Omit<BuiltStore, 'report'>>(
  options: StoreCompactedOptions,
  build: (options: BuildOptions) => Promise<Built>,
): Promise<{ key: string; manifest: FullManifest; built: Built }> {
  refuseDoubts(options.plan, options.inventory);
  refusePlainCopy(options.plan, options.packing);
  const built = await build(options);
  const stored = await storeFull({ ...options, built });
  await carryHostFiles(options.store, built.plan.full, stored.key);
  return { ...stored, built };
}

/** Refuses to store encrypted data again without encryption, which would happen if the user forgot a flag. */
function refusePlainCopy({ full, deltas, cluster }: RestorePlan, { recipients }: Packing): void {
  const encrypted = full.manifest.encryption !== undefined || deltas.some(({ encryption }) => encryption !== undefined);
  if (!encrypted || recipients !== undefined) return;
  const to = full.manifest.encryption?.recipients.join(' and ') ?? 'recipients named in its deltas';
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The newest backup of ${cluster} is encrypted to ${to}, but the new full snapshot would be stored unencrypted`,
      zh: `${cluster} 的最新备份已加密给 ${to}，而新的全量备份将不加密`,
    },
    remedy: {
      en: 'Give the same encryption recipients that the backups use, with --encryption-recipients or --encryption-recipients-file.',
      zh: '请像备份时一样指定接收者：--encryption-recipients 或 --encryption-recipients-file。',
    },
  });
}
