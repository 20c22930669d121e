import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  adoptForRestore,
  LocalStore,
  type Adopted,
  type AdoptScope,
  type ForeignRepository,
  type ObjectStore,
  makeScratch,
} from '@etcd-ops/core';
import type { RestoreContext } from './restore-request.ts';

export interface AdoptedRepository extends Adopted, AsyncDisposable {
  /** A repository in the format of etcd-ops. It is in a temporary directory, which is deleted on disposal. */
  store: ObjectStore;
}

/**
 * Converts another tool's backups into a temporary etcd-ops repository, so that the normal restore code can read them. `scope` selects the
 * part to convert. The cluster ID of such backups is unknown, and is recorded as 0.
 */
export async function adoptRepository(
  source: ObjectStore,
  repository: ForeignRepository,
  options: { scope: AdoptScope; tempDir?: string | undefined } & Pick<RestoreContext, 'signal' | 'onProgress'>,
): Promise<AdoptedRepository> {
  const { scope, tempDir, onProgress, signal } = options;
  const scratch = await makeScratch(tempDir);
  try {
    const scratchDir = join(scratch.path, 'work');
    await mkdir(scratchDir);
    const store = new LocalStore(join(scratch.path, 'repository'));
    const adopted = await adoptForRestore({
      source,
      repository,
      scope,
      store,
      scratchDir,
      signal,
      cluster: repository.inventory.cluster,
      clusterId: 0n,
      packing: { codec: 'none' },
      onObject: (done, total) => onProgress?.('translate', done, total),
    });
    return { ...adopted, store, [Symbol.asyncDispose]: async () => await scratch[Symbol.asyncDispose]() };
  } catch (error) {
    await scratch[Symbol.asyncDispose]();
    throw error;
  }
}
