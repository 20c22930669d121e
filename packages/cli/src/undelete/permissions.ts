import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { EtcdOpsError } from '@etcd-ops/core';
import { inEachLanguage } from '@etcd-ops/texts';
import { canAsk, confirm } from '../output/confirm.ts';
import type { UndoCommandOptions } from './undelete-options.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';

/** Asks whether the backups may be restored into a different cluster than their own, and returns the request with the answer. */
export async function askOtherCluster<Request extends { allowOtherCluster?: boolean }>(
  request: Request,
  { otherCluster }: Pick<UndeleteResult, 'otherCluster'>,
  options: { yes: boolean },
): Promise<Request> {
  if (otherCluster === undefined || request.allowOtherCluster === true || !canAsk(options)) return request;
  await confirm({
    what: inEachLanguage((language) => UNDELETE_TEXTS[language].otherCluster(otherCluster.backups, otherCluster.live)),
    yes: false,
  });
  return { ...request, allowOtherCluster: true };
}

export type WriterNames = Pick<UndoCommandOptions, 'writeUsername' | 'etcdUsername'>;

/**
 * Requires --write-username if the connection to etcd uses the backup user, who has only read permission.
 * @throws EtcdOpsError ETCD_AUTH
 */
export function requireWriter({ writeUsername, etcdUsername }: WriterNames): void {
  if (etcdUsername === undefined || writeUsername !== undefined) return;
  throw new EtcdOpsError('ETCD_AUTH', {
    message: {
      en: `The backup user ${etcdUsername} has read permission only; nothing was written`,
      zh: `备份所用的用户 ${etcdUsername} 只有读权限；未写入任何内容`,
    },
    remedy: {
      en: 'Use --write-username and --write-password-file to specify an etcd user that may write these keys.',
      zh: '请用 --write-username 与 --write-password-file 指定有权写入这些 key 的用户。',
    },
  });
}
