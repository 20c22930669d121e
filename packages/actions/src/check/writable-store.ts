import { EtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import { judgeStore } from './judge-store.ts';
import { readStoreFacts, type InspectOptions } from './store-facts.ts';

/**
 * Writes, reads and removes a small object, as `check` does.
 * @throws EtcdOpsError with the code of the first probe that fails.
 */
export async function requireWritableStore(store: ObjectStore, options: Omit<InspectOptions, 'probe'>): Promise<void> {
  const failed = judgeStore(await readStoreFacts(store, { ...options, probe: true })).find(
    ({ level }) => level === 'fail',
  );
  if (failed === undefined) return;
  const { what, why, code, remedy } = failed;
  throw new EtcdOpsError(code!, {
    message: { en: `${what.en}: ${why.en}`, zh: `${what.zh}：${why.zh}` },
    remedy: remedy!,
  });
}
