import { explainByVersions, mayLieInVersions } from '@etcd-ops/actions/versions';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';

/** Adds to a failure about missing or damaged backups what the versions of the command's bucket show. */
export async function withVersions(error: unknown, options: Readonly<Record<string, unknown>>): Promise<unknown> {
  const { storageProvider = 'Local', clusterName: cluster, fromFile } = options;
  if (
    !mayLieInVersions(error) ||
    storageProvider === 'Local' ||
    typeof cluster !== 'string' ||
    fromFile !== undefined
  ) {
    return error;
  }
  if (options['versions'] === false) return error;
  try {
    // The command has closed its store by now, so this opens another one. Only failures pay for that.
    const { openChosenStore } = await import('../store/chosen-store.ts');
    const store = await openChosenStore(options as ChosenStoreOptions);
    try {
      return await explainByVersions(error, { store, cluster });
    } finally {
      await store.close?.();
    }
  } catch {
    // The first failure is the one to report.
    return error;
  }
}
