import type { RemoteContext, UndeleteProgress, UndeleteResult } from '@etcd-ops/actions';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { inEachLanguage, terminalLanguage } from '@etcd-ops/texts';
import { connectReader, type RemoteOptions } from '../moments/remote-reads.ts';
import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import { confirm } from '../output/confirm.ts';
import { UNDELETE_TEXTS } from './undelete-texts.ts';

/** Whether questions that --yes does not answer can be asked. */
export function canAsk({ yes }: { yes: boolean }): boolean {
  return !yes && process.stdin.isTTY && process.stderr.isTTY;
}

/** Another cluster has a question of its own. Returns the request with the answer. */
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

export function requireWriter({
  writeUsername,
  etcdUsername,
}: {
  writeUsername?: string;
  etcdUsername?: string;
}): void {
  if (etcdUsername === undefined || writeUsername !== undefined) return;
  throw new EtcdOpsError('ETCD_AUTH', {
    message: {
      en: `The user ${etcdUsername} of the backups has read permission only; nothing was written`,
      zh: `备份所用的用户 ${etcdUsername} 只有读权限；未写入任何内容`,
    },
    remedy: {
      en: 'Name a user that may write these keys with --write-username and --write-password-file.',
      zh: '请用 --write-username 与 --write-password-file 指定有权写入这些 key 的用户。',
    },
  });
}

export function onProgress(progress: UndeleteProgress): void {
  const texts = UNDELETE_TEXTS[terminalLanguage()];
  if (progress.phase === 'await-backups') process.stderr.write(`etcd-ops: ${texts.awaitBackups}\n`);
  if (progress.phase === 'await-collector') process.stderr.write(`etcd-ops: ${texts.awaitCollector}\n`);
  if (progress.phase === 'await-namespaces') {
    process.stderr.write(`etcd-ops: ${texts.awaitNamespaces(progress.namespaces.join(', '))}\n`);
  }
}

/** Connects to the restorers of --nats, and returns a function that has them plan a request, or with a confirmation write it. */
export async function restorerDoor<Request, Answer>(
  options: RemoteOptions & EncryptionAtRestOptions,
  send: (request: Request, context: RemoteContext) => Promise<Answer>,
  { opened, ...given }: { opened: AsyncDisposableStack } & Pick<RemoteContext, 'signal' | 'onProgress'>,
): Promise<(request: Request, write?: string) => Promise<Answer>> {
  if (options.encryptionConfig !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'The keys of --encryption-config are never sent to restorers',
        zh: '--encryption-config 中的密钥不会发送给 restorer',
      },
      remedy: {
        en: 'Leave --nats away, and name the repository and the endpoints.',
        zh: '请去掉 --nats，直接指定备份仓库和 endpoint。',
      },
    });
  }
  const reader = opened.use(await connectReader(options));
  const context = { ...given, bus: reader.bus, cluster: options.clusterName, onOpening: reader.onProgress };
  return async (request, write) => {
    try {
      return await send(request, { ...context, write });
    } catch (error) {
      throw isEtcdOpsError(error, 'BUS_UNREACHABLE') ? notServed(error) : error;
    } finally {
      reader.clearProgress();
    }
  };
}

function notServed(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: cause.message,
    remedy: {
      en: 'Restorers write to clusters only with ETCD_OPS_UNDELETE_AUTH_DIR, and only for operators (operator-ops).',
      zh: 'restorer 只有设置了 ETCD_OPS_UNDELETE_AUTH_DIR 才会写入集群，且只接受运维人员（operator-ops）的请求。',
    },
    cause,
  });
}
