import type { ClusterSpec } from '@etcd-ops/bus';
import { fetchAll, monotonicMs } from '@etcd-ops/core';
import { numberOf, type LocalizedText } from '@etcd-ops/texts';
import { POLL_TIMEOUT_MS_MAX } from '../../run/check-etcd.ts';
import { etcdWarnings } from '../cluster-warnings.ts';

/** The number of clusters that are checked at once. Each check of an address that does not respond takes `POLL_TIMEOUT_MS_MAX`. */
const CHECKS_MAX = 100;

/** Warns about each new cluster whose etcd cannot be backed up from this host. No check starts late, so that `apply` stays quick. */
export async function checkNewClusters(specs: readonly ClusterSpec[]): Promise<LocalizedText[]> {
  const deadlineMs = monotonicMs() + POLL_TIMEOUT_MS_MAX;
  let unchecked = 0;
  const check = async (spec: ClusterSpec): Promise<LocalizedText[]> => {
    const isLate = monotonicMs() >= deadlineMs;
    if (isLate) unchecked++;
    const warnings = isLate ? [] : await etcdWarnings(spec, { check: false });
    return warnings.map(({ en, zh }) => ({ en: `${spec.name}: ${en}`, zh: `${spec.name}：${zh}` }));
  };
  const warnings = (await fetchAll(specs, check, { readsAhead: CHECKS_MAX })).flat();
  if (unchecked === 0) return warnings;
  const count = numberOf(unchecked, 'cluster');
  return [
    ...warnings,
    {
      en: `The connection to etcd was not tested for ${count.en}. Once the services run, \`etcd-ops status\` shows whether they reach it.`,
      zh: `有 ${count.zh}未测试与 etcd 的连接。服务运行后，\`etcd-ops status\` 会显示能否连接。`,
    },
  ];
}
