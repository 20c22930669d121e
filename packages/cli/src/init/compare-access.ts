import { requireWritableStore } from '@etcd-ops/actions/check';
import { isEtcdOpsError, orError, type EtcdOpsError, type StoreSpec } from '@etcd-ops/core';
import { readStoredSpecs } from '@etcd-ops/daemon/stored-specs';
import type { LocalizedText } from '@etcd-ops/texts';
import { openGivenStore } from '../store/open-given-store.ts';

interface Trial {
  cluster: string;
  /** Whether a small object may be written and removed. It is false with --plan, which therefore does not test write access. */
  mayWrite: boolean;
  signal: AbortSignal;
}

/** Returns whether the store has backups of the cluster, or why it cannot be read. */
export async function findBackups(spec: StoreSpec, cluster: string): Promise<boolean | EtcdOpsError> {
  return await orError(async () => {
    await using store = await openGivenStore(spec);
    const folder = (await readStoredSpecs(store)).find((one) => one.cluster === cluster);
    return folder?.denial ?? folder !== undefined;
  });
}

/** Describes the access to the store that would be lost if the `offered` credentials replaced the `saved` ones, or returns undefined. */
export async function findLostAccess(
  saved: StoreSpec,
  offered: StoreSpec,
  trial: Trial,
): Promise<LocalizedText | undefined> {
  const { cluster } = trial;
  const hasBackupsOrError = await findBackups(offered, cluster);
  if (isEtcdOpsError(hasBackupsOrError)) {
    return {
      en: `they cannot read ${offered.bucket} (${hasBackupsOrError.code})`,
      zh: `它们无法读取 ${offered.bucket}（${hasBackupsOrError.code}）`,
    };
  }
  // Credentials can specify a different server or account, which may have an unrelated bucket of the same name.
  if (!hasBackupsOrError && (await findBackups(saved, cluster)) === true) {
    return { en: `they give no access to the backups of ${cluster}`, zh: `用它们找不到 ${cluster} 的备份` };
  }
  // Write access is lost only if the offered credentials cannot write and the saved ones can.
  if (!trial.mayWrite || (await canWrite(offered, trial)) || !(await canWrite(saved, trial))) return undefined;
  return { en: `they cannot write to ${offered.bucket}`, zh: `它们无法写入 ${offered.bucket}` };
}

async function canWrite(spec: StoreSpec, { cluster, signal }: Trial): Promise<boolean> {
  const outcome = await orError(async () => {
    await using store = await openGivenStore(spec);
    await requireWritableStore(store, { cluster, spec, signal });
  });
  return !isEtcdOpsError(outcome);
}
