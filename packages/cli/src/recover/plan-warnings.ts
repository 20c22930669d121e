import { keptFolders, type HostsResult, type RebuildPlan } from '@etcd-ops/actions/hosts';
import { describeV2Keys } from '@etcd-ops/actions/recover';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Returns the warnings in a recovery plan about manual steps, such as stopping API servers on other hosts. `v2` is set if the cluster has
 * keys of etcd's v2 API, which no backup includes.
 */
export function warningsBefore({ notes = [], otherApiServers, v2 }: RebuildPlan): LocalizedText[] {
  const stop = {
    en: 'Stop them before the recovery, and start them afterwards.',
    zh: '请在恢复之前停止它们，恢复之后再启动。',
  };
  return [...notes, ...describeApiServers(otherApiServers, stop), ...(v2 ? [describeV2Finding(v2, v2.keptAs)] : [])];
}

/** Returns the manual steps that remain after a recovery. */
export function warningsAfter({ v2, record }: RebuildPlan, { otherApiServers }: HostsResult): LocalizedText[] {
  const restart = {
    en: 'Restart them now, with their controllers and schedulers.',
    zh: '请立即重启它们及其控制器和调度器。',
  };
  const warnings = describeApiServers(otherApiServers, restart);
  return v2 === undefined ? warnings : [...warnings, describeV2Finding(v2, v2.keptAs ?? record.token)];
}

/** Says how to save the v2 keys from the data directory or, with `keptAs`, from the folder to which a recovery has moved them. */
function describeV2Finding({ host, names }: NonNullable<RebuildPlan['v2']>, keptAs: string | undefined): LocalizedText {
  if (keptAs === undefined) return describeV2Keys(names, { ...host, host: host.shell.label });
  const { member, wal } = keptFolders(host, keptAs);
  return describeV2Keys(names, { host: host.shell.label, dataDir: member, logDir: host.logDir && wal });
}

/** Warns of API servers that the recovery cannot stop itself. An empty list means that their addresses are unknown. */
function describeApiServers(addresses: readonly string[] | undefined, advice: LocalizedText): LocalizedText[] {
  if (addresses === undefined) return [];
  const at = addresses.length === 0 ? '' : ` (${addresses.join(', ')})`;
  return [
    {
      en: `This is the data of Kubernetes, and it has API servers that were not found on these hosts${at}. ${advice.en}`,
      zh: `这是 Kubernetes 的数据，但有 API server 不在这些主机上${at}。${advice.zh}`,
    },
  ];
}
