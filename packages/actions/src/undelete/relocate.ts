import { keyBytes } from '@etcd-ops/core';
import {
  belowPrefix,
  intoNamespace,
  type Relocated,
  type ReadableStore,
  type UndeleteOptions,
} from '@etcd-ops/undo/undelete';
import { SelectionError } from '../selection/selection-error.ts';
import type { SavedKeys } from './read-saved-keys.ts';
import type { UndeleteRequest } from './undelete-request.ts';

/** Matches an RFC 1123 label, which is the format that Kubernetes requires for namespace names. */
const NAMESPACE_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** @throws SelectionError for an empty prefix, an invalid name of a namespace, or two destinations at once. */
export function checkDestination({ toPrefix, toNamespace, kubeTarget }: UndeleteRequest): void {
  if (toPrefix === '' || (toPrefix !== undefined && (toNamespace ?? kubeTarget) !== undefined)) {
    throw new SelectionError(
      { en: 'The destination is empty, or two destinations are given', zh: '恢复目标为空，或同时给出了两个目标' },
      (say) => ({
        en: `Use either ${say.option('to-prefix')} with a prefix that is not empty, or ${say.option('to-namespace')}.`,
        zh: '请给出非空的 --to-prefix，或给出 --to-namespace，二者择一。',
      }),
    );
  }
  if (toNamespace === undefined || NAMESPACE_NAME.test(toNamespace)) return;
  throw new SelectionError(
    { en: `"${toNamespace}" is not a valid namespace name`, zh: `"${toNamespace}" 不能用作命名空间的名称` },
    {
      en: 'A namespace name has up to 63 lowercase letters, digits and hyphens.',
      zh: '名称最多 63 个字符，只能包含小写字母、数字和连字符。',
    },
  );
}

/** @throws SelectionError if the request specifies a Kubernetes target, because its keys must not be written directly to etcd instead. */
export function assertNoKubeTarget({ kubeTarget }: UndeleteRequest): void {
  if (kubeTarget === undefined) return;
  throw new SelectionError(
    {
      en: '--kube-target is available only through the restorer services of a fleet (an installation that backs up several clusters over NATS)',
      zh: '只有通过多集群部署的 restorer 才能使用 --kube-target',
    },
    {
      en: 'Add --nats, or use a kubeconfig on this host with `etcd-ops undelete --kubeconfig`.',
      zh: '请加上 --nats，或用 `etcd-ops undelete --kubeconfig` 指定本机的文件。',
    },
  );
}

/** Renames the keys from the backup for `--to-namespace` or `--to-prefix`, which restore a copy. Without either, they keep their names. */
export async function relocate(
  request: UndeleteRequest,
  saved: SavedKeys,
  store: ReadableStore,
  options: UndeleteOptions,
): Promise<Relocated> {
  const { prefix = '', toPrefix, toNamespace } = request;
  if (toNamespace !== undefined) return intoNamespace(saved.keys, toNamespace, { ...options, nowMs: Date.now() });
  if (toPrefix === undefined) return { keys: saved.keys, leftOut: [] };
  return await belowPrefix(saved.keys, {
    from: keyBytes(prefix),
    to: keyBytes(toPrefix),
    store,
    encryption: options.encryption,
  });
}
