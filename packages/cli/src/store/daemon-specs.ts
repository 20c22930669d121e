import { clusterSpecSchema, readTolerantly, type ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, isMissing } from '@etcd-ops/core';
import { readDaemonRecord } from '@etcd-ops/daemon';

/** Reads the cluster configurations with which a daemon was started. They are in its state directory, so the daemon need not be running. */
export function specsOfStateDir(stateDir: string): ClusterSpec[] {
  return (readDaemonRecord(stateDir)?.clusters ?? []).flatMap((written) => {
    try {
      return [withoutMissingFiles(readTolerantly(clusterSpecSchema, written, 'its configuration').value)];
    } catch (error) {
      // A spec that this version cannot read is skipped.
      if (isEtcdOpsError(error)) return [];
      throw error;
    }
  });
}

/** Removes the paths of files that do not exist on this host from a cluster's spec. The user's environment variables then apply. */
export function withoutMissingFiles({ tls, ...spec }: ClusterSpec): ClusterSpec {
  const store = withoutMissingCredentials(spec.store);
  if (tls === undefined || allExist(tls.caFile, tls.certFile, tls.keyFile)) {
    return { ...spec, store, ...(tls && { tls }) };
  }
  // An endpoint without a scheme means https while certificates are configured. It must keep using https after the certificates are
  // removed.
  return {
    ...spec,
    store,
    endpoints: spec.endpoints.map((one) => (one.includes('://') ? one : `https://${one}`)),
  };
}

export function withoutMissingCredentials(store: ClusterSpec['store']): ClusterSpec['store'] {
  if (store.provider === 'Local' || allExist(store.credentials?.directory, store.credentials?.file)) return store;
  const { credentials: _, ...location } = store;
  return location;
}

function allExist(...paths: (string | undefined)[]): boolean {
  return paths.every((path) => path === undefined || !isMissing(path));
}
