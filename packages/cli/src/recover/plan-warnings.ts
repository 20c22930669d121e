import { rebuildWarnings, type HostsResult, type RebuildPlan } from '@etcd-ops/actions/hosts';
import { warningsAtStage, type WarningId } from '@etcd-ops/core';
import { warningTexts, type LocalizedText } from '@etcd-ops/texts';
import { isMomentDoubt } from '@etcd-ops/actions/moment';
import { TERMINAL } from '../output/reach-flags.ts';

/** The warnings that require action after the recovery, and are therefore repeated in its result. */
const REPEATED_AFTER_RECOVERY: readonly WarningId[] = [
  'encryptionKeysMissing',
  'encryptionKeysUnchecked',
  'kubernetesSearchFailed',
  'v2KeysLost',
  'certificatesExpired',
];

/**
 * Returns the warnings of a recovery plan, and its manual steps, such as stopping API servers on other hosts. A plan that is already
 * `confirmed` cannot be repeated, and a `drill` restores no point in time.
 */
export function warningsBefore(plan: RebuildPlan, use: 'proposed' | 'confirmed' | 'drill'): LocalizedText[] {
  const { notes = [], otherApiServers } = plan;
  const stop = {
    en: 'Stop those API servers before the recovery, and start them afterwards.',
    zh: '请在恢复之前停止它们，恢复之后再启动。',
  };
  const relevant = rebuildWarnings(plan, false).filter((one) => use !== 'drill' || !isMomentDoubt(one));
  const staged = warningsAtStage(relevant, use === 'confirmed' ? 'restored' : 'planned');
  const warnings = staged.map((one) => warningTexts(one, TERMINAL));
  return [...warnings, ...notes, ...describeApiServers(otherApiServers, stop)];
}

/** Returns the manual steps that remain after a recovery. */
export function warningsAfter(plan: RebuildPlan, { otherApiServers }: HostsResult): LocalizedText[] {
  const restart = {
    en: 'Restart those API servers now, with their controllers and schedulers.',
    zh: '请立即重启它们及其控制器和调度器。',
  };
  const repeated = rebuildWarnings(plan, true).filter(
    (one) => REPEATED_AFTER_RECOVERY.includes(one.id) || isMomentDoubt(one),
  );
  return [...describeApiServers(otherApiServers, restart), ...repeated.map((one) => warningTexts(one, TERMINAL))];
}

/** Warns of API servers that the recovery cannot stop itself. An empty list means that their addresses are unknown. */
function describeApiServers(addresses: readonly string[] | undefined, advice: LocalizedText): LocalizedText[] {
  if (addresses === undefined) return [];
  const at = addresses.join(', ');
  return [
    at === ''
      ? {
          en: `API servers may be running on other hosts, because this etcd contains Kubernetes data, or the search for such data did not finish. ${advice.en}`,
          zh: `这是 Kubernetes 的数据，或者对其 key 的搜索未能完成。其他主机上可能运行着 API server。${advice.zh}`,
        }
      : {
          en: `This etcd contains Kubernetes data, and has API servers outside the hosts that are being recovered (${at}). ${advice.en}`,
          zh: `这是 Kubernetes 的数据，但有 API server 不在这些主机上 (${at})。${advice.zh}`,
        },
  ];
}
