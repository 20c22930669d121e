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

/** A label of RFC 1123, as Kubernetes demands of a namespace. */
const NAMESPACE_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** @throws SelectionError for an empty prefix, an invalid name of a namespace, or two destinations at once. */
export function checkDestination({ toPrefix, toNamespace, kubeTarget }: UndeleteRequest): void {
  if (toPrefix === '' || (toPrefix !== undefined && (toNamespace ?? kubeTarget) !== undefined)) {
    throw new SelectionError({ en: 'It is not clear where to restore to', zh: '未明确要恢复到何处' }, (say) => ({
      en: `Give either ${say.option('to-prefix')} with a prefix, or ${say.option('to-namespace')}.`,
      zh: '请给出非空的 --to-prefix，或给出 --to-namespace，二者择一。',
    }));
  }
  if (toNamespace === undefined || NAMESPACE_NAME.test(toNamespace)) return;
  throw new SelectionError(
    { en: `"${toNamespace}" cannot be the name of a namespace`, zh: `"${toNamespace}" 不能用作命名空间的名称` },
    {
      en: 'It has up to 63 small letters, digits and hyphens.',
      zh: '名称最多 63 个字符，只能包含小写字母、数字和连字符。',
    },
  );
}

/** @throws SelectionError for a request that names a Kubernetes target, because it must not be written to etcd instead. */
export function assertNoKubeTarget({ kubeTarget }: UndeleteRequest): void {
  if (kubeTarget === undefined) return;
  throw new SelectionError(
    {
      en: 'Only the restorers of a fleet have Kubernetes targets',
      zh: '只有多集群部署的 restorer 才有 Kubernetes 目标',
    },
    {
      en: 'Add --nats, or name a file of this host with `etcd-ops undelete --kubeconfig`.',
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
