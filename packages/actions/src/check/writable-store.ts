import { EtcdOpsError, type ObjectStore, renderOn, storeLocationKey } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { judgeStore } from './judge-store.ts';
import { readStoreFacts, type InspectOptions } from './store-facts.ts';

/**
 * Writes, reads and deletes a small object, as `check` does, and then tests a multipart upload. Returns the warnings, each with its remedy.
 * @throws EtcdOpsError with the code of the first probe that fails.
 */
export async function requireWritableStore(
  store: ObjectStore,
  options: Omit<InspectOptions, 'probe' | 'multipart'>,
): Promise<LocalizedText[]> {
  const findings = judgeStore(await readStoreFacts(store, { ...options, probe: true, multipart: true }));
  const failed = findings.find(({ level }) => level === 'fail');
  if (failed === undefined) {
    return findings
      .filter(({ level }) => level === 'warn')
      .map(({ what, why, remedy }) => ({
        en: `${what.en}: ${why.en.replace(/\.$/, '')}. ${renderOn(remedy!).en}`,
        zh: `${what.zh}：${why.zh}。${renderOn(remedy!).zh}`,
      }));
  }
  const { what, why, code, remedy } = failed;
  throw new EtcdOpsError(code!, {
    message: { en: `${what.en}: ${why.en}`, zh: `${what.zh}：${why.zh}` },
    remedy: remedy!,
    facts: { store: storeLocationKey(options.spec) },
  });
}
