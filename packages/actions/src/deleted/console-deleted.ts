import { EtcdOpsError } from '@etcd-ops/core';
import type { Deleted, DeletedQuery } from '@etcd-ops/http-api';
import type { Reads } from '../browse/reads.ts';
import { listDeleted } from './list-deleted.ts';

/**
 * Lists what was deleted, for the HTTP API.
 * @throws EtcdOpsError USAGE for a source without deltas of our own; otherwise as `listDeleted`.
 */
export async function deletedForPage(
  { pasts }: Pick<Reads, 'pasts'>,
  cluster: string,
  query: DeletedQuery,
): Promise<Deleted> {
  if (pasts.kind === 'remote') return await pasts.deleted(cluster, query);
  const repository = await pasts.source(cluster).repository?.();
  if (repository === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'The console lists deletions only from a repository of etcd-ops',
        zh: '控制台只能列出 etcd-ops 仓库中的删除记录',
      },
      remedy: {
        en: 'For the backups of another tool, run `etcd-ops deleted`.',
        zh: '其他工具的备份请使用 `etcd-ops deleted`。',
      },
    });
  }
  const { routine, namespace, ...rest } = query;
  const request = {
    ...rest,
    routine: routine === 'show',
    ...(namespace === undefined ? {} : { namespace: [namespace] }),
  };
  return await listDeleted(request, repository, {});
}
