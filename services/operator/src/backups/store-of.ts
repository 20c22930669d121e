import type { ClusterSpec } from '@etcd-ops/bus';
import { objectLocation, storeSpecSchema } from '@etcd-ops/core';
import { secretPath } from '@etcd-ops/service-kit';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import type { EtcdStore } from '../resources/etcd-store.ts';
import type { Metadata } from '../resources/fields.ts';
import { ConditionError } from './refusal.ts';

/** Returns the name of the EtcdStore that a backup uses. The default is `default` in the operator's namespace. */
export function storeNameOf(
  { metadata, spec: { store } }: { metadata: Metadata; spec: Pick<EtcdBackup['spec'], 'store'> },
  operatorNamespace: string,
): Pick<Metadata, 'namespace' | 'name'> {
  if (store === undefined) return { namespace: operatorNamespace, name: 'default' };
  return { namespace: store.namespace ?? metadata.namespace, name: store.name };
}

/** Returns whether the EtcdBackups of a namespace may use the store. */
export function allows({ metadata, spec: { allowedNamespaces = [] } }: EtcdStore, namespace: string): boolean {
  return [metadata.namespace, ...allowedNamespaces].some((allowed) => allowed === namespace || allowed === '*');
}

/** Converts an EtcdStore into the store settings of a cluster spec. Throws a ConditionError if it is invalid or not allowed. */
export function storeSpecOf(
  { metadata: { namespace }, spec }: EtcdStore,
  operatorNamespace: string,
): ClusterSpec['store'] {
  const { credentials, encryption: _encryption, encrypt: _encrypt, allowedNamespaces: _allowed, ...location } = spec;
  const { secretName } = credentials;
  // Without a Secret, the store uses the identity of the etcd-ops pods.
  if (secretName === undefined && namespace !== operatorNamespace) {
    throw new ConditionError(
      'IdentityNotAllowed',
      `Only an EtcdStore in the namespace ${operatorNamespace} may use podIdentity, because that identity can read the backups of other namespaces. Use a Secret instead.`,
    );
  }
  const credentialsField =
    secretName === undefined ? {} : { credentials: { directory: secretPath({ namespace, name: secretName }) } };
  const parsed = storeSpecSchema().safeParse({ ...location, ...credentialsField });
  if (parsed.success) return parsed.data;
  throw new ConditionError(
    'InvalidSpec',
    parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '),
  );
}

/** Returns the location of a store's repositories, such as `s3://backups/etcd@minio:9000`, without credentials or the region. */
export function storeIdentity(store: ClusterSpec['store']): string {
  const { endpoint, account } = store as { endpoint?: string; account?: string };
  const server = account ?? endpoint?.replace(/^https?:\/\//, '').replace(/\/$/, '');
  return `${objectLocation(store, '').replace(/\/$/, '')}${server === undefined ? '' : `@${server}`}`;
}
