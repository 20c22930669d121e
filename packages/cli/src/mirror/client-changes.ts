import type { ClientChanges } from '@etcd-ops/actions/mirror';
import type { Language } from '@etcd-ops/texts';

/**
 * Lists what the clients of etcd must change after `mirror promote`. That action ends the replication, so that the clients can switch to
 * the target etcd.
 */
export function describeChanges(changes: ClientChanges, language: Language): string {
  const { endpoints, prefix, toPrefix, sourceRevision, watchFrom, leases, leaseSecondsMin, isKubernetes } = changes;
  const lines = [
    { en: 'The mirror has ended. Update your clients as follows:', zh: '镜像已结束。客户端需要更改：' },
    { en: `- endpoints: ${endpoints.join(',')}`, zh: `- endpoints：${endpoints.join(',')}` },
    toPrefix !== undefined && {
      en: `- keys: the prefix "${prefix}" is now "${toPrefix}"`,
      zh: `- key：原先以 "${prefix}" 开头的，现以 "${toPrefix}" 开头`,
    },
    {
      en: `- revisions: the target has different revision numbers, so clients that have saved a revision must read their data again. Start watches at revision ${watchFrom} of the target, which follows revision ${sourceRevision} of the source`,
      zh: `- revision：两边的 revision 不同。保存了 revision 的客户端必须重新读取；请从 ${watchFrom} 开始 watch，它紧接源的 revision ${sourceRevision}`,
    },
    leases > 0 && {
      en: `- leases (${leases}): the leases have new IDs, and are no longer renewed. The first one expires within ${leaseSecondsMin} s, and its keys are then deleted. Clients must create their leases and keys again`,
      zh: `- 租约：${leases} 个租约的 ID 已改变，且不再续期：最早的将在 ${leaseSecondsMin} 秒内连同其 key 一起过期。相关客户端必须重新注册`,
    },
    isKubernetes
      ? {
          en: '- KUBERNETES: do not connect an API server to this etcd. Its watches would miss changes, because the revisions differ. Restore a backup instead',
          zh: '- Kubernetes：请勿将 API server 指向此 etcd。两边的 revision 不同，其 watch 会漏掉变更：请改为恢复备份',
        }
      : {
          en: '- For Kubernetes, restore a backup instead.',
          zh: '- 若用于 Kubernetes，请改为恢复备份。',
        },
  ];
  return lines.flatMap((line) => (line === false ? [] : line[language])).join('\n');
}
